package dev.portolan.model.policy;

import com.fasterxml.jackson.annotation.JsonInclude;

import dev.portolan.model.schema.Defaulted;
import dev.portolan.model.schema.OpenApi;

import java.util.List;

/**
 * The part of a placement policy that distributes replicas among the chosen clusters.
 *
 * @param mode Duplicate runs all replicas in each cluster. Divide splits them among the clusters
 * @param division the strategy for Divide: by static weights (Weighted), by free capacity
 *     (Capacity), into as few clusters as possible (Pack), equally (Even), or with the arithmetic
 *     of a ReplicaSchedulingPreference, which gives the minimums first and divides the rest by
 *     weight (KubeFed)
 * @param perCluster the weights and bounds of individual clusters, for Divide. The first matching
 *     entry applies. With Weighted and KubeFed, a cluster that no entry matches gets no replicas
 * @param allOrNothing whether a workload that is not running yet stays unplaced unless all its
 *     replicas fit
 * @param rescheduling the conditions under which running replicas move: whenever another cluster or
 *     division is better (Always), only if they may not stay (IfRequired), or on an edit or a
 *     rebalance, but not because a cluster joins or changes (OnEdit). A drain and a failover apply
 *     regardless
 */
public record ReplicaRule(
        @Defaulted Mode mode,
        @Defaulted Division division,
        List<PerCluster> perCluster,
        @Defaulted boolean allOrNothing,
        @Defaulted Rescheduling rescheduling) {
    public static final ReplicaRule DUPLICATE = new ReplicaRule(Mode.Duplicate, Division.Capacity);

    /** Creates a rule without weights and bounds that allows partial placement. */
    public ReplicaRule(Mode mode, Division division) {
        this(mode, division, List.of(), false, Rescheduling.Always);
    }

    /** The conditions under which running replicas move. */
    public enum Rescheduling {
        /** Whenever another cluster or division has become better. */
        Always,
        /** Only if they may not stay. */
        IfRequired,
        /** On an edit or a rebalance, but not because a cluster joins or changes. */
        OnEdit
    }

    public enum Mode {
        Duplicate,
        Divide
    }

    public enum Division {
        /** In proportion to the static weights. */
        Weighted,
        /** In proportion to free capacity. */
        Capacity,
        /** Into as few clusters as possible, best cluster first. */
        Pack,
        /** Equally, as far as capacity allows. */
        Even,
        /** As KubeFed v2 does: the minimums first, then the rest by the static weights. */
        KubeFed;

        /** Returns true if the static weights decide the shares, and not scores or capacity. */
        public boolean usesWeights() {
            return this == Weighted || this == KubeFed;
        }

        /**
         * Returns true if free capacity only caps the shares, and does not otherwise affect them.
         */
        public boolean fixesShares() {
            return usesWeights() || this == Even;
        }
    }

    /**
     * The weight and the replica bounds of each matching cluster.
     *
     * @param clusters the clusters to which this entry applies. Defaults to all
     * @param weight the static weight, for Weighted and KubeFed
     * @param min the minimum number of replicas. The best clusters get theirs first
     * @param max the maximum number of replicas. Leave it out for no limit. Java: 0 if absent
     */
    public record PerCluster(
            ClusterAffinity clusters,
            @Defaulted @OpenApi(minimum = 0) Integer weight,
            @Defaulted @OpenApi(minimum = 0) int min,
            @OpenApi(minimum = 1) @JsonInclude(JsonInclude.Include.NON_DEFAULT) int max) {
        public PerCluster {
            clusters = clusters == null ? ClusterAffinity.ANY : clusters;
            weight = weight == null ? 1 : weight;
            if (weight < 0) {
                throw new IllegalArgumentException(
                        "a weight must not be negative, but is " + weight);
            }
            if (min < 0 || max < 0 || (max > 0 && min > max)) {
                throw new IllegalArgumentException(
                        "invalid replica limits min "
                                + min
                                + " and max "
                                + max
                                + ": neither may be negative, and min must not exceed max");
            }
        }

        public PerCluster withoutBounds() {
            return new PerCluster(clusters, weight, 0, 0);
        }
    }

    public ReplicaRule {
        mode = mode == null ? Mode.Duplicate : mode;
        division = division == null ? Division.Capacity : division;
        perCluster = List.copyOf(perCluster);
        rescheduling = rescheduling == null ? Rescheduling.Always : rescheduling;
    }

    /** Returns true if only the clusters that {@link #perCluster} matches get replicas. */
    public boolean hasWeights() {
        return mode == Mode.Divide && division.usesWeights() && !perCluster.isEmpty();
    }

    /** Returns true if any cluster has a minimum or a maximum. */
    public boolean hasBounds() {
        return mode == Mode.Divide
                && perCluster.stream().anyMatch(entry -> entry.min() > 0 || entry.max() > 0);
    }

    /** Returns true if replicas stay on an eligible cluster even if another would be better. */
    public boolean avoidsDisruption() {
        return rescheduling == Rescheduling.IfRequired;
    }
}
