package dev.portolan.api.kube;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.Write;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Tests how applied definitions are established, served and deleted. */
class CrdLifecycleTest {
    static final String CRDS = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
    static final String WIDGETS = "/apis/example.com/v1/namespaces/default/widgets";

    private final InProcessApiClient api = new InProcessApiClient();

    static String crd(String group, String plural, String kind, String schema) {
        return """
        {"apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
         "metadata": {"name": "%2$s.%1$s",
                      "annotations": {"api-approved.kubernetes.io": "unapproved, a test"}},
         "spec": {"group": "%1$s", "scope": "Namespaced", "names": {"plural": "%2$s", "kind": "%3$s"},
          "versions": [{"name": "v1", "served": true, "storage": true,
           "schema": {"openAPIV3Schema": {"type": "object", "properties": {"spec": %4$s}}}}]}}
        """
                .formatted(group, plural, kind, schema);
    }

    /** Returns a Widget with fields that are written in single quotes. */
    static String widget(String version, String fields) {
        return "{'apiVersion': 'example.com/%s', 'kind': 'Widget', %s}"
                .formatted(version, fields)
                .replace('\'', '"');
    }

    private void define(String group, String plural, String kind) {
        var response = api.post(CRDS, crd(group, plural, kind, "{\"type\": \"string\"}"));
        assertThat(response.code()).as(response.text("message")).isEqualTo(201);
    }

    private List<String> conditions(String name) {
        return api.get(CRDS + "/" + name).json().items("status", "conditions").stream()
                .map(item -> item.path("type").asText() + "=" + item.path("reason").asText())
                .toList();
    }

    @Test
    void servesAKindAsSoonAsItsDefinitionIsCreated() {
        assertThat(api.get(WIDGETS).code()).isEqualTo(404);

        define("example.com", "widgets", "Widget");

        assertThat(conditions("widgets.example.com"))
                .containsExactly("NamesAccepted=NoConflicts", "Established=InitialNamesAccepted");
        assertThat(api.post(WIDGETS, widget("v1", "'metadata': {'name': 'a'}")).code())
                .isEqualTo(201);
        assertThat(api.get("/apis/example.com/v1").json().items("resources"))
                .extracting(resource -> resource.path("name").asText())
                .containsExactly("widgets");
        Document openApi = api.get("/openapi/v3/apis/example.com/v1").json();
        assertThat(openApi.has("components", "schemas", "com.example.v1.Widget")).isTrue();
    }

    @Test
    void establishesTheLoserOfANameConflictOnceTheNameIsFree() {
        define("example.com", "olds", "Widget");
        define("example.com", "widgets", "Widget");
        assertThat(conditions("widgets.example.com"))
                .containsExactly("NamesAccepted=ListKindConflict", "Established=NotAccepted");
        assertThat(api.get(WIDGETS).code()).isEqualTo(404);

        api.delete(CRDS + "/olds.example.com", "");
        api.mergePatch(CRDS + "/widgets.example.com", "{}");

        assertThat(api.get(WIDGETS).code()).isEqualTo(200);
    }

    @Test
    void deletesTheObjectsBeforeTheirDefinition() {
        define("example.com", "widgets", "Widget");
        api.post(WIDGETS, widget("v1", "'metadata': {'name': 'plain'}"));
        api.post(WIDGETS, widget("v1", "'metadata': {'name': 'held', 'finalizers': ['a.b/c']}"));

        api.delete(CRDS + "/widgets.example.com", "");

        assertThat(api.get(WIDGETS + "/plain").code()).isEqualTo(404);
        assertThat(api.get(WIDGETS + "/held").json().has("metadata", "deletionTimestamp")).isTrue();
        assertThat(api.get(CRDS + "/widgets.example.com").json().items("metadata", "finalizers"))
                .extracting(JsonNode::asText)
                .containsExactly("customresourcecleanup.apiextensions.k8s.io");
    }

    @Test
    void anObjectThatRacesWithTheDeletionOfItsDefinitionDoesNotOutliveIt() {
        define("example.com", "widgets", "Widget");
        api.store()
                .beforeWrite(_ -> {
                    api.store().beforeWrite(_ -> {});
                    api.delete(CRDS + "/widgets.example.com", "");
                    // The server does not live to make a second write.
                    api.store()
                            .beforeWrite(_ -> {
                                throw new StoreException(
                                        StoreException.Reason.UNAVAILABLE, "crashed");
                            });
                });

        api.expect(403, "root", "POST", WIDGETS, widget("v1", "'metadata': {'name': 'late'}"));
        api.store().beforeWrite(_ -> {});

        define("example.com", "widgets", "Widget");
        assertThat(api.get(WIDGETS).json().items("items")).isEmpty();
    }

