package dev.portolan.daemon.federation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.api.schema.KindRegistry;
import dev.portolan.cli.client.ControlClient;
import dev.portolan.cli.client.KubectlApply;
import dev.portolan.compat.kubefed.KubeFedTranslator;
import dev.portolan.demo.TestFederation;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.simulator.SimulatedCluster;
import dev.portolan.simulator.SimulatedFleetSpec;
import dev.portolan.simulator.cluster.SimulatedMemberSpec;

import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs KubeFed's manifests on simulated members. cluster1 and cluster3 have MemberClusters of their
 * own, and cluster2 joins through a KubeFedCluster.
 */
@Timeout(300)
@Tag("slow")
class KubeFedIT {
    private static final int NETWORK_OCTET = 113;
    private static final String TYPES = "/apis/types.kubefed.io/v1beta1/namespaces/";
    private static final String CLUSTER =
            "/apis/core.kubefed.io/v1beta1/namespaces/kube-federation-system/kubefedclusters/cluster2";

    private static TestFederation federation;

    @BeforeAll
    static void start() throws Exception {
        SimulatedFleetSpec demo = SimulatedFleetSpec.demo().first(3);
        List<SimulatedMemberSpec> members =
                demo.members().stream()
                        .map(spec ->
                                new SimulatedMemberSpec(
                                        new ClusterName("cluster" + spec.index()),
                                        spec.index(),
                                        spec.location(),
                                        spec.zones(),
                                        spec.nodeGroups(),
                                        spec.storageClasses()))
                        .toList();
        federation =
                TestFederation.start(
                        new SimulatedFleetSpec(
                                NETWORK_OCTET, false, demo.controlLocation(), members),
                        1);
        send("DELETE", "/apis/portolan.dev/v1alpha1/memberclusters/cluster2", "");
        SimulatedCluster second = member("cluster2");
        federation.apply(
                Namespace.of("kube-federation-system"),
                """
                {apiVersion: v1, kind: Secret, metadata: {name: cluster2-x7k2p}, stringData: {token: "%s"}}
                ---
                apiVersion: core.kubefed.io/v1beta1
                kind: KubeFedCluster
                metadata: {name: cluster2, labels: {tier: gold}}
                spec: {apiEndpoint: "%s", caBundle: %s, secretRef: {name: cluster2-x7k2p}}
                """
                        .formatted(
                                second.adminToken(),
                                second.apiUrl(),
                                Base64.getEncoder()
                                        .encodeToString(
                                                second.caCertificate()
                                                        .getBytes(StandardCharsets.UTF_8))));
        eventually(() ->
                assertThat(get(CLUSTER).node().at("/status/conditions/0/reason").asText())
                        .isEqualTo("ClusterReady"));
    }

    @AfterAll
    static void close() {
        if (federation != null) {
            federation.close();
        }
    }

    @Test
    void runsTheExampleOfTheGuide() throws IOException {
        federation.apply(
                Namespace.NONE, Files.readString(Path.of("../deploy/examples/kubefed.yaml")));

        awaitStatus("shop/federateddeployments/web", "True cluster1 cluster2");
        awaitStatus("shop/federatedsecrets/web", "True cluster1 cluster2");
        awaitCopies(
                ResourceType.DEPLOYMENTS, "shop/web", "/status/readyReplicas", "30", "20", "none");
        awaitCopies(
                ResourceType.DEPLOYMENTS,
                "shop/web",
                "/spec/template/spec/containers/0/image",
                "nginx:1.27",
                "nginx:1.27-alpine",
                "none");
        awaitCopies(
                ResourceType.SECRETS,
                "shop/web",
                "/data/PASSWORD",
                "Y2hhbmdlLW1l",
                "Y2hhbmdlLW1lLXRvbw==",
                "none");
        assertThat(copy("cluster1", ResourceType.SECRETS, "shop/web").orElseThrow().toJson())
                .doesNotContain("Y2hhbmdlLW1lLXRvbw");

        // The Secret does not follow the Deployment that uses it.
        send(
                "PATCH",
                TYPES + "shop/federatedsecrets/web",
                "{'spec': {'placement': {'clusterSelector': {'matchLabels': {'tier': 'gold'}}}}}");
        awaitStatus("shop/federatedsecrets/web", "True cluster2");
        awaitCopies(ResourceType.SECRETS, "shop/web", "/kind", "none", "Secret", "none");

        // Unlike a native policy, a selector that matches no member leaves no copy.
        send(
                "DELETE",
                "/apis/scheduling.kubefed.io/v1alpha1/namespaces/shop/replicaschedulingpreferences/web",
                "");
        for (String type : List.of("federatedsecrets", "federateddeployments")) {
            send(
                    "PATCH",
                    TYPES + "shop/" + type + "/web",
                    "{'spec': {'placement': {'clusters': null, 'clusterSelector': {'matchLabels':"
                            + " {'tier': 'none'}}}}}");
            awaitStatus("shop/" + type + "/web", "True");
        }
        awaitCopies(ResourceType.SECRETS, "shop/web", "/kind", "none", "none", "none");
        awaitCopies(ResourceType.DEPLOYMENTS, "shop/web", "/kind", "none", "none", "none");
    }

