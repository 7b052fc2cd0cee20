package dev.portolan.members.agent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.LatencySample;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.List;

class AgentStateMachineTest {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final LatencyPeer LON =
            new LatencyPeer(new ClusterName("lon"), "127.20.2.1", 8080);
    private static final LatencyPeer ORE =
            new LatencyPeer(new ClusterName("ore"), "127.20.4.1", 8080);

    private final AgentStateMachine stateMachine = new AgentStateMachine(AgentTiming.DEFAULTS);
    private AgentStateMachine.State state = AgentStateMachine.State.initial(START);

    @Test
    void startsByRenewingHeartbeatAndReadingPeers() {
        assertThat(tick(0))
                .containsExactly(
                        new AgentStateMachine.RenewHeartbeat(), new AgentStateMachine.ReadPeers());
        assertThat(tick(1)).isEmpty();
        feed(new AgentStateMachine.PeersRead(List.of(LON)), 1);
        assertThat(tick(5)).contains(new AgentStateMachine.RenewHeartbeat());
    }

    @Test
    void keepsOneProbeInFlightPerPeerAndRespectsInterval() {
        tick(0);
        feed(new AgentStateMachine.PeersRead(List.of(LON)), 0);
        assertThat(tick(1)).containsExactly(new AgentStateMachine.Probe(LON));
        assertThat(tick(4)).as("while a probe is in flight").isEmpty();
        feed(new AgentStateMachine.ProbeSucceeded(LON.name(), 12.5), 4);
        assertThat(tick(5))
                .as("heartbeat and report only")
                .doesNotContain(new AgentStateMachine.Probe(LON));
        assertThat(tick(6)).containsExactly(new AgentStateMachine.Probe(LON));
    }

    @Test
    void writesReportOnlyWhenItChanges() {
        tick(0);
        feed(new AgentStateMachine.PeersRead(List.of(LON)), 0);
        feed(new AgentStateMachine.ProbeSucceeded(LON.name(), 12.5), 1);
        var samples = report(sample(LON, 1));
        assertThat(tick(5)).contains(new AgentStateMachine.WriteReport(samples));
        feed(new AgentStateMachine.ReportWritten(samples), 5);
        assertThat(tick(10)).doesNotContain(new AgentStateMachine.WriteReport(samples));
    }

    @Test
    void pollsPeerListFasterUntilItHasPeers() {
        tick(0);
        assertThat(tick(1)).isEmpty();
        assertThat(tick(2)).containsExactly(new AgentStateMachine.ReadPeers());
        feed(new AgentStateMachine.PeersRead(List.of(LON)), 2);
        assertThat(tick(16)).doesNotContain(new AgentStateMachine.ReadPeers());
        assertThat(tick(17)).contains(new AgentStateMachine.ReadPeers());
    }

    @Test
    void reportsFirstMeasurementsAsSoonAsTheRoundEnds() {
        tick(0);
        feed(new AgentStateMachine.PeersRead(List.of(LON, ORE)), 0);
        assertThat(tick(1))
                .contains(new AgentStateMachine.Probe(LON), new AgentStateMachine.Probe(ORE));
        feed(new AgentStateMachine.ProbeSucceeded(LON.name(), 12.5), 1);
        assertThat(tick(1)).as("the other peer's probe is in flight").isEmpty();
        feed(new AgentStateMachine.ProbeFailed(ORE.name()), 2);
        AgentStateMachine.WriteReport first =
                new AgentStateMachine.WriteReport(report(sample(LON, 1)));
        assertThat(tick(2)).contains(first);
        feed(new AgentStateMachine.ReportWritten(first.report()), 2);
        feed(new AgentStateMachine.ProbeSucceeded(LON.name(), 12.5), 3);
        assertThat(tick(3)).as("later measurements wait for the report interval").isEmpty();
        feed(new AgentStateMachine.ProbeSucceeded(ORE.name(), 140), 4);
        assertThat(tick(4)).anyMatch(effect -> effect instanceof AgentStateMachine.WriteReport);
    }

