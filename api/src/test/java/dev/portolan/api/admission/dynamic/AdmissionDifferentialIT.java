package dev.portolan.api.admission.dynamic;

import static dev.portolan.api.admission.dynamic.AdmissionManifests.merge;
import static dev.portolan.api.admission.dynamic.AdmissionManifests.mustCreate;
import static dev.portolan.api.admission.dynamic.AdmissionManifests.pathOf;
import static dev.portolan.api.admission.dynamic.AdmissionManifests.post;
import static dev.portolan.api.admission.dynamic.AdmissionManifests.resource;
import static dev.portolan.api.admission.dynamic.AdmissionManifests.yaml;
import static dev.portolan.api.admission.dynamic.AdmissionManifests.yamlDocuments;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.ApiTarget;
import dev.portolan.api.ReferenceApiServer;
import dev.portolan.api.TestApiServer;
import dev.portolan.interpreters.cel.ExpressionCases;
import dev.portolan.model.resource.Document;
import dev.portolan.model.workload.RolloutHistory;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Sends the same requests through the same policies and webhooks to Portolan and to kube-apiserver.
 *
 * <p>Run it against a fresh kube-apiserver. After its last policy with ConfigMap parameters is
 * deleted, version 1.34 sees no new ConfigMaps as parameters until it restarts.
 */
@Tag("slow")
final class AdmissionDifferentialIT {
    @RegisterExtension static final ReferenceApiServer REFERENCE = new ReferenceApiServer();

    private static final String DRY_RUN = "?dryRun=All";
    private static final Map<String, String> MERGE =
            Map.of("Content-Type", "application/merge-patch+json");
    private static final AdmissionManifests CASES =
            new AdmissionManifests("admission-" + UUID.randomUUID().toString().substring(0, 8));
    private static final AdmissionManifests EXAMPLES =
            new AdmissionManifests(CASES.namespace() + "-examples");
    private static final List<ObjectNode> installed = new ArrayList<>();

    private static TestApiServer server;
    private static TestWebhookServer webhooks;
    private static ApiTarget portolan;

