package dev.portolan.scheduler.filter;

import dev.portolan.scheduler.fleet.SchedulingContext;

/**
 * A hard scheduling constraint, like a kube-scheduler filter plugin. Each filter runs once per
 * decision over all clusters, in the profile's order. Implementations are pure.
 */
public interface ClusterFilter {
    /** Returns the short name under which rejections are reported. */
    String name();

    /** Returns true if the verdict on a rejected cluster still says how many pods would fit. */
    default boolean reportsFit() {
        return false;
    }

    /** Records a result for every cluster that the filter rejects. */
    void apply(SchedulingContext context, FilterResults results);

    /**
     * Explains a rejection to the manifest's author, with the cluster's numbers, in a clause that
     * can follow "because". Called only for rejected clusters.
     */
    String explainRejection(SchedulingContext context, int cluster);

    /**
     * Returns the words that complete "3 clusters are excluded", such as {@code for lack of
     * capacity}. They must suit any number, and contain no semicolon.
     */
    String summarizeRejections(SchedulingContext context);

    /**
     * Returns a reason for waiting that is independent of any one cluster, or the empty string.
     * Called only if the workload fits nowhere.
     */
    default String waitReason(SchedulingContext context) {
        return "";
    }
}
