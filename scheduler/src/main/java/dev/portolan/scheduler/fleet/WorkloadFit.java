package dev.portolan.scheduler.fleet;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.NodeShape;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.placement.ReservedCapacity;
import dev.portolan.model.quantity.ResourceVector;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The number of one workload's pods that fit on each cluster. Pods are counted node by node, which
 * accounts for fragmentation, and capped by the cluster's free total after other workloads'
 * reservations. The workload's own usage counts as free, because its pods may stay. Immutable.
 */
public final class WorkloadFit {
    private final FleetIndex fleet;
    private final FleetCapacity capacity;
    private final List<ReservedCapacity> claims;
    private final ResourceVector pod;
    private final int[] requested;
    private final double[] amounts;

    /** The total amount available to this workload, by requested resource and cluster. */
    private final double[][] available;

    private final int[] maxPods;
    private final Map<Integer, OwnResources> ownResources = new HashMap<>();

    /** The workload's reservation and observed usage on one cluster. */
    private record OwnResources(ResourceVector reserved, ResourceVector used) {
        static final OwnResources NONE = new OwnResources(ResourceVector.ZERO, ResourceVector.ZERO);
    }

    /**
     * @param claims the reservations on each cluster, including this workload's
     */
    WorkloadFit(FleetIndex fleet, List<ReservedCapacity> claims, PlacementRequest request) {
        this.fleet = fleet;
        this.capacity = fleet.capacity(request.workload().nodeConstraints());
        this.claims = claims;
        this.pod = request.workload().request();
        this.requested = capacity.requestedResources(pod);
        this.amounts = new double[requested.length];
        this.available = new double[requested.length][fleet.size()];
        this.maxPods = new int[fleet.size()];
        request.current().ifPresent(this::addPlacement);
        request.freedByPreemption()
                .forEach((cluster, yielded) -> addOwn(cluster, yielded, yielded));
        ownResources.remove(-1);
        if (Arrays.stream(requested).anyMatch(resource -> resource < 0)) {
            return;
        }
        for (int i = 0; i < requested.length; i++) {
            amounts[i] = capacity.amount(pod, requested[i]);
            subtractClaims(requested[i], available[i]);
        }
        computeMaxPods();
    }

    /**
     * Records the workload's own reservations and usage. Nominated replicas, for which preemption
     * is freeing capacity, count as reserved.
     */
    private void addPlacement(Placement placement) {
        Stream.concat(placement.spec().clusters().stream(), placement.status().nominated().stream())
                .forEach(share ->
                        addOwn(
                                share.cluster(),
                                placement.spec().request().times(share.replicas()),
                                ResourceVector.ZERO));
        boolean wasPreempted = placement.status().preempted() > 0;
        for (Placement.ClusterStatus clusterStatus : placement.status().clusters()) {
            // Preempted pods may still run, but their capacity no longer belongs to this workload.
            ResourceVector used =
                    wasPreempted
                            ? clusterStatus
                                    .observed()
                                    .min(placement.spec().reservedOn(clusterStatus.cluster()))
                            : clusterStatus.observed();
            addOwn(clusterStatus.cluster(), ResourceVector.ZERO, used);
        }
    }

    private void addOwn(ClusterName cluster, ResourceVector reserved, ResourceVector used) {
        ownResources.merge(
                fleet.indexOf(cluster),
                new OwnResources(reserved, used),
                (existing, added) ->
                        new OwnResources(
                                existing.reserved().plus(added.reserved()),
                                existing.used().plus(added.used())));
    }

    /**
     * Computes each cluster's available amount as the lower of two bounds: the free amount on its
     * nodes minus the reservations whose pods do not run yet, and its capacity for Portolan minus
     * all reservations.
     */
    private void subtractClaims(int resource, double[] free) {
        for (int c = 0; c < free.length; c++) {
            ReservedCapacity reservedCapacity = claims.get(c);
            free[c] =
                    Math.min(
                            capacity.free(resource, c)
                                    - capacity.amount(reservedCapacity.pending(), resource),
                            capacity.offered(resource, c)
                                    - capacity.amount(reservedCapacity.total(), resource));
        }
        ownResources.forEach((c, ownOnCluster) -> free[c] = capacity.amount(free(c), resource));
    }

