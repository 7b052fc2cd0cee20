package dev.portolan.control.state;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.PlanCommitter.Excess;
import dev.portolan.model.policy.PlacementQuota;
import dev.portolan.model.policy.QuotaLimit;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/**
 * The part of the {@link Ledger} that tracks each namespace's reservations and PlacementQuotas. Observed pod usage is not counted, so the surge of a rolling update needs no quota. Immutable.
 * @param quotas the quotas by key; malformed ones are ignored
 * @param reserved the totals of each namespace that has Placements
 */
record Quotas(
        SortedTree<ResourceKey, PlacementQuota> quotas, SortedTree<Namespace, Sums> reserved) {
    static final Quotas EMPTY = new Quotas(SortedTree.empty(), SortedTree.empty());

    /**
 * A namespace's reservations, in total and per cluster.
 */
    record Sums(ResourceVector inAll, SortedTree<ClusterName, ResourceVector> on) {
        static final Sums ZERO = new Sums(ResourceVector.ZERO, SortedTree.empty());

        Sums with(Ledger.Claims before, Ledger.Claims now) {
            SortedTree<ClusterName, ResourceVector> sums = on;
            TreeSet<ClusterName> touched = new TreeSet<>(before.reserved().keySet());
            touched.addAll(now.reserved().keySet());
            for (ClusterName cluster : touched) {
                ResourceVector sum =
                        sums.get(cluster)
                                .orElse(ResourceVector.ZERO)
                                .replaceTerm(before.reservedOn(cluster), now.reservedOn(cluster));
                sums =
                        sum.equals(ResourceVector.ZERO)
                                ? sums.remove(cluster)
                                : sums.put(cluster, sum);
            }
            return new Sums(inAll.replaceTerm(before.reservedInAll(), now.reservedInAll()), sums);
        }
    }

    /**
 * Returns the ledger updated for a changed quota; {@code after} is null for a deletion.
 */
    Quotas with(ResourceKey quota, @Nullable StoredObject after) {
        return new Quotas(
                Optional.ofNullable(after)
                        .flatMap(Quotas::read)
                        .map(read -> quotas.put(quota, read))
                        .orElseGet(() -> quotas.remove(quota)),
                reserved);
    }

    /**
 * Returns the ledger updated for a changed Placement.
 */
    Quotas with(Namespace namespace, Ledger.Claims before, Ledger.Claims now) {
        if (namespace.isNone() || before.reserved().equals(now.reserved())) {
            return this;
        }
        Sums sums = reserved.get(namespace).orElse(Sums.ZERO).with(before, now);
        return new Quotas(
                quotas,
                sums.equals(Sums.ZERO)
                        ? reserved.remove(namespace)
                        : reserved.put(namespace, sums));
    }

    boolean hold(Namespace namespace) {
        return !of(namespace).isEmpty();
    }

    private List<PlacementQuota> of(Namespace namespace) {
        List<PlacementQuota> found = new ArrayList<>();
        if (!quotas.isEmpty()) {
            quotas.visitFrom(
                    new ResourceKey(ResourceType.PLACEMENT_QUOTAS, namespace, ""),
                    (key, quota) -> {
                        boolean inside = key.namespace().equals(namespace);
                        if (inside) {
                            found.add(quota);
                        }
                        return inside;
                    });
        }
        return found;
    }

    /**
 * Returns the limits that a proposed Placement would exceed. A limit applies only if the pod count in its scope grows, so running replicas can stay or move after a quota is lowered.
 */
    List<Excess> excesses(
            Namespace namespace,
            Ledger.Claims had,
            Ledger.Claims wanted,
            List<MemberCluster> members) {
        Sums sums = reserved.get(namespace).orElse(Sums.ZERO);
        QuotaLimit.Reserved all =
                new QuotaLimit.Reserved(
                        sums.inAll(),
                        cluster -> sums.on().get(cluster).orElse(ResourceVector.ZERO));
        QuotaLimit.Reserved own = new QuotaLimit.Reserved(had.reservedInAll(), had::reservedOn);
        List<Excess> excesses = new ArrayList<>();
        for (PlacementQuota quota : of(namespace)) {
            for (QuotaLimit limit : quota.limits(members, all, own)) {
                ResourceVector asked =
                        limit.cluster().map(wanted::reservedOn).orElseGet(wanted::reservedInAll);
                ResourceVector before =
                        limit.cluster().map(had::reservedOn).orElseGet(had::reservedInAll);
                if (asked.pods() > before.pods() && !limit.admits(asked)) {
                    excesses.add(new Excess(limit, asked));
                }
            }
        }
        return excesses;
    }

    private static Optional<PlacementQuota> read(StoredObject object) {
        try {
            return Optional.of(PlacementQuota.read(object.content()));
        } catch (DocumentException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
