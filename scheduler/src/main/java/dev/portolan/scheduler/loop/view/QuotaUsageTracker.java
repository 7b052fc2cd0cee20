package dev.portolan.scheduler.loop.view;

import com.google.common.collect.HashBasedTable;
import com.google.common.collect.Table;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.ReservationTotals;
import dev.portolan.model.policy.PlacementQuota;
import dev.portolan.model.policy.QuotaLimit;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.workload.PodRequest;
import dev.portolan.model.workload.Workload;
import dev.portolan.scheduler.loop.cache.ClusterCache;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Sums the resources that placements reserve in each namespace that has a PlacementQuota, and what
 * their pods request beyond that. Updates are incremental, so each decision sees the previous one.
 * Not thread-safe.
 */
public final class QuotaUsageTracker {
    private final Collection<MemberCluster> members;
    private final Map<Namespace, List<PlacementQuota>> quotas = new HashMap<>();
    private final Map<ResourceKey, Placement> placements = new HashMap<>();
    private final Map<Namespace, ReservationTotals> totalsByNamespace = new HashMap<>();

    private final Table<Namespace, ClusterName, ResourceVector> unreserved =
            HashBasedTable.create();

    public QuotaUsageTracker(ClusterCache cache) {
        this.members = cache.members().values();
        cache.quotas().values().stream()
                .map(PlacementQuota::namespace)
                .distinct()
                .forEach(namespace -> quotas.put(namespace, cache.quotasOf(namespace)));
        if (!quotas.isEmpty()) {
            cache.placements().values().forEach(this::put);
        }
    }

    /**
     * Replaces a namespace's quotas. Remove its placements first, and add them again afterwards.
     */
    void setQuotas(Namespace namespace, List<PlacementQuota> current) {
        totalsByNamespace.remove(namespace);
        if (current.isEmpty()) {
            quotas.remove(namespace);
        } else {
            quotas.put(namespace, current);
        }
    }

    /** Adds or replaces a placement. */
    void put(Placement placement) {
        if (!quotas.containsKey(placement.namespace())) {
            return;
        }
        ReservationTotals totals =
                totalsByNamespace.computeIfAbsent(
                        placement.namespace(), key -> new ReservationTotals());
        remove(placement.key());
        placements.put(placement.key(), placement);
        totals.add(placement);
        addUnreserved(placement, 1);
    }

    /** Removes a placement, if it is tracked. */
    void remove(ResourceKey key) {
        Placement removed = placements.remove(key);
        if (removed != null) {
            addUnreserved(removed, -1);
            Optional.ofNullable(totalsByNamespace.get(removed.namespace()))
                    .ifPresent(totals -> totals.remove(removed));
        }
    }

    private void addUnreserved(Placement placement, int sign) {
        Map<ClusterName, ResourceVector> sums = unreserved.row(placement.namespace());
        placement
                .unreservedUsage()
                .forEach((cluster, amount) -> {
                    sums.merge(
                            cluster,
                            amount.atMost(PodRequest.MAX_AMOUNT).times(sign),
                            ResourceVector::plus);
                    sums.remove(cluster, ResourceVector.ZERO);
                });
    }

    /** Returns the quota limits that apply to a workload, with their current usage. */
    List<QuotaLimit> limitsFor(Workload workload) {
        List<PlacementQuota> applicable =
                quotas.getOrDefault(workload.ref().namespace(), List.of());
        if (applicable.isEmpty() || workload.request().pods() == 0) {
            return List.of();
        }
        ReservationTotals own = new ReservationTotals();
        Optional<Placement> current =
                Optional.ofNullable(placements.get(Placement.key(workload.ref())));
        current.ifPresent(own::add);
        QuotaLimit.Reserved namespaceTotal =
                usageIn(
                        workload.ref().namespace(),
                        current.map(Placement::unreservedUsage).orElse(Map.of()));
        return applicable.stream()
                .flatMap(quota -> quota.limits(members, namespaceTotal, own.reserved()).stream())
                .toList();
    }

    /** Returns the status to publish for a quota. */
    public PlacementQuota.Status status(PlacementQuota quota) {
        return quota.status(members, usageIn(quota.namespace(), Map.of()));
    }

    /**
     * Adds the unreserved pods to the reservations. Those of a member that is not ready do not
     * count, or a failover would double the usage.
     *
     * @param exempt the deciding workload's own, so that its surge does not hold it back
     */
    private QuotaLimit.Reserved usageIn(
            Namespace namespace, Map<ClusterName, ResourceVector> exempt) {
        ReservationTotals reserved =
                totalsByNamespace.getOrDefault(namespace, new ReservationTotals());
        Map<ClusterName, ResourceVector> excess = new HashMap<>();
        for (MemberCluster member : members) {
            ResourceVector amount = unreserved.get(namespace, member.name());
            if (amount != null && member.isReady()) {
                excess.put(
                        member.name(),
                        amount.minus(exempt.getOrDefault(member.name(), ResourceVector.ZERO)));
            }
        }
        return new QuotaLimit.Reserved(
                excess.values().stream().reduce(reserved.total(), ResourceVector::plus),
                cluster ->
                        reserved.onCluster(cluster)
                                .plus(excess.getOrDefault(cluster, ResourceVector.ZERO)));
    }
}
