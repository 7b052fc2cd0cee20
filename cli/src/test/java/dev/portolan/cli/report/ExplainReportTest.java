package dev.portolan.cli.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.placement.UnhealthyMember;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.Revision;
import dev.portolan.scheduler.SchedulerProfile;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Tests the output of {@code portolan explain}. A verdict holds one cluster's scores, or the filter
 * that rejected it. The stored decision is from revision 17, and a dry run at revision 40 shows
 * what the scheduler would decide now.
 */
class ExplainReportTest {
    private static final ClusterName FRA = new ClusterName("aws-frankfurt");
    private static final ClusterName TYO = new ClusterName("gcp-tokyo");

    @Test
    void listsEachClusterWithScoresOrRejectionReason() {
        PlacementVerdict chosen =
                new PlacementVerdict(
                        FRA,
                        2,
                        Optional.of(40),
                        87.25,
                        List.of(
                                new PlacementVerdict.Score(
                                        "latency", 91, 2, "11.3 ms to the clients")),
                        "",
                        "");
        PlacementVerdict refused =
                new PlacementVerdict(
                        TYO,
                        0,
                        Optional.empty(),
                        0,
                        List.of(),
                        "affinity",
                        "label area is apac, not emea");

        assertThat(
                        ExplainReport.of(
                                placement(List.of(refused, chosen), List.of()),
                                Optional.empty(),
                                Optional.empty(),
                                VerdictTable.BRIEF))
                .isEqualTo(
                        """
                        deployment/cart in boutique: aws-frankfurt=2
                          why      2 replicas in 1 cluster
                          policy   PlacementPolicy boutique/web
                          decided  at revision 17

                          CLUSTER        REPLICAS  FITS  SCORE  LATENCY
                          aws-frankfurt  2         40    87.3   91
                          gcp-tokyo      -         -     -      -

                          gcp-tokyo (affinity filter): label area is apac, not emea
                        """);
    }

    @Test
    void showsOnlyCurrentScoresIfDecisionIsUnchanged() {
        Placement original = placement(List.of(verdict(FRA, "0.0 ms to redis")), List.of());
        DecisionDetails current =
                new DecisionDetails(
                        new Revision(40),
                        "",
                        List.of(new ClusterReplicas(FRA, 2)),
                        List.of(verdict(FRA, "17.1 ms to redis")));

        assertThat(
                        ExplainReport.of(
                                original,
                                Optional.empty(),
                                Optional.of(current),
                                VerdictTable.DETAILED))
                .contains(
                        """
                          decided  at revision 17
                          now      unchanged; scores at revision 40:

                          CLUSTER        REPLICAS  FITS  SCORE  LATENCY
                          aws-frankfurt  2         40    87.3   91

                          aws-frankfurt: gets 2 of 2
                            latency 91, weight 2.0: 17.1 ms to redis
                        """)
                .doesNotContain("0.0 ms to redis");
    }

    @Test
    void showsOriginalAndCurrentScoresIfDecisionWouldChange() {
        Placement original = placement(List.of(verdict(FRA, "0.0 ms to redis")), List.of());
        DecisionDetails current =
                new DecisionDetails(
                        new Revision(40),
                        "",
                        List.of(new ClusterReplicas(TYO, 2)),
                        List.of(verdict(TYO, "0.0 ms to redis, which has moved")));

        assertThat(
                        ExplainReport.of(
                                original,
                                Optional.empty(),
                                Optional.of(current),
                                VerdictTable.DETAILED))
                .startsWith("deployment/cart in boutique: aws-frankfurt=2\n")
                .contains(
                        "now      gcp-tokyo=2 would be chosen at revision 40; the workload is"
                                + " rescheduled")
                .containsSubsequence(
                        "scores at revision 17\n",
                        "aws-frankfurt  2 ",
                        "scores at revision 40\n",
                        "which has moved");
    }

    @Test
    void notesThatTheWorkloadHasFailedWhereItStays() {
        Placement placed = placement(List.of(verdict(FRA, "")), List.of());
        List<UnhealthyMember> everywhere =
                Stream.of(FRA, TYO)
                        .map(member ->
                                new UnhealthyMember(
                                        member, "", Instant.EPOCH, Optional.empty(), true))
                        .toList();
        var failed =
                new Placement(
                        placed.namespace(),
                        placed.name(),
                        placed.spec(),
                        placed.status().withUnhealthy(everywhere));

        assertThat(ExplainReport.of(failed, Optional.empty(), Optional.empty(), VerdictTable.BRIEF))
                .containsIgnoringWhitespaces(
                        "! aws-frankfurt: no replica has been ready since 1970-01-01T00:00:00Z;"
                                + " the workload has failed here, and stays until another member"
                                + " can take it")
                .doesNotContain("! gcp-tokyo");
    }

