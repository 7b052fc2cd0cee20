package dev.portolan.scheduler;

import dev.portolan.model.policy.ClusterAffinity;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.workload.WorkloadRef;
import dev.portolan.scheduler.divide.DivisionSlot;
import dev.portolan.scheduler.divide.KubeFedPlanner;
import dev.portolan.scheduler.divide.ReplicaAllocation;
import dev.portolan.scheduler.explain.ClusterRanking;
import dev.portolan.scheduler.fleet.ClusterPreferences;
import dev.portolan.scheduler.fleet.SchedulingContext;

import java.util.Arrays;
import java.util.BitSet;

/**
 * Applies {@link KubeFedPlanner} to a policy with {@code division: KubeFed}. Filters and capacity
 * cap the clusters as in any division, but scores play no part. For one decision and thread.
 */
final class KubeFedDivision {
    private final ClusterRanking ranking;
    private final SchedulingContext context;
    private final ReplicaRule rule;
    private final ClusterPreferences preferences;

    KubeFedDivision(ClusterRanking ranking) {
        this.ranking = ranking;
        this.context = ranking.context();
        this.rule = context.request().policy().spec().replicas();
        this.preferences = context.preferences();
    }

    /** Adds as many of the replicas as fit on the group's clusters to the allocation. */
    void divide(int replicas, BitSet group, ReplicaAllocation allocation) {
        int[] clusters =
                group.stream().filter(c -> preferences.isListed(c) && takesPart(c)).toArray();

        WorkloadRef workload = context.request().workload().ref();
        int[] shares =
                KubeFedPlanner.plan(
                        replicas,
                        Arrays.stream(clusters).mapToObj(this::preference).toList(),
                        workload.namespace() + "/" + workload.name());
        for (int i = 0; i < clusters.length; i++) {
            allocation.add(clusters[i], shares[i]);
        }
    }

    /**
     * As in KubeFed, the weight of a ready cluster affects the rounding even if the cluster can
     * take nothing. That includes a cluster excluded by name, which stands for {@code maxReplicas:
     * 0}.
     */
    private boolean takesPart(int cluster) {
        ClusterAffinity affinity = context.request().policy().spec().clusterAffinity();
        return ranking.isCandidate(cluster)
                || (context.fleet().isReady(cluster)
                        && (context.fleet().allowed(affinity).get(cluster)
                                || affinity.exclude().contains(context.member(cluster).name())));
    }

    private KubeFedPlanner.Preference preference(int cluster) {
        return new KubeFedPlanner.Preference(
                context.member(cluster).name().value(),
                new DivisionSlot(
                        Math.min(ranking.maxReplicas(cluster), preferences.max(cluster)),
                        rule.avoidsDisruption() ? context.replicasOn(cluster) : 0,
                        preferences.weight(cluster)),
                preferences.min(cluster));
    }
}
