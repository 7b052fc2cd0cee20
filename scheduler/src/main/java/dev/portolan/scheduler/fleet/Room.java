package dev.portolan.scheduler.fleet;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.NodeShape;
import dev.portolan.model.placement.Claim;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.quantity.ResourceVector;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The number of one workload's pods that fit on each cluster. Pods are counted node by node, which accounts for fragmentation, and capped by the cluster's free total after other workloads' reservations. The workload's own usage counts as free, because its pods may stay. Immutable.
 */
public final class Room {
    private final Fleet fleet;
    private final Capacity capacity;
    private final List<Claim> claims;
    private final ResourceVector pod;
    private final int[] requested;
    private final double[] wanted;

    /**
 * The total amount available to this workload, by requested resource and cluster.
 */
    private final double[][] left;

    private final int[] fits;
    private final Map<Integer, Own> own = new HashMap<>();

    /**
 * The workload's reservation and observed usage on one cluster.
 */
    private record Own(ResourceVector reserved, ResourceVector used) {
        static final Own NOTHING = new Own(ResourceVector.ZERO, ResourceVector.ZERO);
    }

    /**
 * @param claims the reservations on each cluster, including this workload's
 */
    Room(Fleet fleet, List<Claim> claims, PlacementRequest request) {
        this.fleet = fleet;
        this.capacity = fleet.capacity(request.workload().nodeConstraints());
        this.claims = claims;
        this.pod = request.workload().request();
        this.requested = capacity.requested(pod);
        this.wanted = new double[requested.length];
        this.left = new double[requested.length][fleet.size()];
        this.fits = new int[fleet.size()];
        request.current().ifPresent(this::note);
        request.yielded().forEach((cluster, more) -> add(cluster, more, more));
        own.remove(-1);
        if (Arrays.stream(requested).anyMatch(resource -> resource < 0)) {
            return;
        }
        for (int i = 0; i < requested.length; i++) {
            wanted[i] = capacity.amount(pod, requested[i]);
            subtractClaims(requested[i], left[i]);
        }
        count();
    }

    private void note(Placement placement) {
        Stream.concat(placement.spec().clusters().stream(), placement.status().nominated().stream())
                .forEach(share ->
                        add(
                                share.cluster(),
                                placement.spec().request().times(share.replicas()),
                                ResourceVector.ZERO));
        boolean gaveWay = placement.status().preempted() > 0;
        for (Placement.ClusterStatus seen : placement.status().clusters()) {
            // Preempted pods may still run, but their capacity no longer belongs to this workload.
            ResourceVector used =
                    gaveWay
                            ? seen.observed().min(placement.spec().reservedOn(seen.cluster()))
                            : seen.observed();
            add(seen.cluster(), ResourceVector.ZERO, used);
        }
    }

    private void add(ClusterName cluster, ResourceVector reserved, ResourceVector used) {
        own.merge(
                fleet.position(cluster),
                new Own(reserved, used),
                (one, other) ->
                        new Own(
                                one.reserved().plus(other.reserved()),
                                one.used().plus(other.used())));
    }

    private void subtractClaims(int resource, double[] free) {
        for (int c = 0; c < free.length; c++) {
            Claim claim = claims.get(c);
            free[c] =
                    Math.min(
                            capacity.free(resource, c) - capacity.amount(claim.pending(), resource),
                            capacity.offered(resource, c)
                                    - capacity.amount(claim.total(), resource));
        }
        own.forEach((c, mine) -> free[c] = capacity.amount(free(c), resource));
    }

    private void count() {
        if (requested.length == 0) {
            Arrays.fill(fits, Integer.MAX_VALUE);
            return;
        }
        long[] onNodes = capacity.onNodes(requested, wanted);
        own.forEach((c, mine) -> {
            if (!mine.used().equals(ResourceVector.ZERO)) {
                onNodes[c] += mine.used().fits(pod);
            }
        });
        for (int c = 0; c < fits.length; c++) {
            double inTotal = Integer.MAX_VALUE;
            for (int i = 0; i < requested.length; i++) {
                inTotal = Math.min(inTotal, left[i][c] / wanted[i]);
            }
            ResourceVector coming = coming(c);
            if (onNodes[c] > 0 && coming.pods() > 0) {
                onNodes[c] -= capacity.takenBy(coming, c, requested, wanted);
            }
            fits[c] = Math.clamp(Math.min(onNodes[c], (long) inTotal), 0, Integer.MAX_VALUE);
        }
    }

    /**
 * Returns the pod's size relative to the mean placed pod, averaged over the scored resources. Returns 1 if no pod is placed.
 */
    public double size() {
        double pods = claims.stream().mapToDouble(claim -> claim.total().pods()).sum();
        double ratios = 0;
        int counted = 0;
        for (int i = 0; i < requested.length && pods > 0; i++) {
            if (counts(i)) {
                double held = 0;
                for (Claim claim : claims) {
                    held += capacity.amount(claim.total(), requested[i]);
                }
                if (held > 0) {
                    ratios += wanted[i] * pods / held;
                    counted++;
                }
            }
        }
        return counted == 0 ? 1 : ratios / counted;
    }