    @Test
    void saysWhyAWorkloadIsSetAside() {
        Placement placed = placement(List.of(verdict(FRA, "")), List.of());
        var condition =
                Condition.of(
                        Placement.SCHEDULED,
                        false,
                        "SetAside",
                        "its interpreter is gone",
                        Instant.EPOCH);
        var skipped =
                new Placement(
                        placed.namespace(),
                        placed.name(),
                        placed.spec(),
                        placed.status().withConditions(List.of(condition)));

        assertThat(
                        ExplainReport.of(
                                skipped, Optional.empty(), Optional.empty(), VerdictTable.BRIEF))
                .contains("now      set aside: its interpreter is gone");
    }

    @Test
    void listsEveryDecisionWithItsCause() {
        Placement.Decision current =
                new Placement.Decision(
                        Instant.parse("2026-01-01T00:00:10Z"),
                        List.of(new ClusterReplicas(FRA, 2)),
                        "gcp-tokyo was lost");
        Placement.Decision previous =
                new Placement.Decision(
                        Instant.parse("2026-01-01T00:00:00Z"),
                        List.of(new ClusterReplicas(TYO, 2)),
                        "first placement");

        assertThat(
                        ExplainReport.of(
                                placement(List.of(), List.of(current, previous)),
                                Optional.empty(),
                                Optional.empty(),
                                VerdictTable.BRIEF))
                .contains(
                        "history, newest first\n"
                                + "    2026-01-01T00:00:10Z  aws-frankfurt=2  gcp-tokyo was lost\n"
                                + "    2026-01-01T00:00:00Z  gcp-tokyo=2  first placement\n");
    }

    @ParameterizedTest
    @EnumSource
    void fitsEveryScoreAndLongTextsInto120Columns(VerdictTable table) {
        var cluster = new ClusterName("c".repeat(63));
        String reason = "some words ".repeat(20) + "x".repeat(130);
        var scores =
                SchedulerProfile.standard().scorers().stream()
                        .map(scorer -> new PlacementVerdict.Score(scorer.name(), 100, 1, reason))
                        .toList();
        var verdicts =
                List.of(new PlacementVerdict(cluster, 0, Optional.of(40), 100, scores, "", reason));
        var clusters = List.of(new ClusterReplicas(cluster, 2));
        var earlier = new Placement.Decision(Instant.EPOCH, clusters, reason);

        String report =
                ExplainReport.of(
                        placement(verdicts, List.of(earlier, earlier)),
                        Optional.empty(),
                        Optional.of(new DecisionDetails(new Revision(40), "", clusters, verdicts)),
                        table);

        assertThat(report.lines()).allMatch(line -> line.length() <= 120);
        assertThat(report)
                .containsIgnoringWhitespaces(cluster + ": " + reason)
                .contains(
                        scores.stream()
                                .map(score -> score.name().toUpperCase(Locale.ROOT))
                                .toList());
    }

    private static PlacementVerdict verdict(ClusterName cluster, String detail) {
        return new PlacementVerdict(
                cluster,
                2,
                Optional.of(40),
                87.25,
                List.of(new PlacementVerdict.Score("latency", 91, 2, detail)),
                "",
                "gets 2 of 2");
    }

    private static Placement placement(
            List<PlacementVerdict> verdicts, List<Placement.Decision> history) {
        return new Placement(
                Namespace.of("boutique"),
                "cart-deployment",
                new Placement.Spec(
                        new Placement.Target("apps/v1", "Deployment", "cart"),
                        "PlacementPolicy boutique/web",
                        2,
                        ResourceVector.ZERO,
                        List.of(new ClusterReplicas(FRA, 2)),
                        List.of(),
                        new Revision(17),
                        Instant.EPOCH,
                        0),
                Placement.Status.EMPTY
                        .withReason("2 replicas in 1 cluster")
                        .withVerdicts(verdicts)
                        .withHistory(history));
    }
}
