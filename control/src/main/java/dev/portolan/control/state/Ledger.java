package dev.portolan.control.state;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlanCommitter.Excess;
import dev.portolan.model.placement.PlanCommitter.Shortage;
import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.quantity.Millicores;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongUnaryOperator;

/**
 * The capacity and reservations of each member cluster. Updated incrementally on every change of a MemberCluster or Placement, so that committing a plan examines only the clusters in the plan. Malformed objects are ignored. Immutable.
 * @param offers each cluster's allocatable resources minus foreign usage (pods that Portolan did not place)
 * @param claims the usage of each Placement
 * @param totals the sum charged to all Placements on each cluster
 * @param quotas the reservations and quotas of each namespace
 */
record Ledger(
        SortedTree<ClusterName, ResourceVector> offers,
        SortedTree<ResourceKey, Claims> claims,
        SortedTree<ClusterName, ResourceVector> totals,
        Quotas quotas) {
    static final Ledger EMPTY =
            new Ledger(SortedTree.empty(), SortedTree.empty(), SortedTree.empty(), Quotas.EMPTY);

    /** Amounts beyond this (a pebibyte) are cut, so that 8,191 of them fit a long. */
    private static final long LARGEST = 1L << 50;

    /**
 * The resources that one Placement occupies on each cluster.
 * @param reserved the per-replica request times the assigned replicas
 * @param claimed the larger of the reservation and the observed usage
 */
    record Claims(
            Map<ClusterName, ResourceVector> reserved, Map<ClusterName, ResourceVector> claimed) {
        static final Claims NONE = new Claims(Map.of(), Map.of());

        /**
 * Computes the usage of a Placement.
 * @throws ArithmeticException if the request times the replicas overflows
 */
        static Claims of(Placement placement) {
            Map<ClusterName, ResourceVector> reserved = new TreeMap<>();
            placement
                    .spec()
                    .clusters()
                    .forEach(share ->
                            reserved.put(
                                    share.cluster(),
                                    limited(placement.spec().request().times(share.replicas()))));
            Map<ClusterName, ResourceVector> claimed = new TreeMap<>(reserved);
            placement
                    .status()
                    .clusters()
                    .forEach(seen ->
                            claimed.merge(
                                    seen.cluster(), limited(seen.observed()), ResourceVector::max));
            return new Claims(reserved, claimed);
        }

        ResourceVector reservedOn(ClusterName cluster) {
            return reserved.getOrDefault(cluster, ResourceVector.ZERO);
        }

        /**
 * Returns the sum of the reservations on all clusters.
 */
        ResourceVector reservedInAll() {
            ResourceVector sum = ResourceVector.ZERO;
            for (ResourceVector share : reserved.values()) {
                sum = limited(sum.plus(share));
            }
            return sum;
        }

        ResourceVector claimedOn(ClusterName cluster) {
            return claimed.getOrDefault(cluster, ResourceVector.ZERO);
        }
    }

    /**
 * Returns the ledger updated for a changed object; {@code after} is null for a deletion.
 */
    Ledger with(ResourceKey key, @Nullable StoredObject after) {
        if (key.type().equals(ResourceType.MEMBER_CLUSTERS)) {
            return withOffer(key, after);
        }
        if (key.type().equals(ResourceType.PLACEMENTS)) {
            return withClaims(key, after);
        }
        return key.type().equals(ResourceType.PLACEMENT_QUOTAS)
                ? new Ledger(offers, claims, totals, quotas.with(key, after))
                : this;
    }

    boolean knows(ClusterName cluster) {
        return offers.get(cluster).isPresent();
    }

    /**
 * Returns the resources for which the proposal exceeds both its current reservation and the free capacity. An empty list means that it fits.
 */
    List<Shortage> shortages(ResourceKey placement, Claims wanted) {
        Claims current = claims.get(placement).orElse(Claims.NONE);
        List<Shortage> shortages = new ArrayList<>();
        wanted.reserved()
                .forEach((cluster, asked) -> {
                    ResourceVector had = current.reservedOn(cluster);
                    ResourceVector free = freeFor(placement, cluster);
                    for (String resource : resourcesOf(asked)) {
                        if (asked.amount(resource) > had.amount(resource)
                                && asked.amount(resource) > free.amount(resource)) {
                            shortages.add(new Shortage(cluster, resource, asked, free));
                        }
                    }
                });
        return shortages;
    }

    /**
 * Returns the namespace quotas that the proposal would exceed.
 * @param members the member clusters in the proposal
 */
    List<Excess> excesses(ResourceKey placement, Claims wanted, List<MemberCluster> members) {
        return quotas.excesses(
                placement.namespace(), claims.get(placement).orElse(Claims.NONE), wanted, members);
    }

    /**
 * Returns a cluster's capacity minus the usage charged to all other Placements.
 */
    ResourceVector freeFor(ResourceKey placement, ClusterName cluster) {
        ResourceVector own = claims.get(placement).orElse(Claims.NONE).claimedOn(cluster);
        ResourceVector total = totals.get(cluster).orElse(ResourceVector.ZERO);
        return offers.get(cluster).orElse(ResourceVector.ZERO).replaceTerm(total, own);
    }

    private Ledger withOffer(ResourceKey key, @Nullable StoredObject after) {
        Optional<MemberCluster> member = after == null ? Optional.empty() : readMember(after);
        if (member.isPresent()) {
            ResourceVector offer =
                    limited(member.get().status().allocatable())
                            .minus(limited(member.get().status().foreign()));
            return new Ledger(offers.put(member.get().name(), offer), claims, totals, quotas);
        }
        return clusterName(key.name())
                .map(name -> new Ledger(offers.remove(name), claims, totals, quotas))
                .orElse(this);
    }

    private Ledger withClaims(ResourceKey key, @Nullable StoredObject after) {
        Claims before = claims.get(key).orElse(Claims.NONE);
        Claims now = after == null ? Claims.NONE : readClaims(after);
        SortedTree<ClusterName, ResourceVector> sums = totals;
        TreeSet<ClusterName> touched = new TreeSet<>(before.claimed().keySet());
        touched.addAll(now.claimed().keySet());
        for (ClusterName cluster : touched) {
            ResourceVector total =
                    sums.get(cluster)
                            .orElse(ResourceVector.ZERO)
                            .replaceTerm(before.claimedOn(cluster), now.claimedOn(cluster));
            sums =
                    total.equals(ResourceVector.ZERO)
                            ? sums.remove(cluster)
                            : sums.put(cluster, total);
        }
        return new Ledger(
                offers,
                now.claimed().isEmpty() ? claims.remove(key) : claims.put(key, now),
                sums,
                quotas.with(key.namespace(), before, now));
    }

    private static Optional<MemberCluster> readMember(StoredObject object) {
        try {
            MemberCluster member = MemberCluster.read(object.content());
            return member.name().value().equals(object.key().name())
                    ? Optional.of(member)
                    : Optional.empty();
        } catch (DocumentException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static Claims readClaims(StoredObject object) {
        try {
            return Claims.of(Placement.read(object.content()));
        } catch (DocumentException | IllegalArgumentException | ArithmeticException e) {
            return Claims.NONE;
        }
    }

    private static Optional<ClusterName> clusterName(String name) {
        try {
            return Optional.of(new ClusterName(name));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static List<String> resourcesOf(ResourceVector asked) {
        List<String> resources =
                new ArrayList<>(List.of("cpu", "memory", "ephemeral-storage", "pods"));
        resources.addAll(new TreeSet<>(asked.extended().keySet()));
        return resources;
    }

    /**
 * Clamps every amount to plus or minus {@link #LARGEST}.
 */
    static ResourceVector limited(ResourceVector amounts) {
        LongUnaryOperator limit = amount -> Math.clamp(amount, -LARGEST, LARGEST);
        Map<String, Long> extended = new TreeMap<>();
        amounts.extended().forEach((name, amount) -> extended.put(name, limit.applyAsLong(amount)));
        return new ResourceVector(
                new Millicores(limit.applyAsLong(amounts.cpu().value())),
                new Bytes(limit.applyAsLong(amounts.memory().value())),
                new Bytes(limit.applyAsLong(amounts.ephemeralStorage().value())),
                limit.applyAsLong(amounts.pods()),
                extended);
    }
}
