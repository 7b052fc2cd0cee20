package dev.portolan.scheduler.fleet;

import com.google.common.base.Suppliers;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.FleetView;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.placement.PodRefusal;
import dev.portolan.model.policy.ReplicaRule;

import java.time.Instant;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The inputs of one scheduling decision: the workload, its current assignment, the fleet and the
 * time. Filters and scorers read it, and identify clusters by fleet index. Immutable.
 */
public final class SchedulingContext {
    private static final int NOT_ASSIGNED = -1;

    private final FleetIndex fleet;
    private final FleetView view;
    private final PlacementRequest request;
    private final Instant now;
    private final int[] replicas;
    private final BitSet stuck;
    private final BitSet failed;
    private final Map<Integer, Integer> refused;
    private final MemberDemands demands;
    private final WorkloadFit fit;
    private final QuotaAllowance quota;
    private final Supplier<ClusterPreferences> preferences;

    /**
     * @param fleet the index of the view's members
     */
    public SchedulingContext(
            FleetIndex fleet, FleetView view, PlacementRequest request, Instant now) {
        this.fleet = fleet;
        this.view = view;
        this.request = request;
        this.now = now;
        this.stuck = new BitSet();
        this.failed = new BitSet();
        request.failedMembers().stream()
                .mapToInt(fleet::indexOf)
                .filter(c -> c >= 0)
                .forEach(failed::set);
        this.refused = new HashMap<>();
        this.demands = new MemberDemands(fleet, request);
        this.replicas = new int[fleet.size()];
        Arrays.fill(replicas, NOT_ASSIGNED);
        request.current()
                .ifPresent(
                        placement -> placement.spec().clusters().forEach(this::recordAssignment));
        request.current()
                .ifPresent(placement ->
                        placement.status().clusters().forEach(this::releaseStuckReplicas));
        this.fit = new WorkloadFit(fleet, view.reservedCapacity(), request, demands);
        this.preferences =
                Suppliers.memoize(
                        () -> new ClusterPreferences(fleet, request.policy().spec().replicas()));
        this.quota = new QuotaAllowance(this, Optional.empty());
    }

    private SchedulingContext(
            SchedulingContext other, int[] replicas, Optional<QuotaAllowance.Cap> cap) {
        this.fleet = other.fleet;
        this.view = other.view;
        this.request = other.request;
        this.now = other.now;
        this.replicas = replicas;
        this.stuck = other.stuck;
        this.failed = other.failed;
        this.refused = other.refused;
        this.demands = other.demands;
        this.fit = other.fit;
        this.preferences = other.preferences;
        this.quota = new QuotaAllowance(this, cap);
    }

    public ClusterPreferences preferences() {
        return preferences.get();
    }

    public SchedulingContext withQuotaCap(QuotaAllowance.Cap cap) {
        return new SchedulingContext(this, replicas, Optional.of(cap));
    }

    /**
     * Returns a context in which the replicas that have grown beyond their cluster's capacity are
     * unassigned. Returns empty if there are none, or if they cannot move.
     */
    public Optional<SchedulingContext> withoutOutgrownReplicas() {
        Placement current = request.current().orElse(null);
        if (current == null || !mayMoveOutgrownReplicas()) {
            return Optional.empty();
        }
        int[] fitting = replicas.clone();
        for (ClusterReplicas share : current.spec().clusters()) {
            int c = fleet.indexOf(share.cluster());
            if (c >= 0 && request.workload().ref().isCronJob()) {
                // Others may have taken the room of its next run.
                fitting[c] =
                        current.holdingReplicas(share) == 0 && fit.maxPods(c) < replicas[c]
                                ? NOT_ASSIGNED
                                : replicas[c];
            } else if (c >= 0 && !current.spec().requestOf(share).covers(demands.on(c).request())) {
                long reserved = current.spec().reservedBy(share).fitCount(demands.on(c).request());
                fitting[c] = (int) Math.min(replicas[c], Math.max(reserved, fit.maxPods(c)));
            }
        }
        return Arrays.equals(fitting, replicas)
                ? Optional.empty()
                : Optional.of(new SchedulingContext(this, fitting, Optional.empty()));
    }

