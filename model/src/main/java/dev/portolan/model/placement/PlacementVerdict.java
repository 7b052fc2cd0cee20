package dev.portolan.model.placement;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonInclude;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.schema.OpenApi;
import dev.portolan.model.schema.Required;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The scheduler's filter and score results for one cluster, which explain a placement to the user.
 *
 * @param cluster the name of the member cluster
 * @param replicas the number of replicas assigned to the cluster
 * @param fits the number of replicas that would fit. Absent if it was not computed
 * @param total the weighted sum of the scores, from 0 to 100
 * @param scores the individual scores. Java: empty if rejected
 * @param refusedBy the filter that rejected the cluster. Empty if none did
 * @param reason an explanation of the rejection or the assignment
 */
@JsonInclude(JsonInclude.Include.ALWAYS)
public record PlacementVerdict(
        @Required ClusterName cluster,
        int replicas,
        @JsonInclude(JsonInclude.Include.NON_ABSENT) @OpenApi(minimum = 0) Optional<Integer> fits,
        double total,
        List<Score> scores,
        String refusedBy,
        String reason) {
    /** The {@code refusedBy} of a cluster that does not serve the workload's kind. */
    public static final String KIND_NOT_SERVED = "api";

    /** The {@code refusedBy} of a cluster that the policy's author may not use. */
    public static final String NOT_PERMITTED = "permission";

    /** The {@code refusedBy} of a cluster with a taint that the policy does not tolerate. */
    public static final String TAINTED = "taint";

    /**
     * The {@code refusedBy} of a cluster that the policy's affinity, groups or weights leave out.
     */
    public static final String LEFT_OUT = "affinity";

    /** The {@code refusedBy} of a cluster that is not ready. */
    public static final String NOT_READY = "readiness";

    /** The {@code refusedBy} of a cluster for which an override fails. */
    public static final String OVERRIDE_FAILS = "overrides";

    /** The {@code refusedBy} of a cluster that is not the primary of the protected volumes. */
    public static final String NOT_PRIMARY = "primary";

    /** The {@code refusedBy} of a cluster that lacks the workload's volumes. */
    public static final String LACKS_VOLUMES = "volume-affinity";

    /** The {@code refusedBy} of a cluster without a node that the pods may run on. */
    public static final String NO_ELIGIBLE_NODE = "nodes";

    /** The {@code refusedBy} of a cluster where the pods stay pending, or are refused. */
    public static final String PODS_STUCK = "pending";

    /** The {@code refusedBy} of a cluster where the pods would exceed a PlacementQuota. */
    public static final String OVER_QUOTA = "quota";

    /** The {@code refusedBy} of a cluster that has no free capacity for a pod. */
    public static final String FULL = "capacity";

    /** The {@code refusedBy} of a cluster in which it is another Job's turn. */
    public static final String NOT_ITS_TURN = "turn";

    private static final Set<String> DATA_LOCALITY_FILTERS = Set.of(NOT_PRIMARY, LACKS_VOLUMES);

    private static final Set<String> ROOM_FILTERS =
            Set.of(NO_ELIGIBLE_NODE, PODS_STUCK, OVER_QUOTA, FULL);

    public PlacementVerdict {
        scores = List.copyOf(scores);
        reason = MessageText.abbreviate(reason);
    }

    /** Returns true if a taint, RBAC or the policy itself keeps the workload from the cluster. */
    @JsonIgnore
    public boolean isBarred() {
        return refusedBy.equals(NOT_PERMITTED)
                || refusedBy.equals(TAINTED)
                || refusedBy.equals(LEFT_OUT);
    }

    /**
     * Returns true if the cluster is allowed, or refused only because the workload's data is
     * elsewhere.
     */
    public boolean allowsWithData() {
        return refusedBy.isEmpty() || DATA_LOCALITY_FILTERS.contains(refusedBy);
    }

    /**
     * Returns true if the cluster has no usable node, capacity or quota for the pods, which can
     * change at any time.
     */
    public boolean lacksRoom() {
        return ROOM_FILTERS.contains(refusedBy);
    }

    /**
     * Returns the verdict for a cluster that the policy leaves out. That outranks a lack of data or
     * room, which a reader would take for the only obstacle.
     */
    public PlacementVerdict leftOut(String cause) {
        return allowsWithData() || lacksRoom()
                ? new PlacementVerdict(cluster, 0, Optional.empty(), 0, List.of(), LEFT_OUT, cause)
                : this;
    }

    /** Returns the verdict with its assigned replicas withdrawn. */
    PlacementVerdict heldBack(String cause) {
        return replicas == 0
                ? this
                : new PlacementVerdict(
                        cluster, 0, fits, total, scores, refusedBy, "held back: " + cause);
    }

    /**
     * The cluster's score on one criterion.
     *
     * @param name the scoring criterion
     * @param value 0 (worst) to 100 (best)
     * @param weight the weight of the score in the total
     * @param detail the underlying measurement with its unit. Java: such as {@code 11.3 ms to
     *     eu-west-1}
     */
    @JsonInclude(JsonInclude.Include.ALWAYS)
    public record Score(String name, double value, double weight, String detail) {}
}