    @BeforeAll
    static void installTheCases() throws Exception {
        server = TestApiServer.ofFederation();
        portolan = ApiTarget.of(server);
        webhooks = new TestWebhookServer();
        install(
                List.of(
                        CASES.namespaceObject(),
                        EXAMPLES.namespaceObject(),
                        limit("low", 0),
                        limit("high", 9)));
        resource("policies.yaml")
                .forEachEntry((name, fields) -> install(CASES.policy(name, fields)));
        resource("webhooks.yaml")
                .forEachEntry((name, fields) -> install(CASES.webhooks(name, fields, webhooks)));
        install(CASES.policy("library", libraryPolicy()));
        install(
                CASES.webhooks(
                        "verbs",
                        yaml(
                                "validating: [{path: record, objectSelector: null, matchConditions:"
                                        + " [{name: a, expression: \"request.?name =="
                                        + " optional.of('verbs') || oldObject.?metadata.name =="
                                        + " optional.of('verbs')\"}]}]"),
                        webhooks));
        install(
                CASES.policy(
                        "old-autoscaler",
                        autoscalerPolicy(
                                "v1", "string(object.spec.targetCPUUtilizationPercentage)")));
        install(
                CASES.policy(
                        "new-autoscaler",
                        autoscalerPolicy(
                                "v2",
                                "string(object.spec.metrics[0].resource.target.averageUtilization)")));
        install(
                CASES.policy(
                        "user",
                        yaml(
                                """
                                binding: {validationActions: [Warn]}
                                policy:
                                  validations: [{expression: "false", messageExpression: "request.userInfo.uid + request.userInfo.extra['a.b/c'].join()"}]
                                """)));
        for (String name :
                List.of(
                        "rename-manager",
                        "break-manager",
                        "break-key",
                        "break-value",
                        "break-index",
                        "add-value")) {
            install(CASES.webhooks(name, yaml("mutating: [{path: " + name + "}]"), webhooks));
        }
        installExamples();
        // kube-apiserver learns of each kind through its own watch, so the last objects show when
        // it is ready.
        install(
                CASES.policy(
                        "ready",
                        yaml(
                                "policy: {validations: [{expression: 'false'}]}\n"
                                        + "binding: {validationActions: [Warn]}")));
        install(
                CASES.webhooks(
                        "ready",
                        yaml("{mutating: [{path: append-x}], validating: [{path: warn}]}"),
                        webhooks));
        await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> assertAlike("ready"));
    }

    private static void install(List<ObjectNode> objects) {
        for (ObjectNode object : objects) {
            mustCreate(REFERENCE.target(), object);
            installed.add(object);
            mustCreate(portolan, object);
        }
    }

    private static ObjectNode limit(String name, int max) {
        return merge(
                CASES.configMap(name),
                yaml("{metadata: {labels: {limits: x}}, data: {max: '%d'}}".formatted(max)));
    }

    private static JsonNode autoscalerPolicy(String version, String target) {
        return yaml(
                """
                binding: {validationActions: [Warn]}
                policy:
                  matchConstraints: {objectSelector: null, resourceRules: [{apiGroups: [autoscaling], apiVersions: [%s], operations: [CREATE], resources: ["*"]}]}
                  validations: [{expression: "false", messageExpression: "request.kind.version + ' for ' + request.requestKind.version + ': ' + %s"}]
                """
                        .formatted(version, target));
    }

    private static JsonNode libraryPolicy() throws IOException {
        ObjectNode fields =
                (ObjectNode)
                        yaml("{policy: {validations: []}, binding: {validationActions: [Warn]}}");
        ExpressionCases.all().stream()
                .filter(example -> !example.needsNewerKubernetes())
                .forEach(example ->
                        fields.withArray("/policy/validations")
                                .addObject()
                                .put("expression", example.expression()));
        return fields;
    }

    private static void installExamples() throws IOException {
        for (String name : List.of("no-latest-tag", "allowed-registries", "no-privileged-pods")) {
            String text =
                    Files.readString(Path.of("../deploy/examples/admission/" + name + ".yaml"));
            List<ObjectNode> objects =
                    yamlDocuments(
                            text.replace(
                                    "namespace: portolan-system",
                                    "namespace: " + EXAMPLES.namespace()));
            objects.getLast()
                    .withObject("/spec/matchResources/namespaceSelector")
                    .setAll((ObjectNode) EXAMPLES.namespaceSelector());
            install(objects);
        }
    }

    @AfterAll
    static void removeTheCases() {
        installed
                .reversed()
                .forEach(object -> REFERENCE.target().send("DELETE", pathOf(object), ""));
        webhooks.close();
        server.close();
    }

    static List<String> cases() throws IOException {
        return Stream.concat(
                        resource("policies.yaml").propertyStream(),
                        resource("webhooks.yaml").propertyStream())
                .map(Map.Entry::getKey)
                .toList();
    }

    @ParameterizedTest
    @MethodSource("cases")
    void answersAsKubernetesDoes(String name) {
        assertAlike(name);
    }

    private static void assertAlike(String name) {
        assertAlike(CASES.configMap(name));
    }

    private static ApiTarget.Response assertAlike(JsonNode object) {
        ApiTarget.Response ours = post(portolan, object, DRY_RUN);
        assertThat(summary(ours))
                .as(object.at("/metadata/name").asText())
                .isEqualTo(summary(post(REFERENCE.target(), object, DRY_RUN)));
        return ours;
    }

    /**
     * Leaves out the end of an internal error, which quotes the HTTP client or the patch library.
     */
    private static List<Object> summary(ApiTarget.Response response) {
        Document body = response.json();
        String message =
                body.text("message")
                        .replaceFirst(
                                "(?s)^(Internal error occurred: (failed calling webhook"
                                        + " \"[^\"]+\")?).*",
                                "$1");
        return List.of(
                response.code(),
                body.text("reason"),
                message,
                response.warnings(),
                body.at("data"),
                body.has("unknown"));
    }

    @Test
    void evaluatesTheLibrariesAlike() throws IOException {
        ApiTarget.Response response =
                assertAlike(CASES.object("v1", "ConfigMap", "library", "data: {a: '1', b-c: two}"));

        assertThat(response.warnings())
                .hasSameSizeAs(
                        ExpressionCases.all().stream()
                                .filter(example -> example.error().isPresent())
                                .toList());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "v1 | targetCPUUtilizationPercentage: 50",
                "v2 | metrics: [{type: Resource, resource: {name: cpu, target: {type: Utilization,"
                        + " averageUtilization: 50}}}]"
            })
    void convertsAnObjectToTheVersionThatARuleNames(String version, String target) {
        JsonNode autoscaler =
                CASES.object(
                        "autoscaling/" + version,
                        "HorizontalPodAutoscaler",
                        "a",
                        "spec: {maxReplicas: 2, scaleTargetRef: {apiVersion: apps/v1, kind:"
                                + " Deployment, name: a}, "
                                + target
                                + "}");

        assertThat(post(portolan, autoscaler, DRY_RUN).warnings())
                .hasSize(2)
                .hasSameElementsAs(post(REFERENCE.target(), autoscaler, DRY_RUN).warnings());
    }

    @Test
    void servesTheConfigurationsWithTheSameDefaults() {
        for (ObjectNode object :
                installed.stream()
                        .filter(object ->
                                object.get("kind").asText().endsWith("Configuration")
                                        || object.get("kind").asText().contains("Policy"))
                        .toList()) {
            String field = object.has("spec") ? "spec" : "webhooks";
            assertThat(portolan.get(pathOf(object)).json().at(field))
                    .isEqualTo(REFERENCE.target().get(pathOf(object)).json().at(field));
        }
    }

    @Test
    void refusesTheSameFieldsOfAConfiguration() throws IOException {
        resource("invalid.yaml")
                .forEachEntry((kind, cases) ->
                        cases.forEach(fields -> {
                            JsonNode object = merge(CASES.configuration(kind, "invalid"), fields);
                            assertThat(causes(portolan, object))
                                    .isNotEmpty()
                                    .hasSameElementsAs(causes(REFERENCE.target(), object));
                        }));
    }

    private static List<String> causes(ApiTarget target, JsonNode object) {
        return post(target, object, DRY_RUN).json().items("details", "causes").stream()
                .map(cause -> cause.path("field").asText() + " " + cause.path("reason").asText())
                .toList();
    }

    @Test
    void mutatesBeforeItGeneratesAName() {
        assertThat(
                        assertAlike(
                                        merge(
                                                CASES.configMap("described"),
                                                yaml("metadata: {name: null, generateName: a-}")))
                                .warnings())
                .containsExactly("name=, managers=[differential]");
    }

    @Test
    void noManagerOwnsWhatAWebhookAdds() {
        assertThat(ownersAfterEachWrite(portolan))
                .isEqualTo(ownersAfterEachWrite(REFERENCE.target()));
    }

    @ParameterizedTest
    @CsvSource({
        "rename-manager, hook, 0",
        "break-manager, first, 1",
        "break-key, first, 1",
        "break-value, first, 1",
        "break-index, first, 1",
        "add-value, first, 0"
    })
    void keepsOnlyTheValidManagedFieldsOfAWebhook(String name, String manager, int warnings) {
        ObjectNode object = CASES.configMap(name);
        String path = pathOf(object) + "?fieldManager=first";
        Map<String, String> apply = Map.of("Content-Type", "application/apply-patch+yaml");
        for (ApiTarget target : List.of(REFERENCE.target(), portolan)) {
            for (ApiTarget.Response response :
                    List.of(
                            post(target, object, "?fieldManager=first"),
                            target.send("PATCH", path, MERGE, "{\"data\":{\"b\":\"2\"}}"),
                            target.send("PATCH", path, apply, object.toString()))) {
                assertThat(response.json().node().at("/metadata/managedFields/0/manager").asText())
                        .as(response.text())
                        .isEqualTo(manager);
                assertThat(response.warnings())
                        .hasSize(warnings)
                        .allMatch(text ->
                                text.startsWith(".metadata.managedFields was in an invalid state"));
            }
        }
    }

    private static List<Object> ownersAfterEachWrite(ApiTarget target) {
        ObjectNode object = merge(CASES.configMap("adds-field"), yaml("metadata: {name: owned}"));
        String path = pathOf(object) + "?fieldManager=";
        return Stream.of(
                        post(target, object, ""),
                        target.send("PATCH", path + "second", MERGE, "{\"data\":{\"a\":\"2\"}}"),
                        target.send("PUT", path + "third", object.toString()))
                .<Object>map(response ->
                        List.of(
                                response.json().at("data"),
                                response.json().items("metadata", "managedFields").stream()
                                        .map(entry ->
                                                entry.path("manager").asText()
                                                        + entry.path("fieldsV1")
                                                                .findValues("f:a")
                                                                .size()
                                                        + entry.path("fieldsV1")
                                                                .findValues("f:b")
                                                                .size())
                                        .toList()))
                .toList();
    }

    @Test
    void passesOnTheUidAndExtraOfAUser() {
        ObjectNode object = CASES.configMap("user");
        Map<String, String> headers =
                Map.of(
                        "Content-Type",
                        "application/json",
                        "Impersonate-User",
                        "alice",
                        "Impersonate-Group",
                        "system:masters",
                        "Impersonate-Uid",
                        "7",
                        "Impersonate-Extra-A.b%2fc",
                        "d");

        for (ApiTarget target : List.of(portolan, REFERENCE.target())) {
            assertThat(
                            target.send(
                                            "POST",
                                            AdmissionManifests.collectionOf(object) + DRY_RUN,
                                            headers,
                                            object.toString())
                                    .warnings())
                    .singleElement()
                    .asString()
                    .endsWith(": 7d");
        }
    }

    @Test
    void refusesTheSameExpressions() throws IOException {
        ObjectNode policy = CASES.policy("strict", yaml("{}")).getFirst();
        List<String> expressions =
                new ArrayList<>(
                        ExpressionCases.all().stream()
                                .filter(ExpressionCases.Case::needsNewerKubernetes)
                                .map(ExpressionCases.Case::expression)
                                .toList());
        resource("literals.yaml").forEach(expression -> expressions.add(expression.asText()));
        expressions.forEach(expression ->
                policy.withArray("/spec/validations").addObject().put("expression", expression));

        assertThat(causes(portolan, policy))
                .isNotEmpty()
                .hasSameElementsAs(causes(REFERENCE.target(), policy));
    }

    @Test
    void sendsTheSameReviewsForEveryVerb() {
        ObjectNode deployment = CASES.deployment("verbs");
        // The reference has no controller to add it.
        deployment.withObject("/metadata/annotations").put(RolloutHistory.DEPLOYMENT_REVISION, "1");
        List<JsonNode> expected =
                ReviewsOfEveryVerb.record(REFERENCE.target(), deployment, webhooks);

        assertThat(ReviewsOfEveryVerb.record(portolan, deployment, webhooks))
                .hasSize(10)
                .containsExactlyElementsOf(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    image: 'nginx:1.29'                                          |
                    image: 'registry.k8s.io/pause@sha256:0123'                   |
                    image: 'nginx:1.29', securityContext: {privileged: false}    |
                    image: 'nginx:latest'                                        | no-latest-tag
                    image: 'docker.io/library/nginx'                             | no-latest-tag
                    image: 'team/app:1'                                          | allowed-registries
                    image: 'registry.k8s.io.example.com/pause:3'                 | allowed-registries
                    image: 'localhost:5000/app:1'                                | allowed-registries
                    image: 'nginx:1.29', securityContext: {privileged: true}     | no-privileged-pods
                    """)
    void theExamplePoliciesCoverEveryWorkloadKind(String container, String refusedBy) {
        for (String list :
                List.of(
                        "containers: [",
                        "containers: [{name: a, image: 'nginx:1'}], initContainers: [")) {
            for (JsonNode workload : EXAMPLES.workloads(list + "{name: b, " + container + "}]")) {
                ApiTarget.Response response = assertAlike(workload);

                assertThat(response.code())
                        .as(response.text())
                        .isEqualTo(refusedBy == null ? 201 : 403);
                assertThat(response.text())
                        .contains(
                                refusedBy == null
                                        ? ""
                                        : "ValidatingAdmissionPolicy '" + refusedBy + "'");
            }
        }
    }

    /** Only a running pod gets ephemeral containers, so a template in Portolan never has one. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            textBlock =
                    """
                    image: 'nginx'                                            | no-latest-tag
                    image: 'team/app:1'                                       | allowed-registries
                    image: 'nginx:1', securityContext: {privileged: true}     | no-privileged-pods
                    """)
    void theExamplePoliciesCoverEphemeralContainers(String container, String refusedBy) {
        JsonNode pod =
                EXAMPLES.object(
                        "v1",
                        "Pod",
                        refusedBy,
                        "spec: {containers: [{name: a, image: 'nginx:1'}]}");
        mustCreate(REFERENCE.target(), pod);

        ApiTarget.Response response =
                REFERENCE
                        .target()
                        .send(
                                "PATCH",
                                pathOf(pod) + "/ephemeralcontainers",
                                MERGE,
                                yaml("spec: {ephemeralContainers: [{name: b, " + container + "}]}")
                                        .toString());

        assertThat(response.text()).contains("ValidatingAdmissionPolicy '" + refusedBy + "'");
    }
}
