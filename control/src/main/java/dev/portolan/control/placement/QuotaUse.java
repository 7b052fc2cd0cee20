package dev.portolan.control.placement;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.Reservations;
import dev.portolan.model.policy.PlacementQuota;
import dev.portolan.model.policy.QuotaLimit;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.workload.Workload;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Sums the resources that placements reserve in each namespace that has a PlacementQuota. Updates are incremental, so each decision sees the previous one. Not thread-safe.
 */
final class QuotaUse {
    private final Collection<MemberCluster> members;
    private final Map<Namespace, List<PlacementQuota>> quotas = new HashMap<>();
    private final Map<ResourceKey, Placement> placements = new HashMap<>();
    private final Map<Namespace, Reservations> reserved = new HashMap<>();

    QuotaUse(Mirror mirror) {
        this.members = mirror.members().values();
        mirror.quotas().values().stream()
                .map(PlacementQuota::namespace)
                .distinct()
                .forEach(namespace -> quotas.put(namespace, mirror.quotasOf(namespace)));
        if (!quotas.isEmpty()) {
            mirror.placements().values().forEach(this::put);
        }
    }

    /**
 * Adds or replaces a placement.
 */
    void put(Placement placement) {
        if (!quotas.containsKey(placement.namespace())) {
            return;
        }
        Reservations ofNamespace =
                reserved.computeIfAbsent(placement.namespace(), key -> new Reservations());
        remove(placement.key());
        placements.put(placement.key(), placement);
        ofNamespace.add(placement);
    }

    /**
 * Removes a placement, if it is tracked.
 */
    void remove(ResourceKey key) {
        Placement before = placements.remove(key);
        if (before != null) {
            Optional.ofNullable(reserved.get(before.namespace()))
                    .ifPresent(ofNamespace -> ofNamespace.remove(before));
        }
    }

    /**
 * Returns the quota limits that apply to a workload, with their current usage.
 */
    List<QuotaLimit> limitsFor(Workload workload) {
        List<PlacementQuota> holding = quotas.getOrDefault(workload.ref().namespace(), List.of());
        if (holding.isEmpty() || workload.request().pods() == 0) {
            return List.of();
        }
        Reservations own = new Reservations();
        Optional.ofNullable(placements.get(Placement.key(workload.ref()))).ifPresent(own::add);
        QuotaLimit.Reserved all = reserved(workload.ref().namespace());
        return holding.stream()
                .flatMap(quota -> quota.limits(members, all, own.reserved()).stream())
                .toList();
    }

    /**
 * Returns the status to publish for a quota.
 */
    PlacementQuota.Status status(PlacementQuota quota) {
        return quota.status(members, reserved(quota.namespace()));
    }

    private QuotaLimit.Reserved reserved(Namespace namespace) {
        return reserved.getOrDefault(namespace, new Reservations()).reserved();
    }
}
