package dev.portolan.scheduler;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.fixture.MemberClusterFixture;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.placement.Plan;
import dev.portolan.scheduler.fleet.SchedulingContext;
import dev.portolan.scheduler.score.ClusterScorer;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Test support for running the cases of other schedulers against this one. */
final class SchedulerConformance {
    /**
     * A case in which Portolan deliberately differs.
     *
     * @param rationale a summary of the reason in docs/decisions/0006
     * @param ours Portolan's result
     */
    record KnownDifference(String rationale, String ours) {}

    /** Returns the scores that a case specifies, and 0 for other clusters. */
    record FixedScorer(Map<String, Double> scores) implements ClusterScorer {
        @Override
        public String name() {
            return "given";
        }

        @Override
        public double weight(PlacementRequest request) {
            return 1;
        }

        @Override
        public double[] score(SchedulingContext context, int[] clusters) {
            double[] values = new double[clusters.length];
            for (int i = 0; i < values.length; i++) {
                values[i] = scores.getOrDefault(context.member(clusters[i]).name().value(), 0.0);
            }
            return values;
        }

        @Override
        public String explain(SchedulingContext context, int cluster) {
            return "fixed by the test case";
        }
    }

    private SchedulerConformance() {}

    /** Returns a scheduler that ranks clusters only by the given scores. */
    static Scheduler rankingBy(Map<String, Double> scores) {
        SchedulerProfile standard = SchedulerProfile.standard();
        return new Scheduler(
                new SchedulerProfile(
                        standard.filters(),
                        List.of(new FixedScorer(scores)),
                        standard.divisions()));
    }

    /** Gives the cluster capacity for the given number of one-core pods. */
    static MemberClusterFixture withPodCapacity(MemberClusterFixture cluster, int pods) {
        return pods == 0 ? cluster.withoutNodes() : cluster.withNodes(pods, 1, 4);
    }

    static Map<String, Integer> shares(Plan plan) {
        Map<String, Integer> shares = new TreeMap<>();
        for (ClusterReplicas share : plan.clusters()) {
            shares.put(share.cluster().value(), share.replicas());
        }
        return shares;
    }

    /**
     * Asserts that the result matches upstream or a known difference. Also fails if a known
     * difference is obsolete.
     */
    static void assertConforms(
            String id,
            String ours,
            String upstream,
            Map<String, KnownDifference> knownDifferences) {
        KnownDifference difference = knownDifferences.get(id);
        if (difference == null) {
            assertThat(ours).as(id).isEqualTo(upstream);
        } else {
            assertThat(ours).as("%s: %s", id, difference.rationale()).isEqualTo(difference.ours());
            assertThat(ours)
                    .as("%s now matches upstream; remove it from the known differences", id)
                    .isNotEqualTo(upstream);
        }
    }
}
