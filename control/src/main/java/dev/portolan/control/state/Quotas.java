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
 * What the placements of each namespace have reserved, and the quotas that hold there: a part of
 * the {@link Ledger}, kept up in the same way. What pods are seen using does not count, so that the
 * surge of an update needs no quota. Immutable.
 *
 * @param quotas by their keys; those that cannot be read count for nothing
 * @param reserved of each namespace with placements
 */
record Quotas(
        SortedTree<ResourceKey, PlacementQuota> quotas, SortedTree<Namespace, Sums> reserved) {
    static final Quotas EMPTY = new Quotas(SortedTree.empty(), SortedTree.empty());

    /** What a namespace has reserved on all clusters together, and on each. */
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

    /** After a quota has changed; {@code after} is null where it was removed. */
    Quotas with(ResourceKey quota, @Nullable StoredObject after) {
        return new Quotas(
                Optional.ofNullable(after)
                        .flatMap(Quotas::read)
                        .map(read -> quotas.put(quota, read))
                        .orElseGet(() -> quotas.remove(quota)),
                reserved);
    }

    /** After a placement has changed. */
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

    /** Whether a namespace has any quota. */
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
     * The limits that do not admit what a placement adds. Where it has no more pods than before it
     * is not held to them: neither a lower quota nor a move takes away what runs.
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
