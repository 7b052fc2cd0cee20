package dev.portolan.scheduler.loop.view;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.ReservationTotals;
import dev.portolan.model.policy.PlacementQuota;
import dev.portolan.model.policy.QuotaLimit;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.workload.Workload;
import dev.portolan.scheduler.loop.cache.ClusterCache;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Sums the resources that placements reserve in each namespace that has a PlacementQuota. Updates
 * are incremental, so each decision sees the previous one. Not thread-safe.
 */
public final class QuotaUsageTracker {
    private final Collection<MemberCluster> members;
    private final Map<Namespace, List<PlacementQuota>> quotas = new HashMap<>();
    private final Map<ResourceKey, Placement> placements = new HashMap<>();
    private final Map<Namespace, ReservationTotals> totalsByNamespace = new HashMap<>();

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
    }

    /** Removes a placement, if it is tracked. */
    void remove(ResourceKey key) {
        Placement removed = placements.remove(key);
        if (removed != null) {
            Optional.ofNullable(totalsByNamespace.get(removed.namespace()))
                    .ifPresent(totals -> totals.remove(removed));
        }
    }

    /** Returns the quota limits that apply to a workload, with their current usage. */
    List<QuotaLimit> limitsFor(Workload workload) {
        List<PlacementQuota> applicable =
                quotas.getOrDefault(workload.ref().namespace(), List.of());
        if (applicable.isEmpty() || workload.request().pods() == 0) {
            return List.of();
        }
        ReservationTotals own = new ReservationTotals();
        Optional.ofNullable(placements.get(Placement.key(workload.ref()))).ifPresent(own::add);
        QuotaLimit.Reserved namespaceTotal = reservedIn(workload.ref().namespace());
        return applicable.stream()
                .flatMap(quota -> quota.limits(members, namespaceTotal, own.reserved()).stream())
                .toList();
    }

    /** Returns the status to publish for a quota. */
    public PlacementQuota.Status status(PlacementQuota quota) {
        return quota.status(members, reservedIn(quota.namespace()));
    }

    private QuotaLimit.Reserved reservedIn(Namespace namespace) {
        return totalsByNamespace.getOrDefault(namespace, new ReservationTotals()).reserved();
    }
}
