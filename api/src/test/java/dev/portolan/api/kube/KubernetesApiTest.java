package dev.portolan.api.kube;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.api.query.ContinueToken;

import org.junit.jupiter.api.Test;

import java.util.stream.Stream;

class KubernetesApiTest {
    private static final String CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";
    private static final String DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments";

    private final InProcessApiClient api = new InProcessApiClient();

    @Test
    void createSetsServerManagedMetadata() {
        InProcessApiClient.Response created =
                api.post(CONFIG_MAPS, configMap("{\"name\":\"a\",\"creationTimestamp\":null}"));
        assertThat(created.code()).isEqualTo(201);
        assertThat(created.text("metadata", "uid"))
                .matches("[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-.*");
        assertThat(created.text("metadata", "creationTimestamp")).isEqualTo("2026-05-01T12:00:00Z");
        assertThat(created.text("metadata", "namespace")).isEqualTo("default");
        assertThat(created.text("metadata", "generation")).as("a ConfigMap has none").isEmpty();
        assertThat(created.text("metadata", "resourceVersion")).isEqualTo("2");
    }

    @Test
    void generatesANameFromGenerateName() {
        String body = configMap("{\"generateName\":\"job-\"}");
        String first = api.post(CONFIG_MAPS, body).text("metadata", "name");
        String second = api.post(CONFIG_MAPS, body).text("metadata", "name");
        assertThat(first).matches("job-[a-z0-9]{5}").isNotEqualTo(second);
        assertThat(
                        api.post(CONFIG_MAPS, body.replace("job-", "x".repeat(100)))
                                .text("metadata", "name"))
                .hasSize(63);
    }

    @Test
    void rejectsADuplicateName() {
        api.post(CONFIG_MAPS, configMap("{\"name\":\"a\"}"));
        InProcessApiClient.Response second = api.post(CONFIG_MAPS, configMap("{\"name\":\"a\"}"));
        assertThat(second.code()).isEqualTo(409);
        assertThat(second.text("reason")).isEqualTo("AlreadyExists");
        assertThat(second.text("message")).isEqualTo("configmaps \"a\" already exists");
    }

    @Test
    void rejectsBodiesThatAreMalformedOrDoNotMatchThePath() {
        assertThat(
                        api.post(
                                        CONFIG_MAPS,
                                        "{\"apiVersion\":\"v1\",\"kind\":\"Secret\",\"metadata\":{\"name\":\"a\"}}")
                                .code())
                .isEqualTo(400);
        assertThat(
                        api.post(CONFIG_MAPS, configMap("{\"name\":\"a\",\"namespace\":\"other\"}"))
                                .text("message"))
                .contains("the namespace of the provided object does not match");
        assertThat(api.put(CONFIG_MAPS + "/b", configMap("{\"name\":\"a\"}")).code())
                .isIn(400, 404);
        assertThat(api.post(CONFIG_MAPS, configMap("{}")).code()).isEqualTo(422);
        assertThat(api.post(CONFIG_MAPS, "[]").code()).isEqualTo(400);
        assertThat(api.post(CONFIG_MAPS, "{\"a\":").text("message")).contains("does not parse");
        assertThat(
                        api.call("POST", CONFIG_MAPS, "application/vnd.kubernetes.protobuf", "k8s")
                                .code())
                .isEqualTo(400);
        assertThat(api.call("POST", CONFIG_MAPS, "application/cbor", "{}").code()).isEqualTo(415);
    }

    @Test
    void readsYaml() {
        InProcessApiClient.Response created =
                api.call(
                        "POST",
                        CONFIG_MAPS,
                        "application/yaml",
                        """
                        apiVersion: v1
                        kind: ConfigMap
                        metadata: {name: a}
                        data: {on: "yes"}
                        """);
        assertThat(created.text("data", "on")).isEqualTo("yes");
    }

    @Test
    void theSpecIncrementsTheGenerationButLabelsAndStatusDoNot() {
        api.post(DEPLOYMENTS, deployment(2));
        assertThat(
                        api.mergePatch(
                                        DEPLOYMENTS + "/web",
                                        "{\"metadata\":{\"labels\":{\"a\":\"b\"}}}")
                                .text("metadata", "generation"))
                .isEqualTo("1");
        assertThat(
                        api.mergePatch(DEPLOYMENTS + "/web", "{\"spec\":{\"replicas\":3}}")
                                .text("metadata", "generation"))
                .isEqualTo("2");
        assertThat(
                        api.mergePatch(DEPLOYMENTS + "/web/status", "{\"status\":{\"replicas\":3}}")
                                .text("metadata", "generation"))
                .isEqualTo("2");
    }