    @Test
    void dropsSamplesOfPeerThatMovedOrStoppedResponding() {
        tick(0);
        feed(new AgentStateMachine.PeersRead(List.of(LON)), 0);
        feed(new AgentStateMachine.ProbeSucceeded(LON.name(), 12.5), 1);
        feed(
                new AgentStateMachine.PeersRead(
                        List.of(new LatencyPeer(LON.name(), "127.20.9.1", 8080))),
                2);
        assertThat(state.windows()).isEmpty();
        feed(new AgentStateMachine.ProbeSucceeded(LON.name(), 12.5), 3);
        assertThat(tick(1_000))
                .noneMatch(effect -> effect instanceof AgentStateMachine.WriteReport);
    }

    @Test
    void reportsReachabilityChangeAfterThreeConsecutiveProbes() {
        tick(0);
        feed(new AgentStateMachine.PeersRead(List.of(LON, ORE)), 0);
        feed(new AgentStateMachine.ProbeSucceeded(LON.name(), 12.5), 1);
        feed(new AgentStateMachine.ProbeSucceeded(ORE.name(), 140), 1);
        AgentReport initial = writeDueReport(1);
        assertThat(initial.unreachable()).isEmpty();

        feed(new AgentStateMachine.ProbeFailed(LON.name()), 2);
        feed(new AgentStateMachine.ProbeFailed(LON.name()), 3);
        feed(new AgentStateMachine.ProbeSucceeded(LON.name(), 12.5), 4);
        feed(new AgentStateMachine.ProbeFailed(LON.name()), 5);
        feed(new AgentStateMachine.ProbeFailed(LON.name()), 5);
        assertThat(state.reachability().get(LON.name()).unreachable())
                .as("not three in a row")
                .isFalse();
        feed(new AgentStateMachine.ProbeFailed(LON.name()), 5);
        assertThat(writeDueReport(5).unreachable()).containsExactly(LON.name());

        for (int probe = 0; probe < PeerReachability.THRESHOLD; probe++) {
            feed(new AgentStateMachine.ProbeSucceeded(LON.name(), 12.5), 6);
        }
        assertThat(writeDueReport(6).unreachable()).isEmpty();
    }

    /** Returns the report that is due at the given second, and acknowledges its write. */
    private AgentReport writeDueReport(long second) {
        AgentReport report =
                tick(second).stream()
                        .filter(AgentStateMachine.WriteReport.class::isInstance)
                        .map(effect -> ((AgentStateMachine.WriteReport) effect).report())
                        .findFirst()
                        .orElseThrow();
        feed(new AgentStateMachine.ReportWritten(report), second);
        return report;
    }

    @Test
    void omitsOwnMemberAndInvalidEntriesFromPeerList() {
        String json =
                """
                [{"name": "fra", "address": "127.20.1.1", "port": 8080}, {"name": "?"},
                 {"name": "lon", "address": "127.20.2.1", "port": 8080}]
                """;
        assertThat(KubernetesAgentApi.parsePeers(json, new ClusterName("fra")))
                .containsExactly(LON);
        assertThat(KubernetesAgentApi.parsePeers("{", new ClusterName("fra"))).isEmpty();
    }

    @Test
    void forgetsTheDueTimeOfAPeerThatHasLeft() {
        feed(new AgentStateMachine.PeersRead(List.of(LON)), 0);
        feed(new AgentStateMachine.ProbeFailed(LON.name()), 1);
        feed(new AgentStateMachine.PeersRead(List.of(ORE)), 2);

        assertThat(state.probeDue()).isEmpty();
    }

    private static AgentReport report(LatencySample... samples) {
        return new AgentReport(List.of(samples), List.of());
    }

    private static LatencySample sample(LatencyPeer peer, long second) {
        return new LatencySample(peer.name(), 12.5, 12.5, 1, START.plusSeconds(second));
    }

    private List<AgentStateMachine.Effect> tick(long second) {
        return feed(new AgentStateMachine.Tick(), second);
    }

    private List<AgentStateMachine.Effect> feed(AgentStateMachine.Input input, long second) {
        AgentStateMachine.Transition transition =
                stateMachine.step(state, input, START.plusSeconds(second));
        state = transition.state();
        return transition.effects();
    }
}
