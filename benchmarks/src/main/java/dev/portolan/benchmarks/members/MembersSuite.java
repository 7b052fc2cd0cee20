package dev.portolan.benchmarks.members;

import dev.portolan.benchmarks.BenchmarkSuite;
import dev.portolan.benchmarks.ResultRow;

import java.util.function.Consumer;

/**
 * The suite {@code portolan bench members}. It measures one simulated member cluster over HTTP with
 * an in-memory control store, then runs the fleet, autoscaler, lost-member and idle suites. A full
 * run adds the real clusters of the {@link BenchmarkLab}.
 *
 * <p>The goals are Karmada's published results (v1.3, 100 clusters, few objects at a time) where
 * those exist, and otherwise our own.
 */
public final class MembersSuite implements BenchmarkSuite {
    private static final String KARMADA =
            "not comparable, one simulated member here; Karmada v1.3 with 100 clusters, published:"
                    + " ";
    private static final double KARMADA_APPLY_P50_MILLIS = 706;
    private static final double KARMADA_APPLY_P99_MILLIS = 1_298;
    private static final double KARMADA_JOIN_P50_MILLIS = 5_356;
    private static final double GOAL_ENDPOINT_P50_MILLIS = 100;
    private static final double GOAL_ENDPOINT_P99_MILLIS = 300;

    @Override
    public String name() {
        return "members";
    }

    @Override
    public void run(boolean quick, Consumer<ResultRow> rows) throws Exception {
        try (SingleMemberFixture member = SingleMemberFixture.start(20)) {
            LatencySamples reported =
                    new EndpointLatencyBenchmark(member).measure(quick ? 50 : 500);
            String endpoint =
                    "endpoint ready in a member to MemberService in the store, p%s (own goal)";
            rows.accept(percentileRow(endpoint, reported, 50, GOAL_ENDPOINT_P50_MILLIS));
            rows.accept(percentileRow(endpoint, reported, 99, GOAL_ENDPOINT_P99_MILLIS));
        }
        try (SingleMemberFixture member = SingleMemberFixture.start(20)) {
            LatencySamples applied =
                    new PropagationLatencyBenchmark(member).measure(quick ? 30 : 200);
            String workload = "commit of a Placement to the Deployment in the member, p%s";
            rows.accept(karmadaRow(workload, applied, 50, KARMADA_APPLY_P50_MILLIS));
            rows.accept(karmadaRow(workload, applied, 99, KARMADA_APPLY_P99_MILLIS));
        }
        try (SingleMemberFixture member = SingleMemberFixture.start(MemberJoinBenchmark.NODES)) {
            LatencySamples joined = new MemberJoinBenchmark(member).measure(quick ? 1 : 9);
            String join =
                    "join of a member with 1,000 nodes and 10,000 pods to Ready with its"
                            + " inventory, p%s";
            rows.accept(karmadaRow(join, joined, 50, KARMADA_JOIN_P50_MILLIS));
        }
        new FleetSuite().run(quick, rows);
        new AutoscalerSuite().run(quick, rows);
        new LostMemberSuite().run(quick, rows);
        new IdleMembersSuite().run(quick, rows);
        if (!quick) {
            new RealMembersSuite().run(false, rows);
        }
    }

    private static ResultRow percentileRow(
            String label, LatencySamples samples, int percentile, double goal) {
        return ResultRow.atMost(
                label.formatted(percentile), samples.quantile(percentile / 100.0), "ms", goal);
    }

    private static ResultRow karmadaRow(
            String label, LatencySamples samples, int percentile, double published) {
        return percentileRow(label, samples, percentile, published)
                .withPeer(KARMADA + Math.round(published) + " ms");
    }
}
