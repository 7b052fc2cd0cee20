package dev.portolan.propagation.observe;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.FederationUid;
import dev.portolan.members.informer.FleetCacheUsage;
import dev.portolan.members.informer.InformerCacheBudget;
import dev.portolan.members.informer.PodRecord;
import dev.portolan.members.summary.SummaryCollector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.IntStream;

class CachedFieldsTest {
    private static final FederationUid FEDERATION = new FederationUid("ours");

    /**
     * A large controller-owned object, which has inherited the federation label from its template.
     */
    private static final Document LARGE_OBJECT =
            Document.parse(
                    """
                    {"metadata": {"namespace": "shop", "name": "web-5d8c7b9f6d-x2x7q", "uid": "9e3c2ca0-962a-4e1b-98a7-78910e7c5a28",
                       "creationTimestamp": "2026-01-01T00:00:00Z", "labels": {"portolan.dev/federation": "ours"}, "annotations": {"a": "%1$s"},
                       "ownerReferences": [{"apiVersion": "apps/v1", "kind": "ReplicaSet", "name": "web-5d8c7b9f6d", "controller": true}]},
                     "spec": {"nodeName": "n1", "containers": [{"args": ["%1$s"], "resources": {"requests": {"cpu": "1", "memory": "1Gi"}}}]},
                     "status": {"phase": "Running", "conditions": [
                       {"type": "Ready", "status": "True", "lastTransitionTime": "2026-01-01T00:00:00Z", "message": "%1$s"}]}}
                    """
                            .formatted("x".repeat(100_000)));

    @Test
    void thirtyThousandPodsOfAnySizeFitANamespaceAtTheDefaultHeap() {
        var budget = new InformerCacheBudget(240 << 20, new FleetCacheUsage());
        PodRecord cached = TestCaches.record(LARGE_OBJECT);

        assertThat(
                        IntStream.range(0, 30_000)
                                .mapToObj(i ->
                                        budget.tryReplacePod(
                                                key(ResourceType.PODS, "shop", i), null, cached))
                                .distinct())
                .containsExactly(InformerCacheBudget.Admission.ACCEPTED);
    }

    @Test
    void replicasShareTheirEqualPartsAndKeepNoJson() {
        PodRecord first = TestCaches.record(LARGE_OBJECT);
        PodRecord second =
                TestCaches.record(
                        LARGE_OBJECT.edit(
                                root -> root.withObject("/metadata").put("name", "other")));

        assertThat(second.spec()).isSameAs(first.spec());
        assertThat(second.orphanLabels()).isEmpty();
    }

    @Test
    void theHeartbeatOfANodeChangesNothing() {
        Document later =
                LARGE_OBJECT.edit(root ->
                        root.withObject("/status/conditions/0")
                                .put("lastHeartbeatTime", "2026-01-01T00:05:00Z"));

        assertThat(SummaryCollector.reduceNode(later))
                .isEqualTo(SummaryCollector.reduceNode(LARGE_OBJECT));
    }

    @Test
    void cachesOnlyPropagatedObjectsInFull() {
        Document copy =
                LARGE_OBJECT.edit(root -> root.withObject("/metadata").remove("ownerReferences"));

        for (ResourceType type :
                List.of(ResourceType.REPLICA_SETS, ResourceType.JOBS, ResourceType.VOLUME_CLAIMS)) {
            assertThat(CachedFields.reduce(type, LARGE_OBJECT, FEDERATION).orElseThrow().weight())
                    .isLessThan(1_000);
            assertThat(CachedFields.reduce(type, copy, FEDERATION)).contains(copy);
        }
    }

    private static ResourceKey key(ResourceType type, String namespace, int name) {
        return new ResourceKey(type, Namespace.of(namespace), Integer.toString(name));
    }
}
