package dev.portolan.scheduler.filter;

import dev.portolan.scheduler.fleet.SchedulingContext;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;

/**
 * The combined filter results of all clusters in one decision. On a cluster that has the workload,
 * the strictest result wins, and the earlier filter on a tie. On other clusters, the first
 * rejection wins. Not thread-safe.
 */
public final class FilterResults {
    private static final byte NO_FILTER = -1;

    private final SchedulingContext context;
    private final List<ClusterFilter> filters;
    private final FilterResult[] strictest;
    private final byte[] rejectingFilter;
    private byte currentFilter;

    private FilterResults(SchedulingContext context, List<ClusterFilter> filters) {
        this.context = context;
        this.filters = filters;
        this.strictest = new FilterResult[context.clusterCount()];
        this.rejectingFilter = new byte[context.clusterCount()];
        Arrays.fill(strictest, FilterResult.ALLOW);
        Arrays.fill(rejectingFilter, NO_FILTER);
    }

    /** Runs the filters in order. Supports at most 127. */
    public static FilterResults evaluate(SchedulingContext context, List<ClusterFilter> filters) {
        FilterResults results = new FilterResults(context, filters);
        for (ClusterFilter filter : filters) {
            filter.apply(context, results);
            results.currentFilter++;
        }
        return results;
    }

    /**
     * Returns true if a cluster's result can still change. Expensive filters use this to skip
     * clusters.
     */
    public boolean needsEvaluation(int cluster) {
        return rejectingFilter[cluster] == NO_FILTER || context.isAssignedTo(cluster);
    }

    /** Records a rejection by the filter that is currently running. */
    public void reject(int cluster, FilterResult result) {
        if (result.isStricterThan(strictest[cluster]) && needsEvaluation(cluster)) {
            strictest[cluster] = result;
            rejectingFilter[cluster] = currentFilter;
        }
    }

    public FilterResult get(int cluster) {
        return strictest[cluster];
    }

    /** Returns the filter that determined a cluster's result, or null if all filters allow it. */
    public @Nullable ClusterFilter rejectedBy(int cluster) {
        return rejectingFilter[cluster] == NO_FILTER ? null : filters.get(rejectingFilter[cluster]);
    }

    /** Counts the rejected clusters that match, by filter, in the order of the filters. */
    public Map<ClusterFilter, Integer> countRejections(IntPredicate isCounted) {
        int[] counts = new int[filters.size()];
        for (int c = 0; c < rejectingFilter.length; c++) {
            if (rejectingFilter[c] != NO_FILTER && isCounted.test(c)) {
                counts[rejectingFilter[c]]++;
            }
        }
        Map<ClusterFilter, Integer> rejections = new LinkedHashMap<>();
        for (int i = 0; i < counts.length; i++) {
            if (counts[i] > 0) {
                rejections.put(filters.get(i), counts[i]);
            }
        }
        return rejections;
    }
}
