package dev.portolan.scheduler.fleet;

import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.policy.QuotaLimit;
import dev.portolan.model.quantity.ResourceVector;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.stream.IntStream;

/**
 * The number of a workload's replicas that its namespace's quotas admit. Assigned replicas stay admitted even if a quota is lowered. Immutable.
 */
public final class Allowance {
    private final ResourceVector pod;
    private final int[] current;
    private final int inAll;
    private final @Nullable QuotaLimit tightest;

    /**
 * Empty if no quota has per-cluster limits.
 */
    private final int[] on;

    private final @Nullable QuotaLimit[] tightestOn;

    /**
 * @param current the assigned replicas by cluster
 */
    Allowance(Fleet fleet, PlacementRequest request, int[] current) {
        this.pod = request.workload().request();
        this.current = current;
        boolean counts = request.workload().replicas() > 0;
        boolean byCluster =
                counts && request.quotas().stream().anyMatch(limit -> limit.cluster().isPresent());
        this.on = new int[byCluster ? fleet.size() : 0];
        this.tightestOn = new @Nullable QuotaLimit[on.length];
        Arrays.fill(on, Integer.MAX_VALUE);
        int fits = Integer.MAX_VALUE;
        @Nullable QuotaLimit least = null;
        for (QuotaLimit limit : request.quotas()) {
            int admitted = counts ? limit.fits(pod) : Integer.MAX_VALUE;
            int cluster = limit.cluster().map(fleet::position).orElse(-1);
            if (limit.cluster().isEmpty() && admitted < fits) {
                fits = admitted;
                least = limit;
            } else if (byCluster && cluster >= 0 && admitted < on[cluster]) {
                on[cluster] = admitted;
                tightestOn[cluster] = limit;
            }
        }
        this.inAll = (int) Math.max(fits, Math.min(Integer.MAX_VALUE, sum(current)));
        this.tightest = least;
    }

    private static long sum(int[] replicas) {
        return IntStream.of(replicas).asLongStream().sum();
    }

    /**
 * Returns true if no quota limits this workload.
 */
    public boolean isUnlimited() {
        return inAll == Integer.MAX_VALUE && on.length == 0;
    }

    /**
 * Returns the maximum replicas over all clusters.
 */
    public int inAll() {
        return inAll;
    }

    /**
 * Returns the maximum replicas on one cluster.
 */
    public int on(int cluster) {
        return on.length == 0 ? Integer.MAX_VALUE : Math.max(on[cluster], current[cluster]);
    }

    /**
 * Describes the tightest federation-wide quota: its usage, the request, and the replicas that fit.
 * @param wanted the replicas that would be placed without the quota; more than {@link #inAll}
 */
    public String refusal(int wanted) {
        return tightest == null ? "" : words(tightest, wanted, inAll);
    }

    /**
 * Describes the quota that limits a cluster, whether per-cluster or federation-wide.
 */
    public String refusalOn(int cluster, int wanted) {
        @Nullable QuotaLimit limit = on.length == 0 ? null : tightestOn[cluster];
        return limit == null || on(cluster) > inAll
                ? refusal(wanted)
                : words(limit, wanted, on(cluster));
    }

    private String words(QuotaLimit limit, int wanted, int fits) {
        return limit.refusal(pod.times(wanted))
                + ", fits "
                + fits
                + " of "
                + wanted
                + (wanted == 1 ? " replica" : " replicas");
    }
}
