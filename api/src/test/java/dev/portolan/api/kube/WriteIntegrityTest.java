package dev.portolan.api.kube;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.body.RequestBodyParser;
import dev.portolan.api.protocol.RequestPath;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Tests that writes have no unintended effects, such as removing a namespace that still has
 * objects, erasing a map, or taking over another manager's fields. Each test starts with a
 * namespace that holds one Secret with a finalizer.
 */
class WriteIntegrityTest {
    private static final String SHOP = "/api/v1/namespaces/shop";
    private static final String SECRET = SHOP + "/secrets/a";
    private static final String POLICY =
            "/apis/portolan.dev/v1alpha1/namespaces/shop/placementpolicies/a";
    private static final String POLICY_SPEC =
            "'spec': {'resourceSelectors': [{'apiVersion': 'v1', 'kind': 'Secret'}], 'replicas':"
                    + " {}}";
    private static final String SERVICE = SHOP + "/services/a";

    private final InProcessApiClient api = new InProcessApiClient();

    @BeforeEach
    void createNamespaceAndSecret() {
        assertThat(apply(SHOP, "owner", "metadata: {labels: {a: b}}").code()).isEqualTo(201);
        assertThat(
                        apply(
                                        SECRET,
                                        "owner",
                                        "{metadata: {labels: {a: b}, finalizers: [a.b/c]}, data:"
                                                + " {k: YQ==}}")
                                .code())
                .isEqualTo(201);
    }

    @Test
    void aNamespaceCannotExpireAsAReservation() {
        api.expect(
                422,
                "root",
                "POST",
                "/api/v1/namespaces",
                "{'metadata':{'name':'brief','annotations':{'portolan.dev/reserved-until':'x'}}}");
    }

    @Test
    void anUpdateDoesNotRemoveATerminatingNamespaceThatHasObjects() {
        api.delete(SHOP, "");
        patch(SHOP, "{'metadata':{'labels':{'a':'c'}}}");
        assertThat(api.get(SHOP).text("metadata", "labels", "a")).isEqualTo("c");

        patch(SECRET, "{'metadata':{'finalizers':null}}");
        assertThat(api.get(SHOP).code()).isEqualTo(404);
    }

    @Test
    void anEventThatALoopRecordsLateDoesNotKeepANamespaceTerminating() {
        api.delete(SHOP, "");
        var event = new ResourceKey(ResourceType.EVENTS, Namespace.of("shop"), "late");
        api.store()
                .write(
                        Write.create(
                                event,
                                Document.parse(
                                        "{\"apiVersion\": \"v1\", \"kind\": \"Event\","
                                            + " \"metadata\": {\"namespace\": \"shop\", \"name\":"
                                            + " \"late\"}}")));

        patch(SECRET, "{'metadata':{'finalizers':null}}");

        assertThat(api.get(SHOP).code()).isEqualTo(404);
        assertThat(api.get(SHOP + "/events/late").code()).isEqualTo(404);
    }

    @Test
    void removingTheLastFinalizerRemovesAnEmptyTerminatingNamespace() {
        patch(SECRET, "{'metadata':{'finalizers':null}}");
        patch(SHOP, "{'metadata':{'finalizers':['a.b/c']}}");
        api.delete(SHOP, "");

        assertThat(patch(SHOP, "{'metadata':{'finalizers':null}}").code()).isEqualTo(200);
        assertThat(api.get(SHOP).code()).isEqualTo(404);
    }