    @Test
    void deletingANamespaceDeletesOverridePoliciesAfterItsCustomObjects() {
        api.expect(201, "root", "POST", "/api/v1/namespaces", "{'metadata': {'name': 'shop'}}");
        var widgets = new ResourceType("zoo.example", "widgets");
        for (ResourceType type : List.of(ResourceType.OVERRIDE_POLICIES, widgets)) {
            api.store()
                    .write(
                            Write.create(
                                    new ResourceKey(type, Namespace.of("shop"), "a"),
                                    Document.empty()));
        }
        List<ResourceType> written = new CopyOnWriteArrayList<>();
        api.store().beforeWrite(writes -> written.add(writes.getFirst().key().type()));

        api.delete("/api/v1/namespaces/shop", "");

        assertThat(written).containsSubsequence(widgets, ResourceType.OVERRIDE_POLICIES);
    }

    @Test
    void deletingANamespaceDeletesItsCustomObjects() {
        define("example.com", "widgets", "Widget");
        String widgets = WIDGETS.replace("default", "shop");
        api.post("/api/v1/namespaces", "{\"metadata\": {\"name\": \"shop\"}}");
        assertThat(api.post(widgets, widget("v1", "'metadata': {'name': 'a'}")).code())
                .isEqualTo(201);

        api.delete("/api/v1/namespaces/shop", "");

        assertThat(api.get(widgets).json().items("items")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "networking.k8s.io, ingresses, Ingress, PluralConflict",
        "networking.k8s.io, tunnels, Tunnel, GroupConflict",
        "internal.portolan.dev, volumegroups, VolumeGroup, GroupConflict",
        "portolan.dev, placements, Other, PluralConflict",
        "multicluster.x-k8s.io, exports, ServiceExport, ListKindConflict"
    })
    void refusesTheNamesOfTheServersOwnKinds(
            String group, String plural, String kind, String reason) {
        define(group, plural, kind);

        assertThat(conditions(plural + "." + group))
                .contains("NamesAccepted=" + reason, "Established=NotAccepted");
    }

    @ParameterizedTest
    @CsvSource({
        "multicluster.x-k8s.io, serviceexports, ServiceExport, ServedByPortolan",
        "portolan.dev, placements, Placement, ServedByPortolan",
        "rbac.authorization.k8s.io, roles, Role, NotAccepted"
    })
    void aDefinitionNeitherReplacesNorDeletesAKindOfTheServer(
            String group, String plural, String kind, String reason) {
        var key = new ResourceKey(new ResourceType(group, plural), Namespace.of("default"), "kept");
        api.store()
                .write(Write.create(key, Document.parse("{\"metadata\": {\"name\": \"kept\"}}")));
        String discovery = api.get("/apis/" + group).json().toJson();
        String name = plural + "." + group;

        define(group, plural, kind);
        assertThat(conditions(name)).contains("Established=" + reason);
        assertThat(api.get("/apis/" + group).json().toJson()).isEqualTo(discovery);
        api.delete(CRDS + "/" + name, "");

        assertThat(api.get(CRDS + "/" + name).code()).isEqualTo(404);
        assertThat(api.store().get(key, ReadConsistency.LOCAL)).isPresent();
    }

    @Test
    void refusesProtobufForACustomKind() {
        define("example.com", "widgets", "Widget");

        assertThat(api.call("POST", WIDGETS, "application/vnd.kubernetes.protobuf", "").code())
                .isEqualTo(415);
    }

    @Test
    void servesOnlyTheStorageVersionWhileNoMemberRunsTheWebhook() {
        api.post(
                CRDS,
                """
                {"metadata": {"name": "widgets.example.com"},
                 "spec": {"group": "example.com", "scope": "Namespaced",
                  "names": {"plural": "widgets", "kind": "Widget"},
                  "conversion": {"strategy": "Webhook", "webhook": {"conversionReviewVersions": ["v1"],
                   "clientConfig": {"service": {"namespace": "a", "name": "b"}}}},
                  "versions": [
                   {"name": "v1", "served": true, "schema": {"openAPIV3Schema":
                     {"type": "object", "properties": {"old": {"type": "integer"}}}}},
                   {"name": "v2", "served": true, "storage": true, "schema": {"openAPIV3Schema":
                     {"type": "object", "properties": {"new": {"type": "integer"}}}}}]}}
                """);
        String inV2 = WIDGETS.replace("v1", "v2");
        api.expect(201, "root", "POST", inV2, widget("v2", "'metadata': {'name': 'a'}, 'new': 1"));

        assertThat(api.expect(500, "root", "GET", WIDGETS + "/a", "").text("message"))
                .contains("conversion webhook", "Service a/b", "portolan.dev/conversion-members");
        api.expect(
                500, "root", "POST", WIDGETS, widget("v1", "'metadata': {'name': 'b'}, 'old': 1"));
        assertThat(api.mergePatch(inV2 + "/a", "{\"new\": 3}").json().at("new").asInt())
                .isEqualTo(3);
    }
}
