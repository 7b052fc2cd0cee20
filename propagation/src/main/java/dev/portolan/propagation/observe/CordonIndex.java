package dev.portolan.propagation.observe;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import com.google.common.collect.SetMultimap;

import dev.portolan.members.informer.MemberSnapshot;
import dev.portolan.members.informer.PodRecord;
import dev.portolan.model.collection.PersistentSet;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.Set;

/** The top-level owners that have pods on a member's cordoned nodes. Not thread-safe. */
final class CordonIndex {
    /** The taints with which node autoscalers begin a drain. */
    private static final Set<String> DRAIN_TAINTS =
            Set.of("ToBeDeletedByClusterAutoscaler", "karpenter.sh/disrupted");

    private final SetMultimap<String, ResourceKey> byNode = HashMultimap.create();
    private final Multiset<ResourceKey> nodeCounts = HashMultiset.create();
    private PersistentSet<ResourceKey> owners = PersistentSet.empty();

    /** Follows a change of a node or of its pods. */
    void update(String node, MemberSnapshot snapshot, PodIndex pods) {
        for (ResourceKey owner : byNode.removeAll(node)) {
            nodeCounts.remove(owner);
            owners = owners.updated(owner, nodeCounts.contains(owner));
        }
        if (snapshot.find(ResourceKey.of(ResourceType.NODES, node))
                .filter(CordonIndex::isCordoned)
                .isPresent()) {
            for (PodRecord pod : pods.on(node)) {
                ResourceKey owner = pods.rootOwnerOf(pod);
                if (!pod.isTerminating() && byNode.put(node, owner)) {
                    nodeCounts.add(owner);
                    owners = owners.updated(owner, true);
                }
            }
        }
    }

    Set<ResourceKey> owners() {
        return owners;
    }

    private static boolean isCordoned(Document node) {
        return node.at("spec", "unschedulable").asBoolean()
                || node.items("spec", "taints").stream()
                        .anyMatch(taint -> DRAIN_TAINTS.contains(taint.path("key").asText()));
    }
}