    @Test
    void anApplyOwnsOnlyTheFieldsOfItsSubresource() {
        String service =
                "{metadata: {labels: {a: b}}, spec: {type: LoadBalancer, ports: [{name: #, port:"
                        + " 80}]}, status: {loadBalancer: {ingress: [{hostname: #}]}}}";
        apply(SERVICE, "owner", service.replace("#", "one"));

        assertThat(
                        apply(SERVICE + "/status", "reporter", service.replace("#", "two"))
                                .json()
                                .items("metadata", "managedFields"))
                .extracting(entry ->
                        entry.path("fieldsV1").propertyStream().map(Map.Entry::getKey).toList())
                .containsExactly(
                        List.of("f:metadata", "f:spec"), List.of("f:metadata", "f:status"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "{'metadata':'x'}",
                "{'metadata':{'labels':'x'}}",
                "{'metadata':{'labels':[]}}",
                "{'stringData':'x'}",
                "{'data':'x','stringData':{}}"
            })
    void aValueOfTheWrongTypeDoesNotEraseAMap(String json) {
        assertThat(patch(SECRET, json).code()).isIn(400, 422);
        patch(SHOP, json);
        assertThat(api.get(SHOP).json().labels()).containsEntry("a", "b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{'immutable':false}", "{'data':null}", "{'stringData':{'k':'b'}}"})
    void anImmutableSecretKeepsItsData(String json) {
        patch(SECRET, "{'immutable':true}");

        assertThat(patch(SECRET, json).text("message"))
                .contains("field is immutable when `immutable` is set");
        assertThat(patch(SECRET, "{'metadata':{'labels':null},'stringData':{'k':'a'}}").code())
                .isEqualTo(200);
    }

    @Test
    void kubectlConflictsWithAChangeSinceTheLastClientSideApply() {
        apply(
                SECRET,
                "client-side",
                """
                metadata:
                  annotations:
                    kubectl.kubernetes.io/last-applied-configuration: '{"data":{"k":"YQ=="}}'
                """);
        patch(SECRET, "{'data':{'k':'Yg=='}}");

        assertThat(apply(SECRET, "kubectl", "data: {k: YQ==}").code()).isEqualTo(409);
    }

    @Test
    void aPatternRejectsATrailingLineBreak() {
        String path = "/apis/portolan.dev/v1alpha1/memberclusters/a";

        assertThat(apply(path, "owner", "spec: {endpoint: \"https://a/\\n\"}").text("message"))
                .contains("must match");
    }

    @ParameterizedTest
    @ValueSource(strings = {"annotations: {'a b': c}", "finalizers: [a/b/c]"})
    void refusesMalformedMetadataInOurOwnKinds(String metadata) {
        var response =
                apply(POLICY, "owner", "{metadata: {" + metadata + "}, " + POLICY_SPEC + "}");

        assertThat(response.code()).isEqualTo(422);
        assertThat(response.text("message"))
                .contains(
                        "metadata." + metadata.substring(0, metadata.indexOf(':')),
                        "Invalid value");
    }

    @Test
    void writingTheSameManifestAgainKeepsTheGeneration() {
        String manifest = ("{'metadata': {'name': 'a'}, " + POLICY_SPEC + "}").replace('\'', '"');
        String version = apply(POLICY, "owner", manifest).text("metadata", "resourceVersion");

        var response =
                api.put(
                        POLICY,
                        Document.parse(manifest)
                                .edit(root ->
                                        root.withObject("/metadata")
                                                .put("resourceVersion", version))
                                .toJson());

        assertThat(response.json().at("metadata", "generation").asInt()).isEqualTo(1);
    }

    @Test
    void theWritersOfAStatusLeaveFieldManagersForTheOwner() {
        apply(SERVICE, "owner", "spec: {ports: [{port: 80}]}");
        for (int i = 0; i < 130; i++) {
            apply(SERVICE + "/status", "writer-" + i, "status: {loadBalancer: {ingress: []}}");
        }

        assertThat(apply(SERVICE, "new-owner", "metadata: {labels: {a: b}}").code()).isEqualTo(200);
    }

    @Test
    void refusesAnOverlongFieldManager() {
        assertThat(apply(SECRET, "m".repeat(129), "metadata: {labels: {c: d}}").code())
                .isEqualTo(422);
    }

    @Test
    void refusesAnObjectThatOnlyItsDefaultsMakeTooLargeToPatch() {
        String containers =
                IntStream.range(0, 8_000)
                        .mapToObj("{'name': 'c%d', 'image': 'a'}"::formatted)
                        .collect(Collectors.joining(","));

        api.expect(
                413,
                "root",
                "POST",
                "/apis/apps/v1/namespaces/shop/deployments",
"""
{'metadata': {'name': 'a'}, 'spec': {'selector': {'matchLabels': {'a': 'b'}},
  'template': {'metadata': {'labels': {'a': 'b'}}, 'spec': {'containers': [%s]}}}}
"""
                        .formatted(containers));
    }

    @Test
    void aLimitedDeletionOfACollectionCanBeContinued() {
        apply(SHOP + "/secrets/b", "owner", "data: {k: YQ==}");

        String token = api.delete(SHOP + "/secrets?limit=1", "").text("metadata", "continue");
        api.delete(SHOP + "/secrets?limit=1&continue=" + token, "");

        assertThat(api.get(SHOP + "/secrets/b").code()).isEqualTo(404);
    }

    @Test
    void anObjectThatAlreadyBreaksTheMetadataRulesCanLoseItsFinalizer() {
        Document broken =
                apply(POLICY, "owner", "{metadata: {finalizers: [a.b/c]}, " + POLICY_SPEC + "}")
                        .json()
                        .edit(root -> {
                            root.withObject("/metadata").remove("resourceVersion");
                            root.withObject("/metadata/annotations").put("a b", "c");
                            ArrayNode managers = root.withArray("/metadata/managedFields");
                            for (int i = 0; i < 40; i++) {
                                managers.add(
                                        managers.get(0)
                                                .<ObjectNode>deepCopy()
                                                .put("manager", "m" + i)
                                                .put("subresource", "status"));
                            }
                        });
        api.store()
                .write(
                        new Write.Update(
                                new ResourceKey(
                                        ResourceType.PLACEMENT_POLICIES, Namespace.of("shop"), "a"),
                                broken,
                                Optional.empty()));

        assertThat(patch(POLICY, "{'metadata': {'finalizers': null}}").code()).isEqualTo(200);
    }

    private InProcessApiClient.Response apply(String path, String manager, String yaml) {
        ObjectNode config =
                RequestBodyParser.parseYamlObject(yaml.getBytes(StandardCharsets.UTF_8));
        var target = (RequestPath.Resource) RequestPath.parse(path).orElseThrow();
        ServedKind kind =
                KindRegistry.federation()
                        .byPath(target.group(), target.version(), target.plural())
                        .orElseThrow();
        config.put("apiVersion", kind.apiVersion()).put("kind", kind.kind());
        return api.call(
                "PATCH",
                path + "?fieldManager=" + manager,
                "application/apply-patch+yaml",
                config.toString());
    }

    private InProcessApiClient.Response patch(String path, String singleQuotedJson) {
        return api.mergePatch(path, singleQuotedJson.replace('\'', '"'));
    }
}