    private void computeMaxPods() {
        if (requested.length == 0) {
            Arrays.fill(maxPods, Integer.MAX_VALUE);
            return;
        }
        long[] onNodes = capacity.podsFittingOnNodes(requested, amounts);
        ownResources.forEach((c, ownOnCluster) -> {
            if (!ownOnCluster.used().equals(ResourceVector.ZERO)) {
                onNodes[c] += ownOnCluster.used().fitCount(pod);
            }
        });
        for (int c = 0; c < maxPods.length; c++) {
            double inTotal = Integer.MAX_VALUE;
            for (int i = 0; i < requested.length; i++) {
                inTotal = Math.min(inTotal, available[i][c] / amounts[i]);
            }
            ResourceVector pendingOfOthers = pendingOfOthers(c);
            if (onNodes[c] > 0 && pendingOfOthers.pods() > 0) {
                onNodes[c] -= capacity.podsDisplacedBy(pendingOfOthers, c, requested, amounts);
            }
            maxPods[c] = Math.clamp(Math.min(onNodes[c], (long) inTotal), 0, Integer.MAX_VALUE);
        }
    }

    /**
     * Returns the pod's size relative to the mean placed pod, averaged over the scored resources.
     * Returns 1 if no pod is placed.
     */
    public double relativePodSize() {
        double pods =
                claims.stream()
                        .mapToDouble(reservedCapacity -> reservedCapacity.total().pods())
                        .sum();
        double ratios = 0;
        int counted = 0;
        for (int i = 0; i < requested.length && pods > 0; i++) {
            if (isScored(i)) {
                double reserved = 0;
                for (ReservedCapacity reservedCapacity : claims) {
                    reserved += capacity.amount(reservedCapacity.total(), requested[i]);
                }
                if (reserved > 0) {
                    ratios += amounts[i] * pods / reserved;
                    counted++;
                }
            }
        }
        return counted == 0 ? 1 : ratios / counted;
    }

    /** Returns the resources that other workloads have reserved on a cluster but do not use yet. */
    private ResourceVector pendingOfOthers(int cluster) {
        ResourceVector pending = claims.get(cluster).pending();
        OwnResources ownOnCluster = ownResources.get(cluster);
        return ownOnCluster == null
                ? pending
                : excludingOwn(
                        pending,
                        ownOnCluster
                                .reserved()
                                .minus(ownOnCluster.used())
                                .max(ResourceVector.ZERO));
    }

    /**
     * Returns the number of pods that fit, or {@link Integer#MAX_VALUE} if the pod requests
     * nothing.
     */
    public int maxPods(int cluster) {
        return maxPods[cluster];
    }

    /** Returns the total resources available to the workload, including its own usage. */
    public ResourceVector free(int cluster) {
        var status = fleet.member(cluster).status();
        ReservedCapacity reservedCapacity = claims.get(cluster);
        OwnResources ownOnCluster = ownResources.getOrDefault(cluster, OwnResources.NONE);
        ResourceVector onNodes = ownOnCluster.used();
        for (NodeShape shape : eligibleShapes(cluster)) {
            onNodes = onNodes.plus(shape.free().times(shape.count()));
        }
        ResourceVector pending =
                excludingOwn(
                        reservedCapacity.pending(),
                        ownOnCluster
                                .reserved()
                                .minus(ownOnCluster.used())
                                .max(ResourceVector.ZERO));
        ResourceVector committable =
                status.allocatable()
                        .minus(status.foreign())
                        .minus(
                                excludingOwn(
                                        reservedCapacity.total(),
                                        ownOnCluster.reserved().max(ownOnCluster.used())));
        // Node and pod reports are taken at different times, so cap the result at the total that
        // the commit will check.
        return onNodes.minus(pending.max(onNodes.minus(committable)));
    }

