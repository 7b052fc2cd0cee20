package dev.portolan.scheduler.explain;

import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.MessageText;
import dev.portolan.scheduler.divide.ReplicaAllocation;
import dev.portolan.scheduler.fleet.SchedulingContext;

import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The clusters on which assigned replicas have grown beyond the capacity or a quota. They keep
 * their earlier reservation until there is room, because the store would refuse the whole plan
 * otherwise. Their share is not cut, since that would stop the old pods, which still serve.
 * Immutable.
 */
final class HeldRequests {

    private final SchedulingContext context;
    private final SortedMap<Integer, ResourceVector> held = new TreeMap<>();

    HeldRequests(SchedulingContext context, ReplicaAllocation allocation) {
        this.context = context;
        context.request().current().ifPresent(current -> findHeld(current.spec(), allocation));
    }

    private void findHeld(Placement.Spec current, ReplicaAllocation allocation) {
        for (ClusterReplicas share : current.clusters()) {
            int cluster = context.fleet().indexOf(share.cluster());
            if (cluster < 0 || allocation.share(cluster) == 0) {
                continue;
            }
            ResourceVector before = current.requestOf(share);
            ResourceVector wanted = context.demands().on(cluster).request();
            if (context.demands().overQuota().contains(cluster)) {
                held.put(cluster, before);
            } else if (!before.covers(wanted)
                    && current.reservedBy(share)
                                    .max(context.fit().committable(cluster))
                                    .fitCount(wanted)
                            < allocation.share(cluster)) {
                held.put(cluster, before);
            }
        }
    }

    boolean isEmpty() {
        return held.isEmpty();
    }

    /** Returns the amount to reserve for each replica on a cluster. */
    ResourceVector requestOn(int cluster) {
        return held.getOrDefault(cluster, context.demands().on(cluster).request());
    }

    /** Returns a clause for the plan's reason, or an empty string. */
    String describe() {
        return held.isEmpty()
                ? ""
                : "; the larger requests do not fit in "
                        + MessageText.list(
                                held.keySet().stream()
                                        .map(cluster -> context.member(cluster).name())
                                        .toList())
                        + ", where the earlier ones stay reserved"
                        + context.demands().overQuota().stream()
                                .findFirst()
                                .flatMap(cluster -> context.demands().on(cluster).failure())
                                .map(reason -> ": " + reason)
                                .orElse("");
    }
}
