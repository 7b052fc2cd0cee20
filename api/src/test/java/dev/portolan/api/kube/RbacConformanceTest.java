package dev.portolan.api.kube;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.access.Attempt;
import dev.portolan.model.access.Role;
import dev.portolan.model.access.Rule;
import dev.portolan.model.resource.Namespace;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares RBAC with roles and responses recorded from a real kube-apiserver.
 */
final class RbacConformanceTest {
    private static final List<String> ROLES = List.of("view", "edit", "admin");
    private static final Set<String> OWN_GROUPS =
            Set.of("portolan.dev", "multicluster.x-k8s.io", "externaldns.k8s.io");

    private final ApiCalls api = new ApiCalls().withDefaultRoles();

    @ParameterizedTest
    @ValueSource(strings = {"view", "edit", "admin"})
    void aDefaultRoleAllowsWhatItAllowsInKubernetes(String role) throws IOException {
        Stream<Rule> real =
                recorded("default-roles.txt").stream()
                        .map(line -> line.split("\\|", -1))
                        .filter(row -> ROLES.indexOf(row[0]) <= ROLES.indexOf(role))
                        .map(row ->
                                new Rule(
                                        list(row[3]),
                                        list(row[1]),
                                        list(row[2]),
                                        List.of(),
                                        List.of()));
        Role ours =
                Role.read(
                        api.get("/apis/rbac.authorization.k8s.io/v1/clusterroles/" + role).json());

        assertThat(
                        rights(
                                ours.rules().stream()
                                        .filter(rule -> !OWN_GROUPS.containsAll(rule.apiGroups()))))
                .hasSameElementsAs(rights(real));
    }

    @Test
    void answersAttemptsToEscalateAsKubernetesDoes() throws IOException {
        assertThat(recorded("rbac-requests.txt"))
                .isNotEmpty()
                .allSatisfy(line -> {
                    String[] row = line.split(" ", 5);
                    ApiCalls.Reply reply = api.as(row[1], row[2], row[3], row[4]);
                    assertThat(reply.code()).as(reply.text("message")).hasToString(row[0]);
                });
    }

    private static Set<Attempt> rights(Stream<Rule> rules) {
        return rules.flatMap(rule -> rule.attempts(Namespace.NONE)).collect(Collectors.toSet());
    }

    private static List<String> list(String text) {
        return List.of(text.split(",", -1));
    }

    private static List<String> recorded(String file) throws IOException {
        try (InputStream in =
                Objects.requireNonNull(RbacConformanceTest.class.getResourceAsStream(file), file)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .toList();
        }
    }
}
