package dev.portolan.scheduler.fleet;

import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.policy.QuotaLimit;
import dev.portolan.model.quantity.ResourceVector;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * The number of a workload's replicas that its namespace's quotas admit. Assigned replicas stay
 * admitted even if a quota is lowered. Immutable.
 */
public final class QuotaAllowance {
    private final ResourceVector pod;
    private final int[] current;
    private final int maxTotal;
    private final @Nullable QuotaLimit tightest;

    /** Empty if no quota has per-cluster limits. */
    private final int[] maxByCluster;

    private final @Nullable QuotaLimit[] tightestByCluster;

    /**
     * @param current the assigned replicas by cluster
     */
    QuotaAllowance(FleetIndex fleet, PlacementRequest request, int[] current) {
        this.pod = request.workload().request();
        this.current = current;
        boolean hasReplicas = request.workload().replicas() > 0;
        boolean hasClusterLimits =
                hasReplicas
                        && request.quotas().stream().anyMatch(limit -> limit.cluster().isPresent());
        this.maxByCluster = new int[hasClusterLimits ? fleet.size() : 0];
        this.tightestByCluster = new @Nullable QuotaLimit[maxByCluster.length];
        Arrays.fill(maxByCluster, Integer.MAX_VALUE);
        int fits = Integer.MAX_VALUE;
        @Nullable QuotaLimit tightestSoFar = null;
        for (QuotaLimit limit : request.quotas()) {
            int admitted = hasReplicas ? limit.maxReplicas(pod) : Integer.MAX_VALUE;
            int cluster = limit.cluster().map(fleet::indexOf).orElse(-1);
            if (limit.cluster().isEmpty() && admitted < fits) {
                fits = admitted;
                tightestSoFar = limit;
            } else if (hasClusterLimits && cluster >= 0 && admitted < maxByCluster[cluster]) {
                maxByCluster[cluster] = admitted;
                tightestByCluster[cluster] = limit;
            }
        }
        this.maxTotal = (int) Math.max(fits, Math.min(Integer.MAX_VALUE, sum(current)));
        this.tightest = tightestSoFar;
    }

    private static long sum(int[] replicas) {
        return IntStream.of(replicas).asLongStream().sum();
    }

    /** Returns true if no quota limits this workload. */
    public boolean isUnlimited() {
        return maxTotal == Integer.MAX_VALUE && maxByCluster.length == 0;
    }

    /** Returns the maximum replicas over all clusters. */
    public int maxTotal() {
        return maxTotal;
    }

    /** Returns the maximum replicas on one cluster. */
    public int maxOn(int cluster) {
        return maxByCluster.length == 0
                ? Integer.MAX_VALUE
                : Math.max(maxByCluster[cluster], current[cluster]);
    }

    /**
     * Describes the tightest federation-wide quota: its usage, the request, and the replicas that
     * fit.
     *
     * @param desired the replicas that would be placed without the quota; more than {@link
     *     #maxTotal}
     */
    public String explainLimit(int desired) {
        return tightest == null ? "" : describe(tightest, desired, maxTotal);
    }

    /** Describes the quota that limits a cluster, whether per-cluster or federation-wide. */
    public String explainLimitOn(int cluster, int desired) {
        @Nullable QuotaLimit limit = maxByCluster.length == 0 ? null : tightestByCluster[cluster];
        return limit == null || maxOn(cluster) > maxTotal
                ? explainLimit(desired)
                : describe(limit, desired, maxOn(cluster));
    }

    private String describe(QuotaLimit limit, int desired, int fits) {
        return limit.rejectionMessage(pod.times(desired))
                + ", fits "
                + fits
                + " of "
                + desired
                + (desired == 1 ? " replica" : " replicas");
    }
}
