package dev.portolan.benchmarks.members;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.NodeShape;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A benchmark of the time from joining a large member cluster until it is Ready with a full
 * inventory of its nodes and pods.
 */
final class MemberJoinBenchmark {
    static final int NODES = 1_000;

    private static final int PODS_PER_NODE = 10;
    private static final int WARM_UPS = 1;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final SingleMemberFixture fixture;

    MemberJoinBenchmark(SingleMemberFixture fixture) {
        this.fixture = fixture;
    }

    LatencySamples measure(int count) throws Exception {
        createPods();
        return LatencySamples.collect(WARM_UPS, count, this::measureJoin);
    }

    private double measureJoin(int number) throws Exception {
        double millis;
        try (WatchStopwatch ready =
                new WatchStopwatch(
                        fixture.controlStore(),
                        ResourceType.MEMBER_CLUSTERS,
                        "the member to become Ready with all nodes and pods",
                        MemberJoinBenchmark::hasFullInventory)) {
            long start = System.nanoTime();
            fixture.join();
            millis = ready.awaitMillisSince(start, TIMEOUT);
        }
        fixture.leave();
        return millis;
    }

    /**
     * Returns true if the member is Ready and its status counts all nodes and pods. A node shape is
     * a group of nodes with equal capacity. The pods count as foreign because Portolan did not
     * place them.
     */
    private static boolean hasFullInventory(StoredObject object) {
        MemberCluster member = MemberCluster.read(object.content());
        return member.isReady()
                && member.status().nodeShapes().stream().mapToInt(NodeShape::count).sum() == NODES
                && member.status().foreign().pods() == NODES * PODS_PER_NODE;
    }

    private void createPods() {
        List<Write> pods = new ArrayList<>();
        for (StoredObject node :
                fixture.memberStore().listLocal(ResourceType.NODES, Namespace.NONE)) {
            for (int i = 0; i < PODS_PER_NODE; i++) {
                String name = node.key().name() + "-" + i;
                pods.add(
                        Write.create(
                                new ResourceKey(ResourceType.PODS, Namespace.of("default"), name),
                                pod(name, node.key().name(), pods.size())));
            }
        }
        fixture.memberStore().write(pods);
    }

    /** Returns a pod of realistic size, without managedFields. */
    private static Document pod(String name, String node, int number) {
        return Document.parse(
                """
                {"apiVersion": "v1", "kind": "Pod",
                 "metadata": {"namespace": "default", "name": "%1$s", "uid": "uid-%1$s",
                   "creationTimestamp": "2026-01-01T00:00:00Z",
                   "labels": {"app": "app-%3$d", "pod-template-hash": "5d4f8c7b9", "tier": "backend"},
                   "annotations": {"prometheus.io/scrape": "true", "prometheus.io/port": "9090"}},
                 "spec": {"nodeName": "%2$s", "serviceAccountName": "default", "restartPolicy": "Always",
                   "containers": [{"name": "main", "image": "registry.example.org/team/app:1.4.2",
                     "env": [{"name": "LOG_LEVEL", "value": "info"}, {"name": "REGION", "value": "eu-central-1"}],
                     "ports": [{"containerPort": 8080, "protocol": "TCP"}],
                     "readinessProbe": {"httpGet": {"path": "/ready", "port": 8080}, "periodSeconds": 5},
                     "resources": {"requests": {"cpu": "100m", "memory": "128Mi"},
                                   "limits": {"memory": "256Mi"}}}],
                   "tolerations": [{"key": "node.kubernetes.io/not-ready", "operator": "Exists",
                     "effect": "NoExecute", "tolerationSeconds": 300}]},
                 "status": {"phase": "Running", "podIP": "10.141.%4$d.%5$d", "hostIP": "10.0.0.1",
                   "startTime": "2026-01-01T00:00:00Z",
                   "conditions": [{"type": "PodScheduled", "status": "True"},
                     {"type": "Initialized", "status": "True"},
                     {"type": "ContainersReady", "status": "True"}, {"type": "Ready", "status": "True"}],
                   "containerStatuses": [{"name": "main", "ready": true, "restartCount": 0,
                     "image": "registry.example.org/team/app:1.4.2",
                     "state": {"running": {"startedAt": "2026-01-01T00:00:00Z"}}}]}}
                """
                        .formatted(name, node, number, number / 256, number % 256));
    }
}