    private static ResourceVector excludingOwn(ResourceVector all, ResourceVector ownResources) {
        return all.minus(ownResources).max(ResourceVector.ZERO);
    }

    /**
     * Returns the requested resource with the lowest free percentage after placing the given number
     * of pods.
     */
    public ScarcestResource scarcestAfter(int cluster, int pods) {
        String scarcest = "cpu";
        double minPercent = 100;
        for (int i = 0; i < requested.length; i++) {
            if (isScored(i)) {
                double percent = freePercent(i, cluster, pods);
                if (percent < minPercent) {
                    minPercent = percent;
                    scarcest = capacity.resourceName(requested[i]);
                }
            }
        }
        return new ScarcestResource(scarcest, minPercent);
    }

    /** Returns only the percentage of {@link #scarcestAfter}, without allocating. */
    public double freePercentAfter(int cluster, int pods) {
        double minPercent = 100;
        for (int i = 0; i < requested.length; i++) {
            if (isScored(i)) {
                minPercent = Math.min(minPercent, freePercent(i, cluster, pods));
            }
        }
        return minPercent;
    }

    /** A resource and the free percentage of its allocatable amount. */
    public record ScarcestResource(String resource, double percent) {}

    /**
     * Returns true if a resource indicates utilization. Ephemeral storage and pod count are only
     * limits. A resource that no node offers any longer is skipped too.
     */
    private boolean isScored(int requestIndex) {
        return requested[requestIndex] >= 0
                && requested[requestIndex] != FleetCapacity.EPHEMERAL_STORAGE
                && requested[requestIndex] != FleetCapacity.PODS;
    }

    private double freePercent(int requestIndex, int cluster, int pods) {
        double allocatable = capacity.allocatable(requested[requestIndex], cluster);
        double remaining = available[requestIndex][cluster] - amounts[requestIndex] * pods;
        return allocatable <= 0 ? 0 : Math.clamp(100 * remaining / allocatable, 0, 100);
    }

    /** Explains why no pod fits, with the resource and the amounts. */
    public String explainShortage(int cluster) {
        int eligible = nodeCount(eligibleShapes(cluster));
        int all = nodeCount(fleet.member(cluster).status().nodeShapes());
        return describeMissingResource(cluster)
                + (eligible == all
                        ? ""
                        : " (labels and taints allow the pod on %d of its %d nodes)"
                                .formatted(eligible, all));
    }

    /** Returns the schedulable nodes that the pod's constraints allow. */
    public List<NodeShape> eligibleShapes(int cluster) {
        return capacity.shapes(cluster);
    }

    /** Returns the clusters that have nodes, but no eligible one. */
    public List<Integer> withoutEligibleNodes() {
        return capacity.withoutEligibleNodes();
    }

    private static int nodeCount(List<NodeShape> shapes) {
        return shapes.stream().mapToInt(NodeShape::count).sum();
    }

    private String describeMissingResource(int cluster) {
        String name = fleet.member(cluster).name().value();
        ResourceVector total = free(cluster);
        String scarce = pod.firstInsufficientResource(total);
        if (!scarce.isEmpty()) {
            return "needs "
                    + formatAmount(pod, scarce)
                    + ", "
                    + name
                    + " has "
                    + formatAmount(total, scarce)
                    + " free after reservations";
        }
        ResourceVector largest = ResourceVector.ZERO;
        for (NodeShape shape : eligibleShapes(cluster)) {
            largest = largest.max(shape.free());
        }
        String exceeded = pod.firstInsufficientResource(largest);
        return exceeded.isEmpty()
                ? "needs "
                        + pod.toResourceList()
                        + " on one node; no node of "
                        + name
                        + " has all of it free at once"
                : "needs "
                        + formatAmount(pod, exceeded)
                        + ", the largest free node of "
                        + name
                        + " has "
                        + formatAmount(largest, exceeded);
    }

    private static String formatAmount(ResourceVector vector, String resource) {
        return vector.display(resource) + " " + resource;
    }
}
