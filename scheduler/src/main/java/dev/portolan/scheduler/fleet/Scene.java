package dev.portolan.scheduler.fleet;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.FleetView;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.policy.ReplicaRule;

import java.time.Instant;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/**
 * The inputs of one scheduling decision: the workload, its current assignment, the fleet and the time. Filters and scorers read it, and identify clusters by fleet index. Immutable.
 */
public final class Scene {
    private static final int NOWHERE = -1;

    private final Fleet fleet;
    private final FleetView view;
    private final PlacementRequest request;
    private final Instant now;
    private final int[] replicas;
    private final BitSet stuck = new BitSet();
    private final Map<Integer, Integer> refused = new HashMap<>();
    private final Room room;
    private final Allowance allowance;

    /**
 * @param fleet the index of the view's members
 */
    public Scene(Fleet fleet, FleetView view, PlacementRequest request, Instant now) {
        this.fleet = fleet;
        this.view = view;
        this.request = request;
        this.now = now;
        this.replicas = new int[fleet.size()];
        Arrays.fill(replicas, NOWHERE);
        request.current().ifPresent(placement -> placement.spec().clusters().forEach(this::note));
        request.current()
                .ifPresent(placement -> placement.status().clusters().forEach(this::leave));
        this.room = new Room(fleet, view.claims(), request);
        this.allowance = new Allowance(fleet, request, currentReplicas());
    }

    private void note(ClusterReplicas share) {
        int cluster = fleet.position(share.cluster());
        if (cluster >= 0) {
            replicas[cluster] = share.replicas();
        }
    }

    /**
 * Unassigns replicas that have been pending or refused for too long, so that they are scheduled again.
 */
    private void leave(Placement.ClusterStatus seen) {
        int cluster = fleet.position(seen.cluster());
        if (cluster < 0) {
            return;
        }
        if (replicas[cluster] > 0
                && seen.pendingUntil().filter(until -> !until.isAfter(now)).isPresent()) {
            if (!isStartedBatch(seen)) {
                // The report may still count pending pods that an earlier decision has moved.
                replicas[cluster] =
                        Math.min(
                                replicas[cluster],
                                Math.max(seen.ready(), replicas[cluster] - seen.pending()));
            }
            stuck.set(cluster);
        }
        seen.refusal()
                .filter(refusal -> !refusal.movesAt().isAfter(now))
                .ifPresent(refusal -> limit(cluster, refusal.accepted()));
    }

    /**
 * A Job moves only as a unit, so one running or succeeded pod keeps its whole share in place.
 */
    private boolean isStartedBatch(Placement.ClusterStatus seen) {
        return request.workload().ref().isBatch()
                && (seen.ready() > 0 || seen.observed().pods() > 0);
    }

    private void limit(int cluster, int accepted) {
        refused.put(cluster, Math.max(0, replicas[cluster] - accepted));
        replicas[cluster] = Math.min(replicas[cluster], accepted);
        stuck.set(cluster);
    }

    /**
 * Returns the assigned replicas that a cluster refuses to create. {@link #current} excludes them.
 */
    public int refused(int cluster) {
        return refused.getOrDefault(cluster, 0);
    }

    /**
 * Returns the clusters where replicas have been pending or refused for too long.
 */
    public int[] stuck() {
        return stuck.stream().toArray();
    }

    private int[] currentReplicas() {
        return Arrays.stream(replicas).map(count -> Math.max(0, count)).toArray();
    }

    public int size() {
        return replicas.length;
    }

    public Fleet fleet() {
        return fleet;
    }

    public FleetView view() {
        return view;
    }

    public PlacementRequest request() {
        return request;
    }

    public Instant now() {
        return now;
    }

    public Room room() {
        return room;
    }

    public Allowance allowance() {
        return allowance;
    }

    public MemberCluster member(int cluster) {
        return fleet.member(cluster);
    }

    /**
 * Returns true if the workload is assigned to the cluster, possibly with zero replicas.
 */
    public boolean isAt(int cluster) {
        return replicas[cluster] != NOWHERE;
    }

    /**
 * Returns true if the workload is assigned to at least one cluster.
 */
    public boolean isPlaced() {
        return request.current()
                .filter(placement -> !placement.spec().clusters().isEmpty())
                .isPresent();
    }

    /**
 * Returns the minimum replicas that a new cluster must take: all of them for a Job in Divide mode, which cannot be split, and otherwise one.
 */
    public int minimumShare() {
        return request.workload().ref().isBatch()
                        && request.policy().spec().replicas().mode() == ReplicaRule.Mode.Divide
                ? Math.max(1, request.workload().replicas())
                : 1;
    }

    /**
 * Returns the replicas currently assigned to a cluster, except stuck ones.
 */
    public int current(int cluster) {
        return Math.max(0, replicas[cluster]);
    }
}
