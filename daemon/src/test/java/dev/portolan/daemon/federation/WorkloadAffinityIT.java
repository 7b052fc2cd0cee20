package dev.portolan.daemon.federation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/** Tests workload affinity and anti-affinity in a running federation, through the real kubectl. */
@Timeout(200)
@Tag("slow")
class WorkloadAffinityIT {
    private static final int NETWORK_OCTET = 47;
    private static final String CLUSTERS_JSON_PATH = "{.spec.clusters[*].cluster}";

    @TempDir private static Path home;
    private static KubectlFederation federation;

    @BeforeAll
    static void start() throws Exception {
        federation = KubectlFederation.start(3, NETWORK_OCTET, home);
    }

    @AfterAll
    static void close() {
        if (federation != null) {
            federation.close();
        }
    }

    @Test
    void shopFollowsItsDatabaseAndBatchJobAvoidsShop() throws Exception {
        federation.apply(
                policy(
                        "shop",
                        "workloadAffinity: {required: [{labelSelector: {matchLabels: {app:"
                                + " db}}}]}"));
        federation.apply(deployment("shop"));
        federation.awaitPlacementField(
                "shop",
                "{.status.reason}",
                "waits for a workload with app=db, but none is running; 3 clusters are excluded by"
                        + " the policy's workloadAffinity");

        federation.apply(policy("db", "clusterAffinity: {clusterNames: [gcp-london]}"));
        federation.apply(deployment("db"));
        federation.awaitPlacementField("shop", CLUSTERS_JSON_PATH, "gcp-london");

        federation.apply(
                policy(
                        "batch",
                        """
                        clusterAffinity: {exclude: [aws-frankfurt]}
                          workloadAntiAffinity:
                            required: [{labelSelector: {matchLabels: {app: shop}}, topologyKey: provider}]\
                        """));
        federation.apply(deployment("batch"));
        federation.awaitPlacementField("batch", CLUSTERS_JSON_PATH, "azure-virginia");
        federation.awaitPlacementField(
                "batch", "{.status.refusals}", "{\"affinity\":1,\"workload-anti-affinity\":1}");

        federation.apply(policy("db", "clusterAffinity: {clusterNames: [aws-frankfurt]}"));
        federation.awaitPlacementField("db", CLUSTERS_JSON_PATH, "aws-frankfurt");
        federation.awaitPlacementField("shop", CLUSTERS_JSON_PATH, "aws-frankfurt");
    }

    @Test
    void rejectsAntiAffinityToOtherNamespacesInNamespacedPolicy() throws Exception {
        IsolatedKubectl.Result result =
                federation
                        .kubectl()
                        .apply(
                                "greedy.yaml",
                                policy(
                                        "greedy",
                                        "workloadAntiAffinity: {required: [{labelSelector: {},"
                                                + " namespaces: [\"*\"]}]}"));

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err())
                .isEqualTo(
                        "The PlacementPolicy \"greedy\" is invalid:"
                            + " spec.workloadAntiAffinity.required[0].namespaces: Invalid value: a"
                            + " PlacementPolicy may require anti-affinity only within its own"
                            + " namespace, default; use a ClusterPlacementPolicy for other"
                            + " namespaces\n");
    }

    private static String policy(String name, String spec) {
        return """
        apiVersion: portolan.dev/v1alpha1
        kind: PlacementPolicy
        metadata: {name: %1$s}
        spec:
          resourceSelectors: [{apiVersion: apps/v1, kind: Deployment, name: %1$s}]
          replicas: {mode: Divide, division: Pack}
          %2$s
        """
                .formatted(name, spec);
    }

    private static String deployment(String name) {
        return """
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: %1$s, labels: {app: %1$s}}
        spec:
          replicas: 2
          selector: {matchLabels: {app: %1$s}}
          template:
            metadata: {labels: {app: %1$s}}
            spec:
              containers:
                - name: server
                  image: registry.example.org/%1$s:1
                  resources: {requests: {cpu: 100m, memory: 64Mi}}
        """
                .formatted(name);
    }
}
