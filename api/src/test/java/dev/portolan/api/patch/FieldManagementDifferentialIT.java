package dev.portolan.api.patch;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Sets;
import com.google.common.io.Resources;

import dev.portolan.api.ApiTarget;
import dev.portolan.api.InstrumentedStore;
import dev.portolan.api.ReferenceApiServer;
import dev.portolan.api.TestApiServer;
import dev.portolan.api.body.RequestBodyParser;
import dev.portolan.interpreters.patch.JsonMergePatch;
import dev.portolan.interpreters.patch.PatchResult;
import dev.portolan.model.workload.RolloutHistory;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Sends sequences of applies, patches and updates to Portolan and to kube-apiserver, and compares
 * each response: the status code, the conflicts, the object and its managedFields.
 */
@Tag("slow")
class FieldManagementDifferentialIT {
    @RegisterExtension static final ReferenceApiServer REFERENCE = new ReferenceApiServer();

    private static final List<String> UNCOMPARED_METADATA =
            List.of("uid", "resourceVersion", "creationTimestamp", "generation");
    private static final Map<String, String> PATCH_TYPES =
            Map.of(
                    "apply", "application/apply-patch+yaml",
                    "force", "application/apply-patch+yaml",
                    "merge", "application/merge-patch+json",
                    "strategic", "application/strategic-merge-patch+json");

    private static TestApiServer server;

    @BeforeAll
    static void start() {
        server = TestApiServer.of(new InstrumentedStore());
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void bothRefuseTheApplyOfAnUnknownFieldInEveryMode() {
        for (String mode : List.of("Warn", "Ignore", "Strict")) {
            String path =
                    "/api/v1/namespaces/default/configmaps/typo?fieldManager=a&fieldValidation="
                            + mode;
            var headers = Map.of("Content-Type", PATCH_TYPES.get("apply"));
            String body = "{apiVersion: v1, kind: ConfigMap, metadata: {name: typo}, dada: {}}";

            assertThat(REFERENCE.target().send("PATCH", path, headers, body).text())
                    .contains(".dada: field not declared in schema", "500");
            assertThat(ApiTarget.of(server).send("PATCH", path, headers, body).code())
                    .isEqualTo(400);
        }
    }

    static Stream<Arguments> sequences() throws IOException {
        String text =
                Resources.toString(
                        Resources.getResource(
                                FieldManagementDifferentialIT.class, "apply-sequences.txt"),
                        StandardCharsets.UTF_8);
        return Stream.of(text.split("\n\n", -1))
                .skip(1)
                .map(block ->
                        Arguments.of(
                                block.lines().findFirst().orElseThrow(),
                                block.lines().skip(1).toList()));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("sequences")
    void answersAsKubernetesDoes(String name, List<String> steps) {
        String namespace = "apply-" + UUID.randomUUID();
        ApiTarget portolan = ApiTarget.of(server);
        for (ApiTarget target : List.of(portolan, REFERENCE.target())) {
            target.send(
                    "POST",
                    "/api/v1/namespaces",
                    "{\"metadata\": {\"name\": \"" + namespace + "\"}}");
        }
        for (String step : steps) {
            String[] words =
                    step.replace("/~/", "/namespaces/~/").replace("~", namespace).split(" ", 4);
            List<String> expected = facts(send(REFERENCE.target(), words));
            List<String> actual = facts(send(portolan, words));
            assertThat(
                            Sets.symmetricDifference(Set.copyOf(expected), Set.copyOf(actual))
                                    .stream()
                                    .sorted()
                                    .map(fact ->
                                            (actual.contains(fact) ? "Portolan: " : "Kubernetes: ")
                                                    + fact))
                    .as("%s: %s %s %s", name, words[0], words[1], words[2])
                    .isEmpty();
        }
    }

    private static ApiTarget.Response send(ApiTarget target, String[] words) {
        String verb = words[1];
        if (verb.equals("get")) {
            return target.get(words[2]);
        }
        String path =
                words[2]
                        + "?fieldManager="
                        + words[0]
                        + (verb.equals("force") ? "&force=true" : "");
        ObjectNode body =
                RequestBodyParser.parseYamlObject(words[3].getBytes(StandardCharsets.UTF_8));
        return switch (verb) {
            case "create" -> target.send("POST", path, body.toString());
            case "replace" -> {
                var merged =
                        (PatchResult.Patched)
                                JsonMergePatch.apply(
                                        target.get(words[2]).json().mutableCopy(), body);
                yield target.send("PUT", path, merged.object().toString());
            }
            default ->
                    target.send(
                            "PATCH",
                            path,
                            Map.of("Content-Type", PATCH_TYPES.get(verb)),
                            body.toString());
        };
    }

    /** Returns the compared parts of a response as {@code path=value} lines. */
    private static List<String> facts(ApiTarget.Response response) {
        List<String> facts = new ArrayList<>(List.of("code=" + response.code()));
        if (response.code() < 300) {
            flatten("", response.json().node(), facts);
        } else if (response.code() == 409) {
            response.json()
                    .items("details", "causes")
                    .forEach(cause ->
                            facts.add(
                                    cause.path("field").asText()
                                            + ": "
                                            + cause.path("message").asText()));
        }
        return facts;
    }

    private static void flatten(String path, JsonNode value, List<String> facts) {
        if (path.endsWith("/managedFields")) {
            for (JsonNode entry : value) {
                String manager =
                        Stream.of("manager", "operation", "apiVersion", "subresource")
                                .map(field -> entry.path(field).asText())
                                .toList()
                                .toString();
                FieldSet.fromJson(entry.path("fieldsV1"))
                        .paths()
                        .forEach(owned ->
                                facts.add(
                                        manager
                                                + " owns "
                                                + owned.stream()
                                                        .map(PathElement::display)
                                                        .collect(Collectors.joining())));
            }
        } else if (path.contains("/annotations/")
                && EmbeddedJson.parse(value.asText()).isContainerNode()) {
            flatten(path, EmbeddedJson.parse(value.asText()), facts);
        } else if (value.isArray()) {
            IntStream.range(0, value.size())
                    .forEach(index -> flatten(path + "/" + index, value.get(index), facts));
        } else if (value.isObject()) {
            value.forEachEntry((name, child) -> {
                // Kubernetes leaves the type out of the items of a list.
                boolean isItemType =
                        path.matches("/items/\\d+")
                                && (name.equals("kind") || name.equals("apiVersion"));
                if (!isItemType
                        && !name.equals(RolloutHistory.DEPLOYMENT_REVISION)
                        && !name.equals(RolloutHistory.REVISION)
                        && !(path.endsWith("/metadata") && UNCOMPARED_METADATA.contains(name))) {
                    flatten(path + "/" + name, child, facts);
                }
            });
        } else if (!value.isNull()) {
            facts.add(path + "=" + value);
        }
    }
}