    @Test
    void runsKubeFedsSamples() {
        RealManifests manifests = RealManifests.require();
        List<Document> sample = manifests.read("kubefed-example/sample1");
        federation.apply(Namespace.NONE, manifests.read("kubefed-example/config"));
        federation.apply(
                Namespace.NONE,
                sample.stream().filter(object -> object.kind().equals("Namespace")).toList());
        federation.apply(Namespace.NONE, sample);

        for (Document object : sample.stream().filter(KubeFedTranslator::isKubeFed).toList()) {
            String path =
                    KindRegistry.federation()
                            .byKind(object.apiVersion(), object.kind())
                            .map(kind ->
                                    kind.pathOf(
                                            new ResourceKey(
                                                    kind.type(),
                                                    object.namespace(),
                                                    object.name())))
                            .orElseThrow();
            eventually(
                    () -> assertThat(statusOf(path)).as(path).isEqualTo("True cluster1 cluster2"));
        }
        String deployment = "test-namespace/test-deployment";
        awaitCopies(
                ResourceType.DEPLOYMENTS, deployment, "/status/readyReplicas", "3", "5", "none");
        awaitCopies(
                ResourceType.JOBS,
                "test-namespace/test-job",
                "/spec/parallelism",
                "1",
                "2",
                "none");
        awaitCopies(
                ResourceType.CONFIG_MAPS,
                "test-namespace/test-configmap",
                "/data/foo",
                "",
                "bar",
                "none");
        awaitCopies(
                ResourceType.SECRETS,
                "test-namespace/test-secret",
                "/data/A",
                "YWxhIG1hIGtvdGE=",
                "",
                "none");
        awaitCopies(
                ResourceType.INGRESSES,
                "test-namespace/test-ingress",
                "/spec/rules/0/http/paths/0/backend/service/port/number",
                "80",
                "80",
                "none");
        awaitCopies(
                ResourceType.CLUSTER_ROLE_BINDINGS,
                "/test-clusterrolebinding",
                "/roleRef/name",
                "cluster-admin",
                "cluster-admin",
                "none");

        federation.apply(Namespace.NONE, manifests.read("kubefed-example/scheduling"));
        awaitCopies(
                ResourceType.DEPLOYMENTS, deployment, "/status/readyReplicas", "4", "6", "none");
        awaitCopies(
                ResourceType.DEPLOYMENTS,
                deployment,
                "/spec/template/spec/containers/0/image",
                "nginx",
                "nginx:1.17.0-alpine",
                "none");

        send("DELETE", "/api/v1/namespaces/test-namespace", "");
        awaitCopies(ResourceType.DEPLOYMENTS, deployment, "/kind", "none", "none", "none");
        eventually(() ->
                assertThat(federation.client().find("/api/v1/namespaces/test-namespace"))
                        .isEmpty());
    }

