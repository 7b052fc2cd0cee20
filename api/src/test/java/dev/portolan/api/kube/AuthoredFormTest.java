package dev.portolan.api.kube;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.defaults.AuthoredForm;
import dev.portolan.api.defaults.KindDefaults;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.Collections;
import java.util.List;
import java.util.Map;

/** Checks what is stored, and so propagated, when clients work on objects with defaults. */
class AuthoredFormTest {
    private static final String WEB = "/apis/apps/v1/namespaces/default/deployments/web";
    private static final String SERVICE = "/api/v1/namespaces/default/services/web";
    private static final String SPEC =
            """
            {"selector": {"matchLabels": {"app": "web"}},
             "template": {"metadata": {"labels": {"app": "web"}},
                          "spec": {"containers": [{"name": "web", "image": "web", "stdin": false,
                                                   "resources": {"limits": {"cpu": 0.5}}}]}}}
            """;

    private final InProcessApiClient api = new InProcessApiClient();

    @BeforeEach
    void createDeploymentAndService() {
        assertThat(apply(WEB, "{apiVersion: apps/v1, kind: Deployment, spec: " + SPEC + "}").code())
                .isEqualTo(201);
        assertThat(
                        apply(
                                        SERVICE,
                                        "{apiVersion: v1, kind: Service, spec: {type: NodePort,"
                                                + " ports: [{port: 80}]}}")
                                .code())
                .isEqualTo(201);
    }

    @Test
    void servesDefaultsThatAreNotStored() {
        JsonNode served = api.get(WEB).json().node();

        assertThat(served.at("/spec/replicas").asInt()).isEqualTo(1);
        assertThat(served.at("/spec/template/spec/containers/0/resources/limits/cpu").asText())
                .isEqualTo("500m");
        assertThat(storedSpec(ResourceType.DEPLOYMENTS)).isEqualTo(Document.parse(SPEC).node());
    }

    @Test
    void keepsTheRestartRulesOfAContainerForTheMembersThatKnowThem() {
        String spec =
                SPEC.replace(
                        "\"stdin\": false",
                        """
                        "stdin": false,
                        "restartPolicy": "Never",
                        "restartPolicyRules": [{"action": "Restart", "exitCodes": {"operator": "In", "values": [42]}}]
                        """);

        assertThat(apply(WEB, "{apiVersion: apps/v1, kind: Deployment, spec: " + spec + "}").code())
                .isEqualTo(200);
        assertThat(storedSpec(ResourceType.DEPLOYMENTS)).isEqualTo(Document.parse(spec).node());
    }

    @Test
    void anEmptyObjectStaysWhenItsDefaultsLoseTheirOwner() {
        String manifest =
                "{apiVersion: apps/v1, kind: Deployment, spec: "
                        + SPEC.replaceFirst("\\{", "{strategy: {}, ")
                        + "}";
        apply(WEB, manifest);
        JsonNode stored = storedSpec(ResourceType.DEPLOYMENTS);
        Document document = Json.document(Map.of("spec", stored));
        ServedKind kind = KindRegistry.federation().byType(ResourceType.DEPLOYMENTS).orElseThrow();
        ObjectNode pruned = KindDefaults.served(kind, document).mutableCopy();
        pruned.withObject("/spec").remove("strategy");

        assertThat(AuthoredForm.of(kind, document, pruned, document.node()).at("/spec/strategy"))
                .hasToString("{}");
    }

