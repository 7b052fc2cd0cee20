package dev.portolan.benchmarks.members;

import dev.portolan.members.informer.MemberSnapshot;
import dev.portolan.members.informer.PodRecord;
import dev.portolan.members.summary.SummaryCollector;
import dev.portolan.members.summary.SummaryWriter;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.simulator.SimulatedCluster;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/**
 * The summary that the real collector makes of a large member, which a simulated one then publishes
 * again and again. All pods belong to the Deployments of one namespace, and have their ReplicaSets.
 */
final class ReplayedSummary {
    private final SimulatedCluster member;
    private final SummaryWriter writer = new SummaryWriter("replay");
    private final Map<ResourceKey, Document> published = new HashMap<>();

    ReplayedSummary(
            SimulatedCluster member, Namespace namespace, int nodes, int pods, int workloads) {
        this.member = member;
        Map<ResourceKey, Document> nodeObjects = new HashMap<>();
        for (int node = 0; node < nodes; node++) {
            Document object = MemberPopulation.sample("Node", Map.of("@NODE@", "" + node));
            nodeObjects.put(
                    ResourceKey.of(ResourceType.NODES, object.name()),
                    SummaryCollector.reduceNode(object));
        }
        Map<ResourceKey, PodRecord> records = new HashMap<>();
        var random = new Random(1);
        for (int workload = 0; workload < workloads; workload++) {
            PodRecord first = addReplicaSet(namespace, workload);
            for (int pod = workload; pod < pods; pod += workloads) {
                var key = new ResourceKey(ResourceType.PODS, namespace, "pod-" + pod);
                Instant time = first.createdAt().plusSeconds(random.nextInt(1_000_000));
                records.put(
                        key,
                        new PodRecord(
                                key,
                                key.name(),
                                "node-" + random.nextInt(nodes),
                                first.spec(),
                                first.requests(),
                                first.state(),
                                time,
                                time,
                                /* hasStableName= */ false,
                                first.identity(),
                                first.orphanLabels()));
            }
        }
        var objects = new MemberSnapshot(Map.of(ResourceType.NODES, nodeObjects), true);
        var _ = writer.update(new SummaryCollector().next(objects, records, Set.of()));
    }

    /** Returns the record of one of its pods. */
    private PodRecord addReplicaSet(Namespace namespace, int workload) {
        var words =
                Map.of(
                        "@NAMESPACE@", namespace.name(),
                        "@OWNER@", "web-" + workload + "-5d8c7b9f6d",
                        "@OWNER_UID@", "replica-set-" + workload,
                        "@CPU@", (50 + 10 * (workload % 37)) + "m");
        SingleMemberFixture.upsert(
                member.store(),
                ResourceType.REPLICA_SETS,
                MemberPopulation.sample("ReplicaSet", words)
                        .edit(root ->
                                root.withArray("/metadata/ownerReferences")
                                        .addObject()
                                        .put("apiVersion", "apps/v1")
                                        .put("kind", "Deployment")
                                        .put("name", "web-" + workload)
                                        .put("controller", true)));
        var key = new ResourceKey(ResourceType.PODS, namespace, "first");
        return PodRecord.of(key, MemberPopulation.sample("Pod", words), false).orElseThrow();
    }

    void publish() {
        for (Document configMap : writer.writes(published)) {
            published.put(
                    new ResourceKey(ResourceType.CONFIG_MAPS, Namespace.SYSTEM, configMap.name()),
                    configMap);
            SingleMemberFixture.upsert(member.store(), ResourceType.CONFIG_MAPS, configMap);
        }
    }
}