    /**
 * Returns the resources that other workloads have reserved on a cluster but do not use yet.
 */
    private ResourceVector coming(int cluster) {
        ResourceVector pending = claims.get(cluster).pending();
        Own mine = own.get(cluster);
        return mine == null
                ? pending
                : others(pending, mine.reserved().minus(mine.used()).max(ResourceVector.ZERO));
    }

    /**
 * Returns the number of pods that fit, or {@link Integer#MAX_VALUE} if the pod requests nothing.
 */
    public int fits(int cluster) {
        return fits[cluster];
    }

    /**
 * Returns the total resources available to the workload, including its own usage.
 */
    public ResourceVector free(int cluster) {
        var status = fleet.member(cluster).status();
        Claim claim = claims.get(cluster);
        Own mine = own.getOrDefault(cluster, Own.NOTHING);
        ResourceVector onNodes = mine.used();
        for (NodeShape shape : eligibleShapes(cluster)) {
            onNodes = onNodes.plus(shape.free().times(shape.count()));
        }
        ResourceVector pending =
                others(
                        claim.pending(),
                        mine.reserved().minus(mine.used()).max(ResourceVector.ZERO));
        ResourceVector committable =
                status.allocatable()
                        .minus(status.foreign())
                        .minus(others(claim.total(), mine.reserved().max(mine.used())));
        // Node and pod reports are taken at different times, so cap the result at the total that
        // the commit will check.
        return onNodes.minus(pending.max(onNodes.minus(committable)));
    }

    private static ResourceVector others(ResourceVector all, ResourceVector own) {
        return all.minus(own).max(ResourceVector.ZERO);
    }

    /**
 * Returns the requested resource with the lowest free percentage after placing the given number of pods.
 */
    public Scarcest after(int cluster, int pods) {
        String scarcest = "cpu";
        double least = 100;
        for (int i = 0; i < requested.length; i++) {
            if (counts(i)) {
                double percent = percent(i, cluster, pods);
                if (percent < least) {
                    least = percent;
                    scarcest = capacity.name(requested[i]);
                }
            }
        }
        return new Scarcest(scarcest, least);
    }

    /**
 * Returns only the percentage of {@link #after}, without allocating.
 */
    public double percentAfter(int cluster, int pods) {
        double least = 100;
        for (int i = 0; i < requested.length; i++) {
            if (counts(i)) {
                least = Math.min(least, percent(i, cluster, pods));
            }
        }
        return least;
    }

    /**
 * A resource and the free percentage of its allocatable amount.
 */
    public record Scarcest(String resource, double percent) {}

    /**
 * Returns true if a resource indicates utilization. Ephemeral storage and pod count are only limits. A resource that no node offers any longer is skipped too.
 */
    private boolean counts(int request) {
        return requested[request] >= 0
                && requested[request] != Capacity.EPHEMERAL_STORAGE
                && requested[request] != Capacity.PODS;
    }

    private double percent(int request, int cluster, int pods) {
        double all = capacity.allocatable(requested[request], cluster);
        double after = left[request][cluster] - wanted[request] * pods;
        return all <= 0 ? 0 : Math.clamp(100 * after / all, 0, 100);
    }

    /**
 * Explains why no pod fits, with the resource and the amounts.
 */
    public String shortage(int cluster) {
        int eligible = nodes(eligibleShapes(cluster));
        int all = nodes(fleet.member(cluster).status().nodeShapes());
        return missingResource(cluster)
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

    private static int nodes(List<NodeShape> shapes) {
        return shapes.stream().mapToInt(NodeShape::count).sum();
    }

    private String missingResource(int cluster) {
        String name = fleet.member(cluster).name().value();
        ResourceVector total = free(cluster);
        String scarce = pod.firstBeyond(total);
        if (!scarce.isEmpty()) {
            return "needs " + amount(pod, scarce) + ", " + name + " has " + amount(total, scarce) + " free after reservations";
        }
        ResourceVector largest = ResourceVector.ZERO;
        for (NodeShape shape : eligibleShapes(cluster)) {
            largest = largest.max(shape.free());
        }
        String beyond = pod.firstBeyond(largest);
        return beyond.isEmpty()
                ? "needs "
                        + pod.toList()
                        + " on one node; no node of "
                        + name
                        + " has all of it free at once"
                : "needs "
                        + amount(pod, beyond)
                        + ", the largest free node of "
                        + name
                        + " has "
                        + amount(largest, beyond);
    }

    private static String amount(ResourceVector vector, String resource) {
        return vector.display(resource) + " " + resource;
    }
}