    private boolean mayMoveOutgrownReplicas() {
        return request.policy().spec().replicas().mode() == ReplicaRule.Mode.Divide
                && !request.workload().runsOnce()
                && !request.workload().hasPersistentData();
    }

    private void recordAssignment(ClusterReplicas share) {
        int cluster = fleet.indexOf(share.cluster());
        if (cluster >= 0) {
            replicas[cluster] = share.replicas();
        }
    }

    /** Unassigns the replicas that a cluster has refused, so that they are scheduled again. */
    private void releaseStuckReplicas(Placement.ClusterStatus clusterStatus) {
        int cluster = fleet.indexOf(clusterStatus.cluster());
        if (cluster < 0 || clusterStatus.refusal().isEmpty() || isStartedBatch(clusterStatus)) {
            return;
        }
        PodRefusal refusal = clusterStatus.refusal().orElseThrow();
        if (!refusal.movesAt().isAfter(now)) {
            capAtAccepted(cluster, refusal.accepted());
        } else if (fleet.member(cluster).spec().nodeGroups().isEmpty()
                && !request.workload().hasPersistentData()) {
            // Further pods would wait too, and no new node or volume is on its way.
            stuck.set(cluster);
        }
    }

    /**
     * A Job moves only as a unit, so one running or succeeded pod keeps its whole share in place.
     */
    private boolean isStartedBatch(Placement.ClusterStatus clusterStatus) {
        return request.workload().runsOnce()
                && (clusterStatus.ready() > 0 || clusterStatus.observed().pods() > 0);
    }

    /** Unassigns the replicas beyond the number of pods that the cluster agreed to create. */
    private void capAtAccepted(int cluster, int accepted) {
        refused.put(cluster, Math.max(0, replicas[cluster] - accepted));
        replicas[cluster] = Math.min(replicas[cluster], accepted);
        stuck.set(cluster);
    }

    /**
     * Returns the assigned replicas that a cluster refuses to create. {@link #replicasOn} excludes
     * them.
     */
    public int refusedOn(int cluster) {
        return refused.getOrDefault(cluster, 0);
    }

    /** Returns the clusters where replicas have been pending or refused for too long. */
    public int[] stuckClusters() {
        return stuck.stream().toArray();
    }

    /** Returns the clusters to use last, because the workload was unhealthy there. */
    public BitSet failedClusters() {
        return (BitSet) failed.clone();
    }

    public boolean hasFailedOn(int cluster) {
        return failed.get(cluster);
    }

    public int clusterCount() {
        return replicas.length;
    }

    public FleetIndex fleet() {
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

    public MemberDemands demands() {
        return demands;
    }

    public WorkloadFit fit() {
        return fit;
    }

    public QuotaAllowance quota() {
        return quota;
    }

    public MemberCluster member(int cluster) {
        return fleet.member(cluster);
    }

    /** Returns true if the workload is assigned to the cluster, possibly with zero replicas. */
    public boolean isAssignedTo(int cluster) {
        return replicas[cluster] != NOT_ASSIGNED;
    }

    /** Returns true if the workload is assigned to at least one cluster. */
    public boolean isPlaced() {
        return request.current()
                .filter(placement -> !placement.spec().clusters().isEmpty())
                .isPresent();
    }

    /**
     * Returns the minimum replicas that a new cluster must take: all of them for a Job in Divide
     * mode, which cannot be split, and otherwise one.
     */
    public int minimumShare() {
        return request.workload().ref().isBatch()
                        && request.policy().spec().replicas().mode() == ReplicaRule.Mode.Divide
                ? Math.max(1, request.workload().replicas())
                : 1;
    }

    /** Returns the replicas currently assigned to a cluster, except stuck ones. */
    public int replicasOn(int cluster) {
        return Math.max(0, replicas[cluster]);
    }
}
