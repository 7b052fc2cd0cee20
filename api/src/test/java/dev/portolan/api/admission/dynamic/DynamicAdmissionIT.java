package dev.portolan.api.admission.dynamic;

import static dev.portolan.api.admission.dynamic.AdmissionManifests.collectionOf;
import static dev.portolan.api.admission.dynamic.AdmissionManifests.merge;
import static dev.portolan.api.admission.dynamic.AdmissionManifests.mustCreate;
import static dev.portolan.api.admission.dynamic.AdmissionManifests.pathOf;
import static dev.portolan.api.admission.dynamic.AdmissionManifests.post;
import static dev.portolan.api.admission.dynamic.AdmissionManifests.yaml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.ApiTarget;
import dev.portolan.api.InProcessApi;
import dev.portolan.api.TestApiServer;
import dev.portolan.api.kube.verb.TranslationAdmission;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.AuditAnnotations;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Tests the limits and permissions of admission, and the behaviour that only Portolan has. */
final class DynamicAdmissionIT {
    private static final AdmissionManifests DEFAULT = new AdmissionManifests("default");
    private static final Map<String, String> MERGE =
            Map.of("Content-Type", "application/merge-patch+json");
    private static final JsonNode DENY = yaml("policy: {validations: [{expression: 'false'}]}");

    private static final JsonNode DENY_ALL =
            yaml(
                    "policy: {validations: [{expression: 'false'}], matchConstraints:"
                            + " {objectSelector: null, namespaceSelector: null}}");

    @AutoClose private final TestApiServer server = TestApiServer.ofFederation();
    @AutoClose private final TestWebhookServer webhooks = new TestWebhookServer();
    private final ApiTarget admin = ApiTarget.of(server);

    DynamicAdmissionIT() throws Exception {}

    private void install(List<ObjectNode> objects) {
        objects.forEach(object -> mustCreate(admin, object));
    }

    private void installWebhooks(String fields) {
        install(DEFAULT.webhooks("a", yaml(fields), webhooks));
    }

    /** Gives a user a further rule in the whole cluster. */
    private ApiTarget grant(String user, String group, String resource, String verbs) {
        String head =
                "apiVersion: rbac.authorization.k8s.io/v1, metadata: {name: "
                        + UUID.randomUUID()
                        + "}";
        JsonNode role =
                yaml(
                        "{%s, kind: ClusterRole, rules: [{apiGroups: ['%s'], resources: ['%s'], verbs: [%s]}]}"
                                .formatted(head, group, resource, verbs));
        mustCreate(admin, role);
        mustCreate(
                admin,
                yaml(
                        "{%s, kind: ClusterRoleBinding, subjects: [{kind: User, name: %s}], roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: %s}}"
                                .formatted(head, user, role.at("/metadata/name"))));
        return new ApiTarget(server.url(), user);
    }

    private Document stored(ResourceType type) {
        return server.store()
                .get(new ResourceKey(type, new Namespace("default"), "a"), ReadConsistency.LOCAL)
                .orElseThrow()
                .content();
    }

