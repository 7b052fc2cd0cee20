package dev.portolan.cli.release;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.client.ManifestFiles;
import dev.portolan.cli.client.UserKubeconfig;
import dev.portolan.members.connect.RemediationHints;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.zip.GZIPOutputStream;

/** Tests the whole report for the release op in the namespace shop, against canned responses. */
class ReleaseStatusIT {
    private static final String RBAC = "rbac.authorization.k8s.io/v1";
    private static final String PLACEMENTS = "/apis/portolan.dev/v1alpha1/placements";
    private static final String CRD =
            """
            {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, metadata: {name: probes.example.com}}
            """;
    private static final String JOB =
            """
            apiVersion: batch/v1
            kind: Job
            metadata: {name: setup, annotations: {helm.sh/hook: pre-install}}
            status: {conditions: [{type: Failed, status: "True", message: "alpha: backoff limit"}]}
            """;
    private static final String CRD_PATH =
            "/apis/apiextensions.k8s.io/v1/customresourcedefinitions/probes.example.com";
    private static final String JOB_PATH = "/apis/batch/v1/namespaces/shop/jobs/setup";

    private final Map<String, Document> responses = new ConcurrentHashMap<>();
    private final List<String> manifests = new ArrayList<>();
    private final List<Map<String, Object>> hooks = new ArrayList<>();

    @BeforeEach
    void serveDiscovery() {
        serveKind("/apis/apps/v1", "deployments", "Deployment", true);
        serveKind("/apis/batch/v1", "jobs", "Job", true);
        serveKind("/apis/" + RBAC, "clusterroles", "ClusterRole", false);
        serveKind(
                "/apis/apiextensions.k8s.io/v1",
                "customresourcedefinitions",
                "CustomResourceDefinition",
                false);
        serve(PLACEMENTS, "items: []");
        servePlacementsOfShop("");
    }

    @Test
    void namesTheMemberWhosePodsAreNotReady() throws IOException {
        addDeployment(1, 1);
        servePlacementsOfShop(deploymentPlacement(0, "False"));

        assertThat(report()).contains("0 of 1 objects", "gamma: 0 of 1 replicas are ready");
    }

    @Test
    void aRolloutThatAMemberHasNotObservedIsUnfinished() throws IOException {
        addDeployment(2, 1);
        servePlacementsOfShop(deploymentPlacement(1, "True"));
        assertThat(report()).contains("0 of 1 objects", "the rollout has not finished");

        addDeployment(2, 2);
        assertThat(report()).contains("1 of 1 objects");
    }

    @Test
    void aFailedHookComesFirstAndWhatHelmHasNotCreatedIsOneLine() throws IOException {
        for (String name : List.of("a", "b", "c", "d", "e")) {
            manifests.add(clusterRole(name));
        }
        manifests.add(CRD);
        serve(CRD_PATH, CRD);
        addHook(JOB, "Failed");
        serve(JOB_PATH, JOB);

        assertThat(report())
                .isEqualTo(
                        """
                        Revision 1 (failed): 0 of 7 objects have arrived and are ready.

                        Job shop/setup
                          it has failed: alpha: backoff limit

                        CustomResourceDefinition probes.example.com
                          it follows ClusterRole a, which the control cluster does not have yet

                        ClusterRole a, ClusterRole b, ClusterRole c and 2 more: not in the control cluster; run `helm upgrade`
                        """);
    }

    @Test
    void aCopyThatStaysInAFormerMemberIsNoProblem() throws IOException {
        manifests.add(CRD);
        serve(CRD_PATH, CRD);
        serve(
                PLACEMENTS,
                """
                items:
                  - metadata: {name: probes.example.com-customresourcedefinition}
                    spec:
                      workload: {apiVersion: apiextensions.k8s.io/v1, kind: CustomResourceDefinition, name: probes.example.com}
                      clusters: [{cluster: alpha}]
                    status:
                      clusters: [{cluster: alpha}, {cluster: beta, message: is not deleted}]
                      conditions: [{type: Applied, status: "True"}]
                """);

        assertThat(report()).contains("1 of 1 objects");
    }

    @Test
    void missingPermissionsAppearOnceWithOneRemedy() throws IOException {
        var placements = new StringBuilder("items:\n");
        for (String name : List.of("a", "b")) {
            manifests.add(clusterRole(name));
            serve("/apis/" + RBAC + "/clusterroles/" + name, clusterRole(name));
            String definition =
                    RemediationHints.forCustomKind(
                            refusal("customresourcedefinitions", "apiextensions.k8s.io"),
                            new ResourceType("example.com", "probes"));
            placements.append(
                    """
                      - metadata: {name: %1$s-clusterrole}
                        spec:
                          workload: {apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, name: %1$s}
                          clusters: [{cluster: alpha}, {cluster: beta}]
                        status:
                          clusters: [{cluster: alpha, message: 'alpha: %2$s'}, {cluster: beta, message: 'beta: %2$s'}]
                    """
                            .formatted(
                                    name,
                                    (roleRefusal() + "; " + definition + "; " + definition)
                                            .replace("'", "''")));
        }
        serve(PLACEMENTS, placements.toString());

        assertThat(report())
                .isEqualTo(
                        """
                        Revision 1 (failed): 0 of 2 objects have arrived and are ready.

                        ClusterRole a
                        ClusterRole b
                          alpha, beta: Portolan needs the verbs get, list, watch, create, patch and delete on clusterroles.rbac.authorization.k8s.io, and the verb escalate on clusterroles
                          alpha, beta: Portolan needs the verbs get, list, watch, create and patch on customresourcedefinitions.apiextensions.k8s.io

                        alpha and beta do not allow operators: run `portolan join NAME --operators`
                        """);
    }

