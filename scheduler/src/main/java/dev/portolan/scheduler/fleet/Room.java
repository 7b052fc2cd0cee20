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
 * How many pods of one workload fit on each cluster: exact over what is free on its nodes,
 * fragmentation included, and never more than what is free in total beside that which others have
 * reserved and do not use yet. What the workload itself uses counts as free for it: its pods may
 * stay where they are. Immutable.
 */
public final class Room {
    private final Fleet fleet;
    private final Capacity capacity;
    private final List<Claim> claims;
    private final ResourceVector pod;
    private final int[] requested;
    private final double[] wanted;

    /** Free in total for this workload: by requested resource and cluster. */
    private final double[][] left;

    private final int[] fits;
    private final Map<Integer, Own> own = new HashMap<>();

    /** What the workload has reserved on a cluster, and what it is seen using. */
    private record Own(ResourceVector reserved, ResourceVector used) {
        static final Own NOTHING = new Own(ResourceVector.ZERO, ResourceVector.ZERO);
    }

    /**
     * @param claims what placements hold on each cluster, this workload included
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
            // What still runs where it has given way is no longer its own.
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
     * How large a pod is beside the mean of those that have been placed so far, over cpu, memory
     * and what else it asks for: 1 for an equal one, and where there are none.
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

    /** What others have reserved on a cluster and do not use yet. */
    private ResourceVector coming(int cluster) {
        ResourceVector pending = claims.get(cluster).pending();
        Own mine = own.get(cluster);
        return mine == null
                ? pending
                : others(pending, mine.reserved().minus(mine.used()).max(ResourceVector.ZERO));
    }

    /** Up to {@link Integer#MAX_VALUE}, where a pod requests nothing. */
    public int fits(int cluster) {
        return fits[cluster];
    }

    /** What is free in total for the workload, its own use included. */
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
        // The commit checks totals, and reports of nodes and of pods are not of the same moment:
        // never plan beyond it.
        return onNodes.minus(pending.max(onNodes.minus(committable)));
    }

    private static ResourceVector others(ResourceVector all, ResourceVector own) {
        return all.minus(own).max(ResourceVector.ZERO);
    }

    /**
     * How much of the scarcest resource that pods ask for would be left after so many of them, in
     * percent of what the cluster has.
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

    /** The percentage of {@link #after} alone. */
    public double percentAfter(int cluster, int pods) {
        double least = 100;
        for (int i = 0; i < requested.length; i++) {
            if (counts(i)) {
                least = Math.min(least, percent(i, cluster, pods));
            }
        }
        return least;
    }

    /** A resource, and how much of it is left. */
    public record Scarcest(String resource, double percent) {}

    /**
     * Ephemeral storage and the number of pods are limits, and say nothing of how full it is; nor
     * does what no node has, where the workload may still run from before.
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

    /** Why not even one fits, with the resource and the numbers. */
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
            return "needs "
                    + amount(pod, scarce)
                    + ", "
                    + name
                    + " has "
                    + amount(total, scarce)
                    + " free beside what is reserved";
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
