package dev.portolan.propagation.report;

import static dev.portolan.model.fixture.MemberClusterFixture.aCluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.members.MembersOptions;
import dev.portolan.members.agent.AgentReport;
import dev.portolan.members.connect.ProbeLiveness;
import dev.portolan.members.health.AgentHealth;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.LatencySample;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Document;
import dev.portolan.propagation.observe.MemberView;
import dev.portolan.propagation.observe.TestMemberViews;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Tests the Serving condition, which decides whether a member that is not Ready is lost; failover
 * is timed from {@code lostSince}. A member is not lost while its API server responds, even with
 * errors, or another member's agent reaches it. If most members fail together, failover is
 * suspended, because the control cluster's own network may be at fault.
 */
class ServingRuleTest {
    private static final ClusterName FRA = new ClusterName("fra");
    private static final ClusterName LON = new ClusterName("lon");
    private static final ClusterName TYO = new ClusterName("tyo");

    private final Map<ClusterName, Document> stored = new HashMap<>();
    private final Map<ClusterName, MemberView> views = new HashMap<>();
    private Instant now = Instant.parse("2027-01-01T00:00:00Z");

    @BeforeEach
    void threeReadyMembers() {
        for (ClusterName name : List.of(FRA, LON, TYO)) {
            stored.put(name, aCluster(name.value()).document());
            report(TestMemberViews.ready(name));
        }
    }

    @Test
    void memberIsServingWhilePeersReachIt() {
        report(peerReporting(List.of()));
        probe(FRA, false, ProbeLiveness.NONE);
        assertThat(fra().isServing()).isTrue();
        assertThat(fra().lostSince()).isEmpty();
        report(peerReporting(List.of(FRA)));
        assertThat(fra().isServing()).isFalse();
        assertThat(fra().lostSince()).contains(now);
    }

    @Test
    void onePeerCannotKeepAMemberAliveThatTwoOthersHaveLost() {
        var answers = new LatencySample(FRA, 9, 9, 9, Instant.EPOCH);
        report(peerReporting(List.of()));
        for (ClusterName peer : List.of(TYO, new ClusterName("sin"))) {
            probe(FRA, false, ProbeLiveness.NONE);
            assertThat(servingReason()).isEqualTo("ReachedByPeers");
            stored.put(peer, aCluster(peer.value()).document());
            report(
                    TestMemberViews.withAgentReport(
                            TestMemberViews.ready(peer),
                            new AgentReport(List.of(answers), List.of(FRA))));
        }

        assertThat(servingReason()).isEqualTo("MemberLost");
    }

    @Test
    void ignoresReportOfStoppedAgent() {
        report(
                TestMemberViews.withAgent(
                        peerReporting(List.of()), AgentHealth.Reason.HeartbeatLost));
        probe(FRA, false, ProbeLiveness.NONE);
        assertThat(servingReason()).isEqualTo("MemberLost");
    }

    @Test
    void aNewLeaderUsesTheStoredReports() {
        report(peerReporting(List.of()));
        views.clear();
        probe(FRA, false, ProbeLiveness.NONE);
        assertThat(servingReason()).isEqualTo("ReachedByPeers");
    }

    @ParameterizedTest
    @CsvSource({"REFUSING, ApiServerAlive", "NOT_PROBED, NotProbed"})
    void invalidCredentialsDoNotStartFailover(ProbeLiveness liveness, String reason) {
        report(peerReporting(List.of(FRA)));
        probe(FRA, false, liveness);
        assertThat(servingReason()).isEqualTo(reason);
        assertThat(fra().lostSince()).isEmpty();
    }

    @Test
    void aFlappingMemberDoesNotRestartTheTolerations() {
        probe(FRA, false, ProbeLiveness.NONE);
        Instant lost = now;
        for (ProbeLiveness liveness : ProbeLiveness.values()) {
            probe(FRA, false, liveness);
            assertThat(fra().lostSince()).contains(lost);
        }
    }

    @Test
    void suspendsFailoverWhileMostMembersAppearLost() {
        probe(LON, true, ProbeLiveness.NONE);
        probe(FRA, false, ProbeLiveness.NONE);
        assertThat(servingReason()).as("before the second timeout").isEqualTo("MostMembersLost");
        probe(LON, false, ProbeLiveness.NONE);
        now = now.plusSeconds(3600);
        probe(LON, false, ProbeLiveness.ANSWERING);
        assertThat(fra().lostSince()).isEmpty();
        probe(LON, true, ProbeLiveness.ANSWERING);
        assertThat(fra().lostSince()).contains(now);
    }

    @Test
    void anOldLossDoesNotSuspendFailover() {
        probe(LON, false, ProbeLiveness.NONE);
        now = now.plusSeconds(3600);
        probe(FRA, false, ProbeLiveness.NONE);
        assertThat(servingReason()).isEqualTo("MemberLost");
    }

    private static MemberView peerReporting(List<ClusterName> unreachable) {
        return TestMemberViews.withAgentReport(
                TestMemberViews.ready(LON),
                new AgentReport(
                        List.of(new LatencySample(FRA, 9, 9, 9, Instant.EPOCH)), unreachable));
    }

    private void probe(ClusterName name, boolean ready, ProbeLiveness liveness) {
        report(TestMemberViews.probed(TestMemberViews.ready(name), ready, liveness));
    }

    private void report(MemberView changed) {
        now = now.plusSeconds(1);
        views.put(changed.member(), changed);
        var rule =
                new ServingRule(
                        stored.values().stream().map(MemberCluster::read).toList(),
                        views,
                        MembersOptions.DEFAULTS,
                        now);
        views.forEach((name, view) ->
                stored.computeIfPresent(
                        name,
                        (_, before) ->
                                MemberClusterStatusBuilder.next(
                                                before, view, rule, Set.of(), List.of(), now)
                                        .map(status ->
                                                MemberClusterStatusBuilder.withStatus(
                                                        before, status))
                                        .orElse(before)));
    }

    private MemberCluster fra() {
        return MemberCluster.read(Optional.ofNullable(stored.get(FRA)).orElseThrow());
    }

    private String servingReason() {
        return fra().condition(MemberCluster.SERVING).orElseThrow().reason();
    }
}