    @Test
    void aHangingWebhookDoesNotStopOtherTenants() throws Exception {
        installWebhooks("mutating: [{path: hold}]");
        ApiTarget mallory = grant("mallory", "", "configmaps", "create");
        ApiTarget alice = grant("alice", "", "configmaps", "create");
        try (var clients = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < 20; i++) {
                var _ = clients.submit(() -> post(mallory, DEFAULT.configMap("a"), "?dryRun=All"));
            }
            assertThat(webhooks.held.tryAcquire(1, TimeUnit.MINUTES)).isTrue();

            mustCreate(alice, DEFAULT.configMap("b"));

            webhooks.release.countDown();
        }
    }

    @Test
    void anAdministratorCanRemoveAConfigurationThatDeniesEverything() {
        String everything = "objectSelector: null, namespaceSelector: null";
        List<ObjectNode> objects = new ArrayList<>(DEFAULT.policy("a", DENY_ALL));
        objects.addAll(
                DEFAULT.webhooks(
                        "a",
                        yaml(
                                "{mutating: [{path: deny, %1$s}], validating: [{path: deny, %1$s}]}"
                                        .formatted(everything)),
                        webhooks));
        install(objects);
        assertThat(post(admin, DEFAULT.configMap("b"), "").code()).isEqualTo(403);

        objects.forEach(object ->
                assertThat(admin.send("DELETE", pathOf(object), "").code()).isEqualTo(200));

        mustCreate(admin, DEFAULT.configMap("b"));
    }

    @Test
    void aPolicyDeniesEveryKindOfWriteUntilItChanges() {
        ObjectNode object = DEFAULT.deployment("a");
        mustCreate(admin, object);
        List<ObjectNode> policy = DEFAULT.policy("a", DENY_ALL);
        install(policy);
        Document before = stored(ResourceType.DEPLOYMENTS);
        String path = pathOf(object);

        assertThat(
                        List.of(
                                admin.send("PUT", path, object.toString()),
                                admin.send(
                                        "PATCH",
                                        path + "?fieldManager=a",
                                        Map.of("Content-Type", "application/apply-patch+yaml"),
                                        object.toString()),
                                admin.send(
                                        "PATCH",
                                        path + "/status",
                                        MERGE,
                                        "{\"status\":{\"replicas\":1}}"),
                                admin.send(
                                        "PATCH",
                                        path + "/scale",
                                        MERGE,
                                        "{\"spec\":{\"replicas\":3}}"),
                                admin.send(
                                        "PATCH",
                                        path + "/scale?fieldManager=a&force=true",
                                        Map.of("Content-Type", "application/apply-patch+yaml"),
                                        yaml("{apiVersion: autoscaling/v1, kind: Scale, metadata:"
                                                        + " {name: a}, spec: {replicas: 3}}")
                                                .toString()),
                                admin.send("DELETE", path, ""),
                                admin.send("DELETE", collectionOf(object), "")))
                .allSatisfy(response -> assertThat(response.text()).contains("denied request"));
        assertThat(stored(ResourceType.DEPLOYMENTS)).isEqualTo(before);

        admin.send(
                "PATCH",
                pathOf(policy.getFirst()),
                MERGE,
                yaml("spec: {validations: [{expression: 'true'}]}").toString());
        assertThat(admin.send("DELETE", path, "").code()).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theGarbageCollectorIsBlockedUnlessTheNamespaceIsBeingDeleted(boolean isKubeFed) {
        mustCreate(admin, DEFAULT.configMap("a"));
        install(DEFAULT.policy("a", DENY));
        installWebhooks("mutating: [{path: deny}]");
        var request =
                new ApiRequest(
                        "DELETE",
                        pathOf(DEFAULT.configMap("a")),
                        Map.of(),
                        "",
                        "",
                        "",
                        new byte[0],
                        isKubeFed ? UserIdentity.TRANSLATOR : UserIdentity.GARBAGE_COLLECTOR);

        var api =
                InProcessApi.over(server.store(), Instant.EPOCH, false, TranslationAdmission.NONE);
        var _ = api.handle(request);
        assertThat(admin.get(pathOf(DEFAULT.configMap("a"))).code()).isEqualTo(200);

        StoredObject namespace =
                server.store()
                        .getLocal(ResourceKey.of(ResourceType.NAMESPACES, "default"))
                        .orElseThrow();
        server.store()
                .write(
                        Write.edit(
                                namespace,
                                root ->
                                        root.withObject("/metadata")
                                                .put("deletionTimestamp", "2026-01-01T00:00:00Z")));
        var _ = api.handle(request);
        assertThat(admin.get(pathOf(DEFAULT.configMap("a"))).code()).isEqualTo(404);
    }

    @Test
    void allParametersOfABindingShareOneBudget() {
        install(
                DEFAULT.policy(
                        "a",
                        yaml(
                                """
                                policy: {paramKind: {apiVersion: v1, kind: ConfigMap}, validations: [{expression: "authorizer.requestResource.check('get').allowed()"}]}
                                binding: {paramRef: {selector: {}, parameterNotFoundAction: Allow}}
                                """)));
        IntStream.range(0, 30).forEach(i -> mustCreate(admin, DEFAULT.configMap("param-" + i)));

        assertThat(post(admin, DEFAULT.configMap("a"), "").text()).contains("cost limit exceeded");
    }

    @Test
    void aRuleForOneVersionAlsoCoversTheOthersUnlessItIsExact() {
        String version =
                "{name: %s, served: true, storage: %s, schema: {openAPIV3Schema: {type: object}}}";
        mustCreate(
                admin,
                yaml(
                        """
                        {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: things.example.com},
                         spec: {group: example.com, scope: Cluster, names: {plural: things, kind: Thing}, versions: [%s, %s]}}
                        """
                                .formatted(
                                        version.formatted("v1", true),
                                        version.formatted("v2", false))));
        List<ObjectNode> policy =
                DEFAULT.policy(
                        "a",
                        yaml(
                                """
                                policy:
                                  matchConstraints: {objectSelector: null, resourceRules: [{apiGroups: [example.com], apiVersions: [v1], operations: [CREATE], resources: [things]}]}
                                  validations: [{expression: "false", messageExpression: "object.apiVersion + ' for ' + request.requestKind.version"}]
                                """));
        install(policy);
        Supplier<ApiTarget.Response> write =
                () ->
                        admin.send(
                                "POST",
                                "/apis/example.com/v2/things",
                                yaml("{apiVersion: example.com/v2, kind: Thing, metadata: {name:"
                                                + " a}}")
                                        .toString());

        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() ->
                        assertThat(write.get().text())
                                .contains("denied request: example.com/v1 for v2"));

        admin.send(
                "PATCH",
                pathOf(policy.getFirst()),
                MERGE,
                yaml("spec: {matchConstraints: {matchPolicy: Exact}}").toString());
        assertThat(write.get().code()).isEqualTo(201);
    }

    @Test
    void aRuleForOneNameAlsoCoversTheDeletionOfItsCollection() {
        mustCreate(admin, DEFAULT.configMap("a"));
        install(
                DEFAULT.policy(
                        "a", yaml("policy: {validations: [{expression: request.name != 'a'}]}")));

        assertThat(admin.send("DELETE", collectionOf(DEFAULT.configMap("a")), "").text())
                .contains("denied request");
    }

    @Test
    void impersonatingAUidOrAnExtraValueNeedsItsOwnPermission() {
        ApiTarget mallory = grant("mallory", "", "users", "impersonate");
        Map<String, String> headers =
                Map.of(
                        "Impersonate-User",
                        "alice",
                        "Impersonate-Uid",
                        "7",
                        "Impersonate-Extra-a",
                        "b");

        for (String resource : List.of("uids", "userextras/a")) {
            assertThat(mallory.send("GET", "/version", headers, "").text())
                    .contains("cannot impersonate", resource);
            grant("mallory", "authentication.k8s.io", resource, "impersonate");
        }
        assertThat(mallory.send("GET", "/version", headers, "").code()).isEqualTo(200);
    }

    @Test
    void aVariableCannotReferToItself() {
        install(
                DEFAULT.policy(
                        "a",
                        yaml(
                                "policy: {variables: [{name: v, expression: dyn(variables).v}],"
                                        + " validations: [{expression: variables.v == 1}]}")));

        assertThat(post(admin, DEFAULT.configMap("a"), "").text()).contains("no such key: v");
    }

    @Test
    void theAuthorOfAPolicyOrBindingMustBeAbleToReadItsParameters() {
        ApiTarget mallory = grant("mallory", ResourceType.ADMISSION_GROUP, "*", "create");
        List<ObjectNode> objects =
                DEFAULT.policy(
                        "a",
                        merge(
                                DENY,
                                yaml(
                                        """
                                        policy: {paramKind: {apiVersion: v1, kind: Secret}}
                                        binding: {paramRef: {name: token, namespace: portolan-system, parameterNotFoundAction: Deny}}
                                        """)));
        objects.forEach(object ->
                assertThat(post(mallory, object, "").text())
                        .contains("lets the policy read objects"));

        grant("mallory", "", "secrets", "get");
        grant("mallory", "*", "*", "get");
        objects.forEach(object ->
                assertThat(post(mallory, object, "").text())
                        .contains("lets the policy read objects", "portolan-system"));

        grant("mallory", "portolan.dev", "memberclusters/system", "place");

        objects.forEach(object -> mustCreate(mallory, object));
    }

    @Test
    void propagatingAPolicyNeedsTheVerbEscalate() {
        ApiTarget mallory = grant("mallory", ResourceType.ADMISSION_GROUP, "*", "create");
        grant("mallory", "portolan.dev", "clusterplacementpolicies", "create");
        JsonNode placement =
                yaml(
                        """
                        {apiVersion: portolan.dev/v1alpha1, kind: ClusterPlacementPolicy, metadata: {name: p},
                         spec: {resourceSelectors: [{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicy}]}}
                        """);
        mustCreate(mallory, DEFAULT.policy("local", DENY).getFirst());

        assertThat(post(mallory, placement, "").text()).contains("cannot escalate");
        mustCreate(admin, placement);
        assertThat(post(mallory, DEFAULT.policy("a", DENY).getFirst(), "").text())
                .contains("cannot escalate");

        grant("mallory", ResourceType.ADMISSION_GROUP, "*", "escalate");
        mustCreate(mallory, DEFAULT.policy("a", DENY).getFirst());
    }

    @Test
    void policiesAndWebhooksAnnotateTheAuditEvent() {
        install(
                DEFAULT.policy(
                        "a",
                        merge(
                                DENY,
                                yaml(
                                        "{policy: {auditAnnotations: [{key: data, valueExpression:"
                                                + " string(object.data.a)}]}, binding:"
                                                + " {validationActions: [Audit]}}"))));
        installWebhooks(
                "{mutating: [{path: add-b}], validating: [{path: annotate}, {path: garbage,"
                        + " failurePolicy: Ignore}]}");
        Map<String, String> annotations = new HashMap<>();
        var request =
                new ApiRequest(
                        "POST",
                        collectionOf(DEFAULT.configMap("a")),
                        Map.of(),
                        "",
                        "application/json",
                        "",
                        DEFAULT.configMap("a").toString().getBytes(UTF_8),
                        UserIdentity.administrator("root"));

        AuditAnnotations.sendTo(
                annotations::put,
                () ->
                        InProcessApi.over(
                                        server.store(),
                                        Instant.EPOCH,
                                        false,
                                        TranslationAdmission.NONE)
                                .handle(request));

        assertThat(annotations)
                .containsEntry("default-a/data", "1")
                .containsEntry("hook0.example.com/seen", "yes")
                .containsEntry(
                        "failed-open.validating.webhook.admission.k8s.io/round_0_index_1",
                        "hook1.example.com");
        assertThat(yaml(annotations.get("mutation.webhook.admission.k8s.io/round_0_index_0")))
                .isEqualTo(
                        yaml(
                                "{configuration: default-a, webhook: hook0.example.com, mutated:"
                                        + " true}"));
        assertThat(yaml(annotations.get("patch.webhook.admission.k8s.io/round_0_index_0")))
                .isEqualTo(
                        yaml(
                                "{configuration: default-a, webhook: hook0.example.com, patchType:"
                                        + " JSONPatch, patch: [{op: add, path: /data/b, value:"
                                        + " '1'}]}"));
        assertThat(yaml(annotations.get("validation.policy.admission.k8s.io/validation_failure")))
                .isEqualTo(
                        yaml(
                                "[{message: 'failed expression: false', policy: default-a, binding:"
                                        + " default-a, expressionIndex: 0, validationActions:"
                                        + " [Audit]}]"));
    }
}
