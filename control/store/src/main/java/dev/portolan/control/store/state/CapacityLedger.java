package dev.portolan.control.store.state;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberNodes;
import dev.portolan.model.collection.PersistentSortedMap;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlanCommitter.CapacityShortage;
import dev.portolan.model.placement.PlanCommitter.QuotaViolation;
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
 * The capacity and reservations of each member cluster. Updated incrementally on every change of a
 * MemberCluster or Placement, so that committing a plan examines only the clusters in the plan.
 * Malformed objects are ignored. Immutable.
 *
 * @param capacities each cluster's allocatable resources, with its node groups at their maximum,
 *     minus foreign usage (pods that Portolan did not place)
 * @param placements the usage of each Placement
 * @param totals the sum charged to all Placements on each cluster
 * @param quotas the reservations and quotas of each namespace
 */
record CapacityLedger(
        PersistentSortedMap<ClusterName, ResourceVector> capacities,
        PersistentSortedMap<ResourceKey, PlacementUsage> placements,
        PersistentSortedMap<ClusterName, ResourceVector> totals,
        QuotaLedger quotas) {
    static final CapacityLedger EMPTY =
            new CapacityLedger(
                    PersistentSortedMap.empty(),
                    PersistentSortedMap.empty(),
                    PersistentSortedMap.empty(),
                    QuotaLedger.EMPTY);

    /** Amounts are clamped to one pebibyte, so that the sum of 8,191 fits in a long. */
    private static final long MAX_AMOUNT = 1L << 50;

    /**
     * The resources that one Placement occupies on each cluster.
     *
     * @param reserved the per-replica request times the assigned replicas
     * @param held see {@link Placement#heldBy}
     * @param charged the larger of that and the observed usage
     */
    record PlacementUsage(
            Map<ClusterName, ResourceVector> reserved,
            Map<ClusterName, ResourceVector> held,
            Map<ClusterName, ResourceVector> charged) {
        static final PlacementUsage NONE = new PlacementUsage(Map.of(), Map.of(), Map.of());

        /**
         * Computes the usage of a Placement.
         *
         * @throws ArithmeticException if the request times the replicas overflows
         */
        static PlacementUsage of(Placement placement) {
            Map<ClusterName, ResourceVector> reserved = new TreeMap<>();
            placement
                    .spec()
                    .clusters()
                    .forEach(share ->
                            reserved.put(
                                    share.cluster(), clamp(placement.spec().reservedBy(share))));
            Map<ClusterName, ResourceVector> held = new TreeMap<>(reserved);
            placement.spec().clusters().stream()
                    .filter(share -> placement.holdingReplicas(share) < share.replicas())
                    .forEach(share -> held.put(share.cluster(), clamp(placement.heldBy(share))));
            Map<ClusterName, ResourceVector> charged = new TreeMap<>(held);
            placement
                    .status()
                    .clusters()
                    .forEach(clusterStatus ->
                            charged.merge(
                                    clusterStatus.cluster(),
                                    clamp(clusterStatus.observed()),
                                    ResourceVector::max));
            return new PlacementUsage(reserved, held.equals(reserved) ? reserved : held, charged);
        }

        ResourceVector reservedOn(ClusterName cluster) {
            return reserved.getOrDefault(cluster, ResourceVector.ZERO);
        }

        /** Returns the sum of the reservations on all clusters. */
        ResourceVector totalReserved() {
            ResourceVector sum = ResourceVector.ZERO;
            for (ResourceVector share : reserved.values()) {
                sum = clamp(sum.plus(share));
            }
            return sum;
        }

        ResourceVector chargedOn(ClusterName cluster) {
            return charged.getOrDefault(cluster, ResourceVector.ZERO);
        }
    }

    /** Counts the objects of a snapshot. */
    static CapacityLedger of(Iterable<StoredObject> objects) {
        CapacityLedger ledger = EMPTY;
        for (StoredObject object : objects) {
            ledger = ledger.with(object.key(), object);
        }
        return ledger;
    }

    /** Returns the ledger updated for a changed object; {@code after} is null for a deletion. */
    CapacityLedger with(ResourceKey key, @Nullable StoredObject after) {
        if (key.type().equals(ResourceType.MEMBER_CLUSTERS)) {
            return withMemberCluster(key, after);
        }
        if (key.type().equals(ResourceType.PLACEMENTS)) {
            return withPlacement(key, after);
        }
        return key.type().equals(ResourceType.PLACEMENT_QUOTAS)
                ? new CapacityLedger(capacities, placements, totals, quotas.with(key, after))
                : this;
    }

    boolean hasCluster(ClusterName cluster) {
        return capacities.get(cluster).isPresent();
    }

    boolean hasClusters() {
        return capacities.size() > 0;
    }

    /**
     * Returns the resources for which the proposal exceeds both its current reservation and the
     * free capacity. An empty list means that it fits.
     */
    List<CapacityShortage> shortages(ResourceKey placement, PlacementUsage proposed) {
        PlacementUsage current = placements.get(placement).orElse(PlacementUsage.NONE);
        List<CapacityShortage> shortages = new ArrayList<>();
        proposed.held()
                .forEach((cluster, requested) -> {
                    ResourceVector alreadyReserved = current.reservedOn(cluster);
                    ResourceVector free = freeFor(placement, cluster);
                    for (String resource : resourcesOf(requested)) {
                        if (requested.amount(resource) > alreadyReserved.amount(resource)
                                && requested.amount(resource) > free.amount(resource)) {
                            shortages.add(new CapacityShortage(cluster, resource, requested, free));
                        }
                    }
                });
        return shortages;
    }

    /**
     * Returns the namespace quotas that the proposal would exceed.
     *
     * @param members the member clusters in the proposal
     */
    List<QuotaViolation> excesses(
            ResourceKey placement, PlacementUsage proposed, List<MemberCluster> members) {
        return quotas.excesses(
                placement.namespace(),
                placements.get(placement).orElse(PlacementUsage.NONE),
                proposed,
                members);
    }

    /**
     * Returns a cluster's capacity minus the usage charged to all other Placements: {@code capacity
     * - total + ownUsage}.
     */
    ResourceVector freeFor(ResourceKey placement, ClusterName cluster) {
        ResourceVector ownUsage =
                placements.get(placement).orElse(PlacementUsage.NONE).chargedOn(cluster);
        ResourceVector total = totals.get(cluster).orElse(ResourceVector.ZERO);
        return capacities.get(cluster).orElse(ResourceVector.ZERO).replaceTerm(total, ownUsage);
    }

    private CapacityLedger withMemberCluster(ResourceKey key, @Nullable StoredObject after) {
        Optional<MemberCluster> member = after == null ? Optional.empty() : readMember(after);
        if (member.isPresent()) {
            MemberNodes nodes = MemberNodes.atMaximum(member.get());
            ResourceVector capacity =
                    clamp(nodes.allocatable()).minus(clamp(member.get().status().foreign()));
            return new CapacityLedger(
                    capacities.put(member.get().name(), capacity), placements, totals, quotas);
        }
        return clusterName(key.name())
                .map(name ->
                        new CapacityLedger(capacities.remove(name), placements, totals, quotas))
                .orElse(this);
    }

    private CapacityLedger withPlacement(ResourceKey key, @Nullable StoredObject after) {
        PlacementUsage before = placements.get(key).orElse(PlacementUsage.NONE);
        PlacementUsage updated = after == null ? PlacementUsage.NONE : readUsage(after);
        var sums = replaceShares(totals, before.charged(), updated.charged());
        return new CapacityLedger(
                capacities,
                updated.charged().isEmpty() ? placements.remove(key) : placements.put(key, updated),
                sums,
                quotas.with(key.namespace(), before, updated));
    }

    /**
     * Subtracts one Placement's old amounts from the totals per cluster and adds its new ones.
     * Drops totals of zero.
     */
    static PersistentSortedMap<ClusterName, ResourceVector> replaceShares(
            PersistentSortedMap<ClusterName, ResourceVector> totals,
            Map<ClusterName, ResourceVector> before,
            Map<ClusterName, ResourceVector> after) {
        var sums = totals;
        TreeSet<ClusterName> touched = new TreeSet<>(before.keySet());
        touched.addAll(after.keySet());
        for (ClusterName cluster : touched) {
            ResourceVector sum =
                    sums.get(cluster)
                            .orElse(ResourceVector.ZERO)
                            .replaceTerm(
                                    before.getOrDefault(cluster, ResourceVector.ZERO),
                                    after.getOrDefault(cluster, ResourceVector.ZERO));
            sums = sum.equals(ResourceVector.ZERO) ? sums.remove(cluster) : sums.put(cluster, sum);
        }
        return sums;
    }

    private static Optional<MemberCluster> readMember(StoredObject object) {
        return ObjectFields.tryRead(object.content(), MemberCluster::read)
                .filter(member -> member.name().value().equals(object.key().name()));
    }

    private static PlacementUsage readUsage(StoredObject object) {
        try {
            return PlacementUsage.of(Placement.read(object.content()));
        } catch (DocumentException | IllegalArgumentException | ArithmeticException e) {
            return PlacementUsage.NONE;
        }
    }

    private static Optional<ClusterName> clusterName(String name) {
        try {
            return Optional.of(new ClusterName(name));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    private static List<String> resourcesOf(ResourceVector requested) {
        List<String> resources =
                new ArrayList<>(List.of("cpu", "memory", "ephemeral-storage", "pods"));
        resources.addAll(new TreeSet<>(requested.extended().keySet()));
        return resources;
    }

    /** Clamps every amount to plus or minus {@link #MAX_AMOUNT}. */
    static ResourceVector clamp(ResourceVector amounts) {
        LongUnaryOperator limit = amount -> Math.clamp(amount, -MAX_AMOUNT, MAX_AMOUNT);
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