    @Test
    void aDeploymentsAnnotationsIncrementTheGenerationUnlessAControllerWritesThem() {
        api.post(DEPLOYMENTS, deployment(2));
        String patch = "{\"metadata\":{\"annotations\":{\"%s\":\"7\"}}}";

        api.mergePatch(DEPLOYMENTS + "/web/status", patch.formatted("a"));
        api.mergePatch(DEPLOYMENTS + "/web", patch.formatted("deployment.kubernetes.io/revision"));
        api.mergePatch(DEPLOYMENTS + "/web", patch.formatted("b"));

        assertThat(
                        api.mergePatch(DEPLOYMENTS + "/web", patch.formatted("b"))
                                .text("metadata", "generation"))
                .isEqualTo("2");
    }

    @Test
    void clientsCannotChangeServerManagedMetadata() {
        String uid = api.post(DEPLOYMENTS, deployment(2)).text("metadata", "uid");
        InProcessApiClient.Response patched =
                api.mergePatch(
                        DEPLOYMENTS + "/web",
                        "{\"metadata\":{\"creationTimestamp\":\"2001-01-01T00:00:00Z\",\"generation\":9}}");
        assertThat(patched.text("metadata", "creationTimestamp")).isEqualTo("2026-05-01T12:00:00Z");
        assertThat(patched.text("metadata", "generation")).isEqualTo("1");
        assertThat(patched.text("metadata", "uid")).isEqualTo(uid);
        assertThat(
                        api.mergePatch(DEPLOYMENTS + "/web", "{\"metadata\":{\"uid\":\"another\"}}")
                                .code())
                .isEqualTo(409);
    }

    @Test
    void noOpPatchKeepsTheResourceVersion() {
        String before = api.post(DEPLOYMENTS, deployment(2)).text("metadata", "resourceVersion");
        String after =
                api.mergePatch(DEPLOYMENTS + "/web", "{\"spec\":{\"replicas\":2}}")
                        .text("metadata", "resourceVersion");
        assertThat(after).isEqualTo(before);
    }

    @Test
    void rejectsAPatchWithAStaleResourceVersion() {
        String revision = api.post(DEPLOYMENTS, deployment(2)).text("metadata", "resourceVersion");
        String patch =
                "{\"metadata\":{\"resourceVersion\":\""
                        + revision
                        + "\"},\"spec\":{\"replicas\":%d}}";
        assertThat(api.mergePatch(DEPLOYMENTS + "/web", patch.formatted(3)).code()).isEqualTo(200);
        InProcessApiClient.Response stale =
                api.mergePatch(DEPLOYMENTS + "/web", patch.formatted(4));
        assertThat(stale.code()).isEqualTo(409);
        assertThat(stale.text("reason")).isEqualTo("Conflict");
    }

    @Test
    void scalesThroughTheSubresource() {
        api.post(DEPLOYMENTS, deployment(2));
        InProcessApiClient.Response scale = api.get(DEPLOYMENTS + "/web/scale");
        assertThat(scale.text("kind")).isEqualTo("Scale");
        assertThat(scale.text("spec", "replicas")).isEqualTo("2");
        assertThat(scale.text("status", "selector")).isEqualTo("app=web");
        assertThat(
                        api.mergePatch(DEPLOYMENTS + "/web/scale", "{\"spec\":{\"replicas\":5}}")
                                .text("spec", "replicas"))
                .isEqualTo("5");
        assertThat(api.get(DEPLOYMENTS + "/web").text("spec", "replicas")).isEqualTo("5");
        assertThat(
                        api.mergePatch(DEPLOYMENTS + "/web/scale", "{\"spec\":{\"replicas\":-1}}")
                                .code())
                .isEqualTo(422);
    }

    @Test
    void listsInPages() {
        for (String name : new String[] {"a", "b", "c"}) {
            api.post(CONFIG_MAPS, configMap("{\"name\":\"" + name + "\"}"));
        }
        InProcessApiClient.Response first = api.get(CONFIG_MAPS + "?limit=2");
        assertThat(first.json().items("items")).hasSize(2);
        assertThat(first.text("metadata", "remainingItemCount")).isEqualTo("1");
        String continueToken = first.text("metadata", "continue");

        api.post(CONFIG_MAPS, configMap("{\"name\":\"d\"}"));
        InProcessApiClient.Response second =
                api.get(CONFIG_MAPS + "?limit=2&continue=" + continueToken);
        assertThat(second.json().items("items")).hasSize(1);
        assertThat(second.json().items("items").getFirst().path("metadata").path("name").asText())
                .isEqualTo("c");
        assertThat(second.text("metadata", "continue")).isEmpty();
        assertThat(api.get(CONFIG_MAPS + "?continue=nonsense").code()).isEqualTo(400);
    }

