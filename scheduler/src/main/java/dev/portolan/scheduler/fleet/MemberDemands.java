package dev.portolan.scheduler.fleet;

import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.policy.QuotaLimit;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.workload.MemberDemand;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * A workload's {@link MemberDemand} on each cluster, by fleet index. A cluster whose overrides
 * fail, or would enlarge its running pods beyond a quota, demands what is assigned to it now.
 * Immutable.
 */
public final class MemberDemands {
    private final MemberDemand common;
    private final Map<Integer, MemberDemand> overridden = new HashMap<>();
    private final SortedSet<Integer> overQuota = new TreeSet<>();
    private final boolean countsDiffer;
    private final boolean requestsDiffer;

    MemberDemands(FleetIndex fleet, PlacementRequest request) {
        common = MemberDemand.of(request.workload());
        request.workload()
                .overridden()
                .forEach((cluster, demand) -> overridden.put(fleet.indexOf(cluster), demand));
        overridden.remove(-1);
        if (!overridden.isEmpty()) {
            request.current()
                    .ifPresent(current ->
                            current.spec()
                                    .clusters()
                                    .forEach(share ->
                                            keepIfFailed(
                                                    fleet.indexOf(share.cluster()),
                                                    share,
                                                    current.spec().request())));
        }
        request.current()
                .map(Placement::spec)
                .ifPresent(current ->
                        request.quotas().forEach(limit -> keepWithin(limit, fleet, current)));
        countsDiffer =
                request.policy().spec().replicas().mode() == ReplicaRule.Mode.Duplicate
                        && overridden.values().stream()
                                .anyMatch(demand -> demand.replicas() != common.replicas());
        requestsDiffer =
                overridden.values().stream()
                        .anyMatch(demand -> !demand.request().equals(common.request()));
    }

    private void keepIfFailed(int cluster, ClusterReplicas share, ResourceVector reserved) {
        on(cluster)
                .failure()
                .ifPresent(failure ->
                        overridden.put(
                                cluster,
                                MemberDemand.failed(
                                        share.replicas(),
                                        share.request().orElse(reserved),
                                        failure)));
    }

    /**
     * Admission cannot refuse all growth: overrides start or cease to apply without a write, and
     * simultaneous edits each fit alone.
     */
    private void keepWithin(QuotaLimit limit, FleetIndex fleet, Placement.Spec current) {
        String resource = limit.hard().resource();
        List<ClusterReplicas> shares =
                current.clusters().stream()
                        .filter(share ->
                                share.replicas() > 0 && fleet.indexOf(share.cluster()) >= 0)
                        .filter(share -> limit.cluster().map(share.cluster()::equals).orElse(true))
                        .toList();
        ResourceVector asked =
                shares.stream()
                        .map(share ->
                                on(fleet.indexOf(share.cluster()))
                                        .request()
                                        .times(share.replicas()))
                        .reduce(ResourceVector.ZERO, ResourceVector::plus);
        if (limit.admits(asked)
                || asked.amount(resource)
                        <= shares.stream()
                                .mapToLong(share -> current.reservedBy(share).amount(resource))
                                .sum()) {
            return;
        }
        for (ClusterReplicas share : shares) {
            int cluster = fleet.indexOf(share.cluster());
            MemberDemand demand = on(cluster);
            if (demand.request().amount(resource) > current.requestOf(share).amount(resource)) {
                overQuota.add(cluster);
                overridden.put(
                        cluster,
                        MemberDemand.failed(
                                Math.min(share.replicas(), demand.replicas()),
                                current.requestOf(share),
                                limit.rejectionMessage(asked)));
            }
        }
    }

    /** Returns the clusters whose running pods keep their size because of a quota, ascending. */
    public SortedSet<Integer> overQuota() {
        return Collections.unmodifiableSortedSet(overQuota);
    }

    /**
     * Returns a cluster's demand. Use {@link #replicas} for the count, which depends on the mode.
     */
    public MemberDemand on(int cluster) {
        return overridden.isEmpty() ? common : overridden.getOrDefault(cluster, common);
    }

    /**
     * Returns the size of a full copy on the cluster in Duplicate mode, and otherwise the total.
     */
    public int replicas(int cluster) {
        return (countsDiffer ? on(cluster) : common).replicas();
    }

    /** Returns true if the workload asks for a replica on any cluster. */
    public boolean hasReplicas() {
        return common.replicas() > 0
                || (countsDiffer
                        && overridden.values().stream().anyMatch(demand -> demand.replicas() > 0));
    }

    /** Returns the clusters whose demand may differ from the template's. */
    public Set<Integer> overridden() {
        return Collections.unmodifiableSet(overridden.keySet());
    }

    /** Returns true if {@link #replicas} differs from the template's count for some cluster. */
    public boolean countsDiffer() {
        return countsDiffer;
    }

    /** Returns true if a pod's request differs from the template's on some cluster. */
    public boolean requestsDiffer() {
        return requestsDiffer;
    }
}