    @Test
    void writingBackAServedObjectChangesNothing() {
        for (String path : List.of(WEB, SERVICE)) {
            Document served = api.get(path).json();

            assertThat(api.put(path, served.toJson()).json()).isEqualTo(served);
        }
        assertThat(storedSpec(ResourceType.DEPLOYMENTS)).isEqualTo(Document.parse(SPEC).node());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    json-patch+json            | [{"op":"replace","path":"/spec/replicas","value":1}]
                    merge-patch+json           | {"spec":{"replicas":1}}
                    strategic-merge-patch+json | {"spec":{"replicas":1}}
                    apply-patch+yaml           | {"apiVersion":"apps/v1","kind":"Deployment","spec":{"replicas":1}}
                    """)
    void storesAnExplicitValueThatEqualsItsDefault(String type, String patch) {
        var response = api.call("PATCH", WEB + "?fieldManager=other", "application/" + type, patch);

        assertThat(response.text("metadata", "generation")).isEqualTo("1");
        assertThat(storedSpec(ResourceType.DEPLOYMENTS))
                .isEqualTo(Document.parse(SPEC).mutableCopy().put("replicas", 1));
    }

    @Test
    void keepsADefaultThatAnEditWouldChange() {
        jsonPatch(WEB, "replace", "/spec/template/spec/containers/0/image", "\"web:2\"");

        assertThat(
                        storedSpec(ResourceType.DEPLOYMENTS)
                                .at("/template/spec/containers/0")
                                .fieldNames())
                .toIterable()
                .containsExactlyInAnyOrder(
                        "name", "image", "stdin", "resources", "imagePullPolicy");
    }

    @Test
    void allocatedValuesAreStableAndNeverStored() {
        JsonNode before = api.get(SERVICE).json().at("spec");

        JsonNode after =
                jsonPatch(SERVICE, "replace", "/spec/ports/0/port", "81").json().at("spec");
        api.mergePatch(SERVICE, "{\"spec\":{\"clusterIP\":" + before.get("clusterIP") + "}}");

        assertThat(after.get("clusterIP").asText())
                .startsWith("24")
                .isEqualTo(before.get("clusterIP").asText());
        assertThat(after.at("/ports/0/nodePort").asInt())
                .isBetween(30_000, 32_767)
                .isEqualTo(before.at("/ports/0/nodePort").asInt());
        assertThat(storedSpec(ResourceType.SERVICES).toString())
                .isEqualTo("{\"type\":\"NodePort\",\"ports\":[{\"port\":81,\"targetPort\":80}]}");
    }

    @Test
    void aNewServiceTypeDropsTheValuesOfTheOldOne() {
        var response =
                api.mergePatch(
                        SERVICE,
                        "{\"spec\":{\"type\":\"ExternalName\",\"externalName\":\"a.example\"}}");

        assertThat(response.code()).isEqualTo(200);
        assertThat(response.json().at("spec").toString())
                .doesNotContain("clusterIP", "nodePort", "TrafficPolicy");
    }

    @Test
    void selectorsSeeDefaults() {
        apply("/api/v1/namespaces/default/secrets/web", "{apiVersion: v1, kind: Secret}");

        assertThat(api.get("/api/v1/secrets?fieldSelector=type=Opaque").json().items("items"))
                .hasSize(1);
    }

    @Test
    void anUpdateIsRefusedOnlyForErrorsThatItIntroduces() {
        api.store()
                .write(
                        Write.create(
                                new ResourceKey(
                                        ResourceType.DEPLOYMENTS, Namespace.of("default"), "old"),
                                Document.parse(
                                        """
                                        {"apiVersion": "apps/v1", "kind": "Deployment", "spec": {"replicas": -1},
                                         "metadata": {"name": "old", "namespace": "default", "finalizers": ["keep"]}}
                                        """)));
        String path = WEB.replace("web", "old");

        assertThat(api.mergePatch(path, "{\"metadata\":{\"finalizers\":null}}").code())
                .isEqualTo(200);
        assertThat(
                        api.mergePatch(path, "{\"spec\":{\"replicas\":-2}}")
                                .json()
                                .items("details", "causes"))
                .extracting(cause -> cause.path("field").asText())
                .containsExactly("spec.replicas");
    }

    @Test
    void repeatedVariablesSurviveLaterWrites() {
        String env = "/spec/template/spec/containers/0/env";
        var repeated =
                jsonPatch(
                        WEB,
                        "add",
                        env,
                        "[{\"name\":\"A\",\"value\":\"1\"},{\"name\":\"A\",\"value\":\"2\"}]");

        api.call(
                "PATCH",
                WEB,
                "application/strategic-merge-patch+json",
                "{\"spec\":{\"template\":{\"spec\":{\"containers\":[{\"name\":\"web\",\"image\":\"web:2\"}]}}}}");
        var applied =
                api.call(
                        "PATCH",
                        WEB + "?fieldManager=other",
                        "application/apply-patch+yaml",
                        "{apiVersion: apps/v1, kind: Deployment, spec: {replicas: 2}}");

        assertThat(repeated.warnings())
                .singleElement()
                .asString()
                .contains("hides previous definition");
        assertThat(applied.json().node().at(env)).hasSize(2);
        assertThat(applied.json().node().at("/spec/template/spec/containers/0/image").asText())
                .isEqualTo("web:2");
    }

    @Test
    void reportsAtMostOneHundredCausesForAHugeObject() {
        String ports = String.join(",", Collections.nCopies(20_000, "{\"containerPort\":99999}"));

        var response =
                jsonPatch(WEB, "add", "/spec/template/spec/containers/0/ports", "[" + ports + "]");

        assertThat(response.json().items("details", "causes")).hasSize(100);
    }

    @Test
    void refusesRepeatedPortsThatNoMemberWouldTake() {
        String ports =
                """
                [{"containerPort": 53, "protocol": "UDP", "name": "a"}, {"containerPort": 53, "protocol": "UDP", "name": "b"}]
                """;

        var response = jsonPatch(WEB, "add", "/spec/template/spec/containers/0/ports", ports);

        assertThat(response.json().text("message"))
                .contains("containers[0].ports: Forbidden: port 53/UDP");
    }

    private InProcessApiClient.Response apply(String path, String yaml) {
        return api.call(
                "PATCH", path + "?fieldManager=owner", "application/apply-patch+yaml", yaml);
    }

    private InProcessApiClient.Response jsonPatch(
            String path, String operation, String pointer, String value) {
        return api.call(
                "PATCH",
                path,
                "application/json-patch+json",
                "[{\"op\":\"%s\",\"path\":\"%s\",\"value\":%s}]"
                        .formatted(operation, pointer, value));
    }

    private JsonNode storedSpec(ResourceType type) {
        return api.store()
                .get(new ResourceKey(type, Namespace.of("default"), "web"), ReadConsistency.LOCAL)
                .orElseThrow()
                .content()
                .at("spec");
    }
}