    @Test
    void adoptsWhatKubeFedLeftAndOrphansItOnRequest() {
        for (String name : List.of("cluster1", "cluster2")) {
            ResourceKey key = key(ResourceType.CONFIG_MAPS, "default/left");
            member(name)
                    .store()
                    .write(
                            Write.create(
                                    key,
                                    KubectlApply.read(
                                                    "the test",
                                                    "{apiVersion: v1, kind: ConfigMap, metadata:"
                                                        + " {name: left, namespace: default, uid:"
                                                        + " old, labels: {kubefed.io/managed:"
                                                        + " 'true'}}, data: {by: kubefed}}")
                                            .getFirst()));
        }
        federation.apply(
                Namespace.of("default"),
                """
                {apiVersion: types.kubefed.io/v1beta1, kind: FederatedNamespace, metadata: {name: default}, spec: {placement: {clusterSelector: {}}}}
                ---
                {apiVersion: types.kubefed.io/v1beta1, kind: FederatedConfigMap, metadata: {name: left}, spec: {template: {data: {by: portolan}}, placement: {clusterSelector: {}}}}
                """);

        // Only the MemberCluster of a KubeFedCluster allows the adoption by itself.
        awaitStatus(
                "default/federatedconfigmaps/left",
                "False cluster1=AlreadyExists cluster2 cluster3");
        awaitCopies(
                ResourceType.CONFIG_MAPS,
                "default/left",
                "/data/by",
                "kubefed",
                "portolan",
                "portolan");
        assertThat(copy("cluster2", ResourceType.CONFIG_MAPS, "default/left").orElseThrow().uid())
                .isEqualTo("old");

        send(
                "PATCH",
                TYPES + "default/federatedconfigmaps/left",
                "{'metadata': {'annotations': {'kubefed.io/orphan': 'true'}}}");
        send("DELETE", TYPES + "default/federatedconfigmaps/left", "");
        eventually(() ->
                assertThat(federation.client().find(TYPES + "default/federatedconfigmaps/left"))
                        .isEmpty());
        awaitCopies(
                ResourceType.CONFIG_MAPS,
                "default/left",
                "/metadata/labels/portolan.dev~1federation",
                "",
                "",
                "");
    }

    private static void awaitStatus(String path, String expected) {
        eventually(() ->
                assertThat(statusOf(TYPES + path))
                        .as(get(TYPES + path).at("status").toString())
                        .isEqualTo(expected));
    }

    /** Returns the status of the condition, and each member with its code. */
    private static String statusOf(String path) {
        Document object = get(path);
        assertThat(object.text("status", "observedGeneration"))
                .isEqualTo(object.text("metadata", "generation"));
        return object.node().at("/status/conditions/0/status").asText()
                + object.items("status", "clusters").stream()
                        .map(cluster ->
                                " "
                                        + cluster.path("name").asText()
                                        + (cluster.has("status")
                                                ? "=" + cluster.get("status").asText()
                                                : ""))
                        .collect(Collectors.joining());
    }

    private static void awaitCopies(
            ResourceType type, String name, String pointer, String... expected) {
        eventually(() ->
                assertThat(
                                Stream.of("cluster1", "cluster2", "cluster3")
                                        .map(member ->
                                                copy(member, type, name)
                                                        .map(copy ->
                                                                copy.node().at(pointer).asText())
                                                        .orElse("none")))
                        .as("%s of %s %s", pointer, type, name)
                        .containsExactly(expected));
    }

    private static Optional<Document> copy(String member, ResourceType type, String name) {
        return member(member)
                .store()
                .get(key(type, name), ReadConsistency.LOCAL)
                .map(StoredObject::content);
    }

    private static ResourceKey key(ResourceType type, String name) {
        String[] parts = name.split("/", 2);
        return new ResourceKey(type, Namespace.of(parts[0]), parts[1]);
    }

    private static SimulatedCluster member(String name) {
        return federation.fleet().member(new ClusterName(name));
    }

    private static Document get(String path) {
        return federation.client().find(path).orElseThrow();
    }

    private static void send(String method, String path, String json) {
        String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
        ControlClient.require(
                federation.client().send(method, path, type, json.replace('\'', '"')),
                method + " " + path);
    }

    private static void eventually(ThrowingRunnable assertions) {
        await().atMost(Duration.ofSeconds(60)).untilAsserted(assertions);
    }
}
