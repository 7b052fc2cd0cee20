package dev.portolan.daemon.federation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Tests preemption, gang scheduling, cost and CEL affinity through the real kubectl. Pods request
 * six cores, so only a few fit in the member clusters.
 */
@Timeout(200)
@Tag("slow")
class PriorityIT {
    private static final int NETWORK_OCTET = 51;
    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(30);

    @TempDir private static Path home;
    private static KubectlFederation federation;

    @BeforeAll
    static void start() throws Exception {
        federation = KubectlFederation.start(2, NETWORK_OCTET, home);
        federation.apply(
                """
                apiVersion: scheduling.k8s.io/v1
                kind: PriorityClass
                metadata: {name: urgent}
                value: 1000
                ---
                apiVersion: portolan.dev/v1alpha1
                kind: PlacementPolicy
                metadata: {name: all}
                spec:
                  resourceSelectors: [{apiVersion: apps/v1, kind: Deployment}]
                  replicas: {mode: Divide, division: Capacity}
                """);
    }

    @AfterAll
    static void close() {
        if (federation != null) {
            federation.close();
        }
    }

    @Test
    void urgentWorkloadPreemptsBatchAndGangWaitsUntilItFits() throws Exception {
        federation.apply(deployment("batch", 9, "", ""));
        federation.awaitPlacementField("batch", "{.spec.replicas}", "9");
        int unplaced =
                Integer.parseInt(
                        federation.run(
                                "get",
                                "placement",
                                "batch-deployment",
                                "-o",
                                "jsonpath={.status.unplaced}"));
        assertThat(unplaced).isBetween(1, 7);

        federation.apply(deployment("urgent", 1, "", "priorityClassName: urgent"));
        federation.awaitPlacementField("urgent", "{.spec.clusters[*].replicas}", "1");
        federation.awaitPlacementField(
                "batch", "{.status.unplaced}", Integer.toString(unplaced + 1));
        federation.awaitPlacementField("batch", "{.status.preempted}", "1");
        assertThat(federation.run("get", "events"))
                .contains("Preempted", "by deployment/urgent, which has");

        String gangAnnotations = "portolan.dev/set: spark, portolan.dev/set-size: \"2\"";
        federation.apply(deployment("driver", 1, gangAnnotations, ""));
        federation.apply(deployment("workers", 1, gangAnnotations, ""));
        federation.run("delete", "deployment", "urgent");
        federation.awaitPlacementField("batch", "{.status.unplaced}", Integer.toString(unplaced));
        federation.awaitPlacementField("driver", "{.spec.clusters}", "");

        federation.run("delete", "deployment", "batch");
        federation.awaitPlacementField("driver", "{.spec.clusters[*].replicas}", "1");
        federation.awaitPlacementField("workers", "{.spec.clusters[*].replicas}", "1");
        federation.run("delete", "deployment", "driver", "workers");
    }

    @Test
    void concurrentWorkloadsNeverOvercommitCapacity() throws Exception {
        federation.apply(deployment("one", 9, "", ""));
        federation.awaitPlacementField("one", "{.spec.replicas}", "9");
        int capacity = placedReplicas();
        assertThat(capacity).isBetween(2, 8);
        federation.run("delete", "deployment", "one");

        List<String> names = IntStream.range(0, 9).mapToObj(i -> "many-" + i).toList();
        federation.apply(
                names.stream()
                        .map(name -> deployment(name, 1, "", ""))
                        .collect(Collectors.joining("---\n")));
        for (String name : names) {
            federation.awaitPlacementField(name, "{.spec.replicas}", "1");
            assertThat(placedReplicas()).isLessThanOrEqualTo(capacity);
        }
        await().atMost(AWAIT_TIMEOUT).until(() -> placedReplicas() == capacity);
        federation.run("delete", "deployment", "--all");
    }

    private static int placedReplicas() throws Exception {
        String replicas =
                federation.run(
                        "get",
                        "placements",
                        "-o",
                        "jsonpath={.items[*].spec.clusters[*].replicas}");
        return Stream.of(replicas.split(" ", -1))
                .filter(number -> !number.isEmpty())
                .mapToInt(Integer::parseInt)
                .sum();
    }

    @Test
    void placesByCostAndByCelExpression() throws Exception {
        String[] members =
                federation
                        .run("get", "memberclusters", "-o", "jsonpath={.items[*].metadata.name}")
                        .split(" ", -1);
        federation.run(
                "patch",
                "membercluster",
                members[0],
                "--type=merge",
                "-p",
                "{\"spec\":{\"costPerCoreHour\":0.08}}");
        federation.run(
                "patch",
                "membercluster",
                members[1],
                "--type=merge",
                "-p",
                "{\"spec\":{\"costPerCoreHour\":0.02}}");
        federation.apply(policy("thrifty", "scoreWeights: {cost: 10}"));
        federation.apply(deployment("thrifty", 1, "", "").replace("cpu: \"6\"", "cpu: 100m"));
        federation.awaitPlacementField("thrifty", "{.spec.clusters[*].cluster}", members[1]);

        federation.apply(
                policy(
                        "thrifty",
                        "clusterAffinity: {celExpressions: [\"cluster.name == '%s'\"]}"
                                .formatted(members[0])));
        federation.awaitPlacementField("thrifty", "{.spec.clusters[*].cluster}", members[0]);

        IsolatedKubectl.Result refused =
                federation
                        .kubectl()
                        .apply(
                                "bad.yaml",
                                policy("bad", "clusterAffinity: {celExpressions: [\"name ==\"]}"));
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.err()).contains("spec.clusterAffinity", "is not a valid CEL expression");
        federation.run("delete", "deployment", "thrifty");
    }

    private static String policy(String name, String spec) {
        return """
        apiVersion: portolan.dev/v1alpha1
        kind: PlacementPolicy
        metadata: {name: %1$s}
        spec:
          priority: 1
          resourceSelectors: [{apiVersion: apps/v1, kind: Deployment, name: %1$s}]
          replicas: {mode: Divide, division: Pack}
          %2$s
        """
                .formatted(name, spec);
    }

    private static String deployment(
            String name, int replicas, String annotations, String extraPodSpec) {
        return """
        apiVersion: apps/v1
        kind: Deployment
        metadata: {name: %1$s, annotations: {%3$s}}
        spec:
          replicas: %2$d
          selector: {matchLabels: {app: %1$s}}
          template:
            metadata: {labels: {app: %1$s}}
            spec:
              %4$s
              containers:
                - name: server
                  image: registry.example.org/%1$s:1
                  resources: {requests: {cpu: "6", memory: 64Mi}}
        """
                .formatted(name, replicas, annotations, extraPodSpec);
    }
}