    @Test
    void anExpiredContinueTokenHasASuccessor() {
        Stream.of("a", "b")
                .forEach(name -> api.post(CONFIG_MAPS, configMap("{\"name\":\"" + name + "\"}")));
        String page = CONFIG_MAPS + "?limit=1&continue=";
        ContinueToken token = ContinueToken.parse(api.get(page).text("metadata", "continue"));
        var old =
                new ContinueToken(
                        token.revision(),
                        token.issued().minusSeconds(301),
                        token.namespace(),
                        token.name());
        api.post(CONFIG_MAPS, configMap("{\"name\":\"aa\"}"));

        String successor =
                api.expect(410, "root", "GET", page + old, "").text("metadata", "continue");

        InProcessApiClient.Response next = api.get(page + successor);
        assertThat(next.json().node().at("/items/0/metadata/name").asText()).isEqualTo("aa");
        assertThat(next.text("metadata", "remainingItemCount")).isEqualTo("1");
        assertThat(
                        api.get(page + next.text("metadata", "continue"))
                                .text("metadata", "resourceVersion"))
                .isEqualTo(next.text("metadata", "resourceVersion"));
    }

    @Test
    void deleteHonoursPreconditions() {
        String uid = api.post(CONFIG_MAPS, configMap("{\"name\":\"a\"}")).text("metadata", "uid");
        assertThat(api.delete(CONFIG_MAPS + "/a", "{\"preconditions\":{\"uid\":\"other\"}}").code())
                .isEqualTo(409);
        InProcessApiClient.Response deleted =
                api.delete(CONFIG_MAPS + "/a", "{\"preconditions\":{\"uid\":\"" + uid + "\"}}");
        assertThat(deleted.text("status")).isEqualTo("Success");
        assertThat(api.get(CONFIG_MAPS + "/a").code()).isEqualTo(404);
        assertThat(api.delete(CONFIG_MAPS + "/a", "{\"propagationPolicy\":\"Sometimes\"}").code())
                .isEqualTo(400);
    }

    @Test
    void foregroundDeletionAddsAFinalizerIfAGarbageCollectorRuns() {
        InProcessApiClient withCollector = new InProcessApiClient(true);
        withCollector.post(CONFIG_MAPS, configMap("{\"name\":\"a\"}"));
        InProcessApiClient.Response marked =
                withCollector.delete(CONFIG_MAPS + "/a", "{\"propagationPolicy\":\"Foreground\"}");
        assertThat(marked.json().at("metadata", "finalizers").toString())
                .isEqualTo("[\"foregroundDeletion\"]");
        assertThat(marked.text("metadata", "deletionTimestamp")).isEqualTo("2026-05-01T12:00:00Z");
    }

    @Test
    void keepsANamespaceUntilItIsEmpty() {
        api.post(
                "/api/v1/namespaces",
                "{\"apiVersion\":\"v1\",\"kind\":\"Namespace\",\"metadata\":{\"name\":\"n\"}}");
        String inside = "/api/v1/namespaces/n/configmaps";
        api.post(inside, configMap("{\"name\":\"plain\"}"));
        api.post(inside, configMap("{\"name\":\"held\",\"finalizers\":[\"example.com/x\"]}"));

        assertThat(api.delete("/api/v1/namespaces/n", "").text("status", "phase"))
                .isEqualTo("Terminating");
        assertThat(api.get(inside + "/plain").code()).isEqualTo(404);
        assertThat(api.post(inside, configMap("{\"name\":\"late\"}")).code()).isEqualTo(403);

        api.mergePatch(inside + "/held", "{\"metadata\":{\"finalizers\":[]}}");
        assertThat(api.get("/api/v1/namespaces/n").code()).isEqualTo(404);
        assertThat(api.delete("/api/v1/namespaces/default", "").code()).isEqualTo(403);
    }

    @Test
    void storesNothingInADryRun() {
        InProcessApiClient.Response dryRun =
                api.post(CONFIG_MAPS + "?dryRun=All", configMap("{\"name\":\"a\"}"));
        assertThat(dryRun.code()).isEqualTo(201);
        assertThat(dryRun.text("metadata", "resourceVersion")).isEmpty();
        assertThat(api.get(CONFIG_MAPS + "/a").code()).isEqualTo(404);

        api.post(CONFIG_MAPS, configMap("{\"name\":\"a\"}"));
        assertThat(api.delete(CONFIG_MAPS + "/a?dryRun=All", "").code()).isEqualTo(200);
        assertThat(api.delete(CONFIG_MAPS + "/a", "{\"dryRun\":[\"All\"]}").code()).isEqualTo(200);
        assertThat(api.get(CONFIG_MAPS + "/a").code()).isEqualTo(200);
        assertThat(api.delete(CONFIG_MAPS + "/a?dryRun=Some", "").code()).isEqualTo(400);
    }

