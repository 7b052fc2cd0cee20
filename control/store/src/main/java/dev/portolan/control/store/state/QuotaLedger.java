package dev.portolan.control.store.state;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.collection.PersistentSortedMap;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.placement.PlanCommitter.QuotaViolation;
import dev.portolan.model.policy.PlacementQuota;
import dev.portolan.model.policy.QuotaLimit;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The part of the {@link CapacityLedger} that tracks each namespace's reservations and
 * PlacementQuotas. Only the scheduler counts observed pods, so the surge of a rolling update needs
 * no quota. Immutable.
 *
 * @param quotas the quotas by key; malformed ones are ignored
 * @param reserved the totals of each namespace that has Placements
 */
record QuotaLedger(
        PersistentSortedMap<ResourceKey, PlacementQuota> quotas,
        PersistentSortedMap<Namespace, NamespaceTotals> reserved) {
    static final QuotaLedger EMPTY =
            new QuotaLedger(PersistentSortedMap.empty(), PersistentSortedMap.empty());

    /** A namespace's reservations, in total and per cluster. */
    record NamespaceTotals(
            ResourceVector total, PersistentSortedMap<ClusterName, ResourceVector> byCluster) {
        static final NamespaceTotals ZERO =
                new NamespaceTotals(ResourceVector.ZERO, PersistentSortedMap.empty());

        NamespaceTotals with(
                CapacityLedger.PlacementUsage before, CapacityLedger.PlacementUsage after) {
            var totals =
                    CapacityLedger.replaceShares(byCluster, before.reserved(), after.reserved());
            return new NamespaceTotals(
                    total.replaceTerm(before.totalReserved(), after.totalReserved()), totals);
        }
    }

    /** Returns the ledger updated for a changed quota; {@code after} is null for a deletion. */
    QuotaLedger with(ResourceKey quota, @Nullable StoredObject after) {
        return new QuotaLedger(
                Optional.ofNullable(after)
                        .flatMap(stored ->
                                ObjectFields.tryRead(stored.content(), PlacementQuota::read))
                        .map(parsed -> quotas.put(quota, parsed))
                        .orElseGet(() -> quotas.remove(quota)),
                reserved);
    }

    /** Returns the ledger updated for a changed Placement. */
    QuotaLedger with(
            Namespace namespace,
            CapacityLedger.PlacementUsage before,
            CapacityLedger.PlacementUsage after) {
        if (namespace.isNone() || before.reserved().equals(after.reserved())) {
            return this;
        }
        NamespaceTotals totals =
                reserved.get(namespace).orElse(NamespaceTotals.ZERO).with(before, after);
        return new QuotaLedger(
                quotas,
                totals.equals(NamespaceTotals.ZERO)
                        ? reserved.remove(namespace)
                        : reserved.put(namespace, totals));
    }

    boolean hasQuota(Namespace namespace) {
        return !quotasIn(namespace).isEmpty();
    }

    private List<PlacementQuota> quotasIn(Namespace namespace) {
        List<PlacementQuota> matching = new ArrayList<>();
        if (!quotas.isEmpty()) {
            quotas.visitFrom(
                    new ResourceKey(ResourceType.PLACEMENT_QUOTAS, namespace, ""),
                    (key, quota) -> {
                        boolean inNamespace = key.namespace().equals(namespace);
                        if (inNamespace) {
                            matching.add(quota);
                        }
                        return inNamespace;
                    });
        }
        return matching;
    }

    /**
     * Returns the limits that a proposed Placement would exceed. A limit applies only if the pod
     * count in its scope grows, so running replicas can stay or move after a quota is lowered.
     */
    List<QuotaViolation> excesses(
            Namespace namespace,
            CapacityLedger.PlacementUsage current,
            CapacityLedger.PlacementUsage proposed,
            List<MemberCluster> members) {
        NamespaceTotals totals = reserved.get(namespace).orElse(NamespaceTotals.ZERO);
        QuotaLimit.Reserved namespaceUsage =
                new QuotaLimit.Reserved(
                        totals.total(),
                        cluster -> totals.byCluster().get(cluster).orElse(ResourceVector.ZERO));
        QuotaLimit.Reserved placementUsage =
                new QuotaLimit.Reserved(current.totalReserved(), current::reservedOn);
        List<QuotaViolation> excesses = new ArrayList<>();
        for (PlacementQuota quota : quotasIn(namespace)) {
            for (QuotaLimit limit : quota.limits(members, namespaceUsage, placementUsage)) {
                ResourceVector requested =
                        limit.cluster()
                                .map(proposed::reservedOn)
                                .orElseGet(proposed::totalReserved);
                ResourceVector before =
                        limit.cluster().map(current::reservedOn).orElseGet(current::totalReserved);
                if (requested.pods() > before.pods() && !limit.admits(requested)) {
                    excesses.add(new QuotaViolation(limit, requested));
                }
            }
        }
        return excesses;
    }
}
