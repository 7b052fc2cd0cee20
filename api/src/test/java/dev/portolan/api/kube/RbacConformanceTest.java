package dev.portolan.api.kube;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.api.access.RbacAuthorizer;
import dev.portolan.model.access.AccessRequest;
import dev.portolan.model.access.RbacRule;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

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

/** Compares RBAC with roles and responses recorded from a real kube-apiserver. */
final class RbacConformanceTest {
    private static final List<String> ROLES = List.of("view", "edit", "admin");
    private static final Set<String> NON_KUBERNETES_GROUPS =
            Set.of(
                    "portolan.dev",
                    "internal.portolan.dev",
                    "multicluster.x-k8s.io",
                    "externaldns.k8s.io",
                    "metrics.k8s.io",
                    "core.kubefed.io",
                    "scheduling.kubefed.io",
                    "types.kubefed.io");

    private final InProcessApiClient api = new InProcessApiClient().withDefaultRoles();

    @ParameterizedTest
    @ValueSource(strings = {"view", "edit", "admin"})
    void defaultRolesGrantTheSamePermissionsAsInKubernetes(String role) throws IOException {
        Stream<RbacRule> kubernetesRules =
                readRecording("default-roles.txt").stream()
                        .map(line -> line.split("\\|", -1))
                        .filter(row -> ROLES.indexOf(row[0]) <= ROLES.indexOf(role))
                        .map(row ->
                                new RbacRule(
                                        splitOnCommas(row[3]),
                                        splitOnCommas(row[1]),
                                        splitOnCommas(row[2]),
                                        List.of(),
                                        List.of()));
        List<RbacRule> portolanRules =
                RbacAuthorizer.backedBy(api.store())
                        .ruleResolver()
                        .rulesOf(ResourceKey.of(ResourceType.CLUSTER_ROLES, role))
                        .orElseThrow();

        assertThat(
                        expandPermissions(
                                portolanRules.stream()
                                        .filter(rule ->
                                                !NON_KUBERNETES_GROUPS.containsAll(
                                                        rule.apiGroups()))))
                .hasSameElementsAs(expandPermissions(kubernetesRules));
    }

    @Test
    void respondsToEscalationAttemptsAsKubernetesDoes() throws IOException {
        assertThat(readRecording("rbac-requests.txt"))
                .isNotEmpty()
                .allSatisfy(line -> {
                    String[] row = line.split(" ", 5);
                    InProcessApiClient.Response response =
                            api.callAs(row[1], row[2], row[3], row[4]);
                    assertThat(response.code()).as(response.text("message")).hasToString(row[0]);
                });
    }

    private static Set<AccessRequest> expandPermissions(Stream<RbacRule> rules) {
        return rules.flatMap(rule -> rule.allowedRequests(Namespace.NONE))
                .collect(Collectors.toSet());
    }

    private static List<String> splitOnCommas(String text) {
        return List.of(text.split(",", -1));
    }

    private static List<String> readRecording(String file) throws IOException {
        try (InputStream in =
                Objects.requireNonNull(RbacConformanceTest.class.getResourceAsStream(file), file)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .toList();
        }
    }
}