    @Test
    void aFailedHookShowsTheLatestRefusalOfTheHooksThatHelmHasDeleted() throws IOException {
        addHook(
                """
                apiVersion: rbac.authorization.k8s.io/v1
                kind: ClusterRole
                metadata: {name: setup, annotations: {helm.sh/hook: pre-install}}
                """,
                "Succeeded");
        addHook(JOB, "Failed");
        serve(
                "/api/v1/namespaces/default/events",
                """
                items:
                  - {reason: NotApplied, involvedObject: {uid: old, resourceVersion: "9"}, message: 'beta: %1$s'}
                  - {reason: Placed, involvedObject: {uid: new, resourceVersion: "10"}}
                  - {reason: NotApplied, involvedObject: {uid: new, resourceVersion: "10"}, message: 'alpha: %1$s'}
                """
                        .formatted(roleRefusal()));
        assertThat(report()).contains("Job shop/setup\n  it has failed", "ClusterRole setup");

        serve(JOB_PATH, JOB);
        assertThat(report())
                .containsSubsequence(
                        "it has failed: alpha: backoff limit",
                        "the hook ClusterRole setup did not reach alpha",
                        "alpha: Portolan needs",
                        "alpha does not allow operators")
                .doesNotContain("beta");
    }

    private static String roleRefusal() {
        return refusal("clusterroles", "rbac.authorization.k8s.io");
    }

    private static String refusal(String plural, String group) {
        return RemediationHints.withHint(
                403,
                "User \"x\" cannot list resource \"%s\" in API group \"%s\""
                        .formatted(plural, group));
    }

    private static String clusterRole(String name) {
        return """
        apiVersion: rbac.authorization.k8s.io/v1
        kind: ClusterRole
        metadata: {name: %s}
        rules: [{apiGroups: [example.com], resources: [probes]}]
        """
                .formatted(name);
    }

    private void addDeployment(int generation, int observed) {
        String deployment =
                """
                apiVersion: apps/v1
                kind: Deployment
                metadata: {name: op, generation: %d}
                status: {observedGeneration: %d}
                """
                        .formatted(generation, observed);
        manifests.clear();
        manifests.add(deployment);
        serve("/apis/apps/v1/namespaces/shop/deployments/op", deployment);
    }

    private static String deploymentPlacement(int readyInGamma, String healthy) {
        return """
        {metadata: {name: op-deployment, namespace: shop},
         spec: {workload: {apiVersion: apps/v1, kind: Deployment, name: op},
                clusters: [{cluster: beta, replicas: 1}, {cluster: gamma, replicas: 1}]},
         status: {clusters: [{cluster: beta, ready: 1}, {cluster: gamma, ready: %d}],
                  conditions: [{type: Applied, status: "True"}, {type: Healthy, status: "%s"}]}}
        """
                .formatted(readyInGamma, healthy);
    }

    private void addHook(String manifest, String phase) {
        hooks.add(Map.of("manifest", manifest, "last_run", Map.of("phase", phase)));
    }

    private void servePlacementsOfShop(String items) {
        serve("/apis/portolan.dev/v1alpha1/namespaces/shop/placements", "{items: [" + items + "]}");
    }

    private void serveKind(String path, String plural, String kind, boolean namespaced) {
        serve(
                path,
                "resources: [{name: %s, kind: %s, namespaced: %s}]"
                        .formatted(plural, kind, namespaced));
    }

    private void serve(String path, String yaml) {
        responses.put(path, ManifestFiles.parse(path, yaml).getFirst());
    }

    private String report() throws IOException {
        var loopback = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        HttpServer server = HttpServer.create(loopback, 0, "/", this::respond);
        server.start();
        String kubeconfig =
                """
                current-context: a
                contexts: [{name: a, context: {cluster: a, user: a}}]
                clusters: [{name: a, cluster: {server: "http://127.0.0.1:%d"}}]
                users: [{name: a, user: {token: secret}}]
                """
                        .formatted(server.getAddress().getPort());
        try (var client = new ControlClient(UserKubeconfig.parse("test", kubeconfig))) {
            return ReleaseStatus.read(client, Namespace.of("shop"), ReleaseRecord.read(secret()))
                    .text();
        } finally {
            server.stop(0);
        }
    }

    private void respond(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        byte[] body = responses.getOrDefault(path, Document.empty()).toBytes();
        try (exchange) {
            exchange.sendResponseHeaders(responses.containsKey(path) ? 200 : 404, body.length);
            exchange.getResponseBody().write(body);
        }
    }

    private Document secret() throws IOException {
        Map<String, Object> release =
                Map.of(
                        "name",
                        "op",
                        "version",
                        1,
                        "info",
                        Map.of("status", "failed"),
                        "manifest",
                        String.join("---\n", manifests),
                        "hooks",
                        hooks);
        var compressed = new ByteArrayOutputStream();
        try (var gzip = new GZIPOutputStream(compressed)) {
            gzip.write(Json.document(release).toBytes());
        }
        Base64.Encoder base64 = Base64.getEncoder();
        String data = new String(base64.encode(base64.encode(compressed.toByteArray())), UTF_8);
        return Json.document(Map.of("data", Map.of("release", data)));
    }
}
