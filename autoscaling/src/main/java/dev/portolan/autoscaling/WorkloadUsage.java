package dev.portolan.autoscaling;

import dev.portolan.model.autoscale.ObservedPod;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.metrics.MetricQuery;
import dev.portolan.model.metrics.MetricResult;
import dev.portolan.model.view.ResourceMetricsSource.PodUsage;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The pods of one workload in all members, with their samples.
 *
 * @param placedReplicas the template's count from which the members' shares were computed
 * @param members the members that have a share or a copy
 * @param results the results of the autoscaler's queries
 */
record WorkloadUsage(
        int placedReplicas, List<Member> members, Map<MetricQuery, MetricResult> results) {
    WorkloadUsage {
        members = List.copyOf(members);
        results = Map.copyOf(results);
    }

    /**
     * One member's part.
     *
     * @param copyReplicas the desired count of the copy, or the share if that is unknown
     * @param autoscaler the name of a HorizontalPodAutoscaler in the member that targets the copy
     * @param problem the reason why pods or samples are missing
     */
    record Member(
            ClusterName name,
            int share,
            int copyReplicas,
            List<Pod> pods,
            Optional<String> autoscaler,
            Optional<String> problem) {
        Member {
            pods = List.copyOf(pods);
        }
    }

    /** A pod and its latest sample. */
    record Pod(ObservedPod state, Optional<PodUsage> sample) {}

    /**
     * Returns true if one replica of the template stands for several pods, as under {@code mode:
     * Duplicate}.
     */
    boolean isDuplicated() {
        return members.stream().mapToLong(Member::share).sum() > placedReplicas;
    }

    /**
     * Returns the count with which the template would run as many pods as the members' autoscalers
     * do now.
     */
    int replicasOfCopies() {
        var counts = members.stream().mapToLong(Member::copyReplicas).summaryStatistics();
        return Math.clamp(isDuplicated() ? counts.getMax() : counts.getSum(), 0, Integer.MAX_VALUE);
    }
}