    @Test
    void handlesUnknownFieldsAccordingToFieldValidation() {
        String body =
                "{\"apiVersion\":\"v1\",\"kind\":\"ConfigMap\",\"metadata\":{\"name\":\"a\"},\"dada\":{}}";
        InProcessApiClient.Response strict =
                api.post(CONFIG_MAPS + "?fieldValidation=Strict", body);
        assertThat(strict.code()).isEqualTo(400);
        assertThat(strict.text("message")).contains("unknown field \"dada\"");
        InProcessApiClient.Response warned = api.post(CONFIG_MAPS, body);
        assertThat(warned.warnings())
                .singleElement()
                .asString()
                .contains("299 - \"unknown field \\\"dada\\\"\"");
        assertThat(warned.json().has("dada")).isFalse();
    }

    @Test
    void putsStringDataOfASecretIntoItsData() {
        InProcessApiClient.Response created =
                api.post(
                        "/api/v1/namespaces/default/secrets",
                        "{\"apiVersion\":\"v1\",\"kind\":\"Secret\",\"metadata\":{\"name\":\"s\"},"
                                + "\"stringData\":{\"password\":\"hunter2\"}}");
        assertThat(created.text("data", "password")).isEqualTo("aHVudGVyMg==");
        assertThat(created.json().has("stringData")).isFalse();
    }

    @Test
    void rejectsUnknownObjectsPathsMethodsAndParameterValues() {
        InProcessApiClient.Response response = api.get(CONFIG_MAPS + "/nothing");
        assertThat(response.code()).isEqualTo(404);
        assertThat(response.text("details", "kind")).isEqualTo("configmaps");
        assertThat(response.text("details", "name")).isEqualTo("nothing");
        for (String path :
                new String[] {
                    "/",
                    "/apis/none",
                    "/apis/apps/v9",
                    "/api/v1/namespaces/default/nothings",
                    CONFIG_MAPS + "/a/b/c/d",
                    DEPLOYMENTS + "/web/logs",
                    "/api/v1/namespaces/default/namespaces"
                }) {
            assertThat(api.get(path).code()).as(path).isEqualTo(404);
        }
        assertThat(api.call("TRACE", CONFIG_MAPS, "", "").code()).isEqualTo(405);
        assertThat(api.get(CONFIG_MAPS + "?fieldSelector=data.x%3Dy").code()).isEqualTo(400);
        assertThat(api.get(CONFIG_MAPS + "?resourceVersion=abc").code()).isEqualTo(400);
    }

    @Test
    void servesTheSameObjectInBothVersionsOfItsKind() {
        String path = "/apis/multicluster.x-k8s.io/%s/namespaces/default/serviceexports";
        String export =
                """
                {"apiVersion": "multicluster.x-k8s.io/%s", "kind": "ServiceExport", "metadata": {"name": "web"}}
                """;
        String alphaPath = path.formatted("v1alpha1");
        String betaPath = path.formatted("v1beta1") + "/web";
        assertThat(api.post(alphaPath, export.formatted("v1alpha1")).code()).isEqualTo(201);
        assertThat(api.get(betaPath).text("apiVersion")).isEqualTo("multicluster.x-k8s.io/v1beta1");

        InProcessApiClient.Response patched =
                api.mergePatch(betaPath, "{\"spec\": {\"exportedLabels\": {\"a\": \"b\"}}}");
        assertThat(patched.code()).isEqualTo(200);
        InProcessApiClient.Response applied =
                api.call(
                        "PATCH",
                        betaPath + "?fieldManager=me",
                        "application/apply-patch+yaml",
                        export.formatted("v1beta1"));
        assertThat(applied.code()).isEqualTo(200);
        assertThat(api.get(alphaPath + "/web").text("spec", "exportedLabels", "a")).isEqualTo("b");
    }

    private static String configMap(String metadata) {
        return "{\"apiVersion\":\"v1\",\"kind\":\"ConfigMap\",\"metadata\":" + metadata + "}";
    }

    private static String deployment(int replicas) {
        return "{\"apiVersion\":\"apps/v1\",\"kind\":\"Deployment\",\"metadata\":{\"name\":\"web\"},\"spec\":{\"replicas\":"
                + replicas
                + ",\"selector\":{\"matchLabels\":{\"app\":\"web\"}},\"template\":{\"metadata\":{\"labels\":"
                + "{\"app\":\"web\"}},\"spec\":{\"containers\":[{\"name\":\"main\",\"image\":\"nginx\"}]}}}}";
    }
}
