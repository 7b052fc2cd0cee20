package dev.portolan.scheduler.fleet;

import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.policy.QuotaLimit;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.MessageText;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The number of a workload's replicas that its namespace's quotas admit. Assigned replicas stay
 * admitted even if a quota is lowered. If the pods differ in size between clusters, a
 * federation-wide quota limits the total only through a {@link Cap}. Immutable.
 */
public final class QuotaAllowance {
    private final ResourceVector pod;
    private final MemberDemands demands;
    private final Optional<Cap> cap;
    private final int[] current;
    private final int maxTotal;
    private final @Nullable QuotaLimit tightest;

    /** Empty if the quotas treat all clusters alike. */
    private final int[] maxByCluster;

    private final @Nullable QuotaLimit[] tightestByCluster;

    /**
     * A bound on the replicas of a workload whose pods differ in size between clusters.
     *
     * @param limit the federation-wide limit that calls for the bound
     * @param asked the resources that the workload would reserve without the bound
     * @param onlyCheapest whether a cluster gets new replicas only if no running one is smaller
     */
    public record Cap(int replicas, QuotaLimit limit, ResourceVector asked, boolean onlyCheapest) {}

    /**
     * @param context a context that is complete but for its quota
     */
    QuotaAllowance(SchedulingContext context, Optional<Cap> cap) {
        PlacementRequest request = context.request();
        this.pod = request.workload().request();
        this.demands = context.demands();
        this.cap = cap;
        this.current = new int[context.clusterCount()];
        long assigned = 0;
        for (int c = 0; c < current.length; c++) {
            current[c] = context.replicasOn(c);
            assigned += current[c];
        }
        boolean hasReplicas = demands.hasReplicas();
        boolean hasClusterLimits =
                hasReplicas
                        && request.quotas().stream()
                                .anyMatch(limit ->
                                        limit.cluster().isPresent() || demands.requestsDiffer());
        this.maxByCluster = new int[hasClusterLimits ? current.length : 0];
        this.tightestByCluster = new @Nullable QuotaLimit[maxByCluster.length];
        Arrays.fill(maxByCluster, Integer.MAX_VALUE);
        int fits = cap.map(Cap::replicas).orElse(Integer.MAX_VALUE);
        @Nullable QuotaLimit tightestSoFar = cap.map(Cap::limit).orElse(null);
        for (int i = 0; hasReplicas && i < request.quotas().size(); i++) {
            QuotaLimit limit = request.quotas().get(i);
            if (limit.cluster().isPresent()) {
                int cluster = context.fleet().indexOf(limit.cluster().get());
                if (cluster >= 0) {
                    restrict(cluster, limit.maxReplicas(demands.on(cluster).request()), limit);
                }
            } else if (demands.requestsDiffer()) {
                closeCostlyClusters(limit, context.minimumShare());
            } else if (limit.maxReplicas(pod) < fits) {
                fits = limit.maxReplicas(pod);
                tightestSoFar = limit;
            }
        }

        this.maxTotal = Math.clamp(assigned, fits, Integer.MAX_VALUE);
        this.tightest = tightestSoFar;
    }

    private void restrict(int cluster, int admitted, QuotaLimit limit) {
        if (admitted < maxByCluster[cluster]) {
            maxByCluster[cluster] = admitted;
            tightestByCluster[cluster] = limit;
        }
    }

    /** Admits no new replicas where the pods are too large for a federation-wide limit. */
    private void closeCostlyClusters(QuotaLimit limit, int minimumShare) {
        long largest =
                cap.filter(Cap::onlyCheapest).isEmpty()
                        ? Long.MAX_VALUE
                        : IntStream.range(0, current.length)
                                .filter(c -> current[c] > 0)
                                .mapToLong(c -> amount(limit, c))
                                .min()
                                .orElse(0);
        for (int c = 0; c < current.length; c++) {
            if (limit.maxReplicas(demands.on(c).request()) < minimumShare
                    || amount(limit, c) > largest) {
                restrict(c, 0, limit);
            }
        }
    }

    private long amount(QuotaLimit limit, int cluster) {
        return demands.on(cluster).request().amount(limit.hard().resource());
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
        return tightest == null
                ? ""
                : describe(
                        tightest,
                        cap.map(Cap::asked).orElseGet(() -> pod.times(desired)),
                        maxTotal);
    }

    /** Describes the quota that limits a cluster, whether per-cluster or federation-wide. */
    public String explainLimitOn(int cluster, int desired) {
        @Nullable QuotaLimit limit = maxByCluster.length == 0 ? null : tightestByCluster[cluster];
        return limit == null || maxOn(cluster) > maxTotal
                ? explainLimit(desired)
                : describe(limit, demands.on(cluster).request().times(desired), maxOn(cluster));
    }

    private static String describe(QuotaLimit limit, ResourceVector asked, int fits) {
        return limit.rejectionMessage(asked)
                + ", so it admits "
                + (fits == 0 ? "none" : "only " + MessageText.count(fits, "replica"));
    }
}
