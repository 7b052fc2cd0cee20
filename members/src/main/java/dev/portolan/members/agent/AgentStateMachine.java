package dev.portolan.members.agent;

import com.google.common.collect.Comparators;
import com.google.common.collect.Maps;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.LatencySample;
import dev.portolan.model.resource.ImmutableCopy;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * The state machine of the member agent, which schedules heartbeats, latency probes and reports.
 * Pure: {@link MemberAgent} executes its effects.
 */
final class AgentStateMachine {
    /**
     * The age, in probe cycles, at which a sample is no longer reported because the peer has
     * stopped responding.
     */
    private static final int MAX_SAMPLE_AGE_PROBES = 20;

    private final AgentTiming timing;

    AgentStateMachine(AgentTiming timing) {
        this.timing = timing;
    }

    /**
     * The agent's state between steps.
     *
     * @param probeDue the time of each peer's next probe
     * @param probesInFlight the peers with a probe in flight
     * @param reachability the reachability of each peer
     * @param lastReport the last report that was written
     */
    @RecordBuilder
    record State(
            Map<ClusterName, LatencyPeer> peers,
            Map<ClusterName, LatencyWindow> windows,
            Map<ClusterName, Instant> probeDue,
            Set<ClusterName> probesInFlight,
            Instant heartbeatDue,
            Instant peersDue,
            Instant reportDue,
            Map<ClusterName, PeerReachability> reachability,
            AgentReport lastReport)
            implements AgentStateMachineStateBuilder.With {
        State {
            peers = ImmutableCopy.of(peers);
            windows = ImmutableCopy.of(windows);
            probeDue = ImmutableCopy.of(probeDue);
            probesInFlight = ImmutableCopy.of(probesInFlight);
            reachability = ImmutableCopy.of(reachability);
        }

        static State initial(Instant now) {
            return new State(
                    Map.of(),
                    Map.of(),
                    Map.of(),
                    Set.of(),
                    now,
                    now,
                    now,
                    Map.of(),
                    AgentReport.EMPTY);
        }
    }

    sealed interface Input {}

    record Tick() implements Input {}

    record PeersRead(List<LatencyPeer> peers) implements Input {}

    record ProbeSucceeded(ClusterName peer, double roundTripMillis) implements Input {}

    record ProbeFailed(ClusterName peer) implements Input {}

    record ProbeInconclusive(ClusterName peer) implements Input {}

    record ReportWritten(AgentReport report) implements Input {}

    sealed interface Effect {}

    record RenewHeartbeat() implements Effect {}

    record ReadPeers() implements Effect {}

    record Probe(LatencyPeer peer) implements Effect {}

    record WriteReport(AgentReport report) implements Effect {}

    record Transition(State state, List<Effect> effects) {
        static Transition to(State state) {
            return new Transition(state, List.of());
        }
    }

    Transition step(State state, Input input, Instant now) {
        return switch (input) {
            case Tick() -> tick(state, now);
            case PeersRead(List<LatencyPeer> peers) -> Transition.to(withPeers(state, peers, now));
            case ProbeSucceeded(ClusterName peer, double roundTripMillis) ->
                    Transition.to(recordLatency(state, peer, roundTripMillis, now));
            case ProbeFailed(ClusterName peer) ->
                    Transition.to(
                            completeProbe(state, peer, known -> known.afterProbe(false), now));
            case ProbeInconclusive(ClusterName peer) ->
                    Transition.to(completeProbe(state, peer, known -> known, now));
            case ReportWritten(AgentReport report) -> Transition.to(state.withLastReport(report));
        };
    }

    private Transition tick(State state, Instant now) {
        List<Effect> effects = new ArrayList<>();
        var next = state.with();
        if (!now.isBefore(state.heartbeatDue())) {
            effects.add(new RenewHeartbeat());
            next.heartbeatDue(now.plus(timing.heartbeatInterval()));
        }
        if (!now.isBefore(state.peersDue())) {
            effects.add(new ReadPeers());
            next.peersDue(now.plus(peerRetryInterval())); // a successful read reschedules this
        }
        if (!now.isBefore(state.reportDue())) {
            AgentReport report = new AgentReport(samples(state, now), unreachablePeers(state));
            // Any difference counts, even jitter. The report is stored only in the member, and
            // its timestamps show that probing continues.
            if (!report.equals(state.lastReport())) {
                effects.add(new WriteReport(report));
            }
            next.reportDue(now.plus(timing.reportInterval()));
        }
        Set<ClusterName> probesInFlight = new HashSet<>(state.probesInFlight());
        new TreeMap<>(state.peers())
                .forEach((name, peer) -> {
                    if (!probesInFlight.contains(name)
                            && !now.isBefore(state.probeDue().getOrDefault(name, now))) {
                        effects.add(new Probe(peer));
                        probesInFlight.add(name);
                    }
                });
        return new Transition(next.probesInFlight(probesInFlight).build(), effects);
    }

    /**
     * Returns the shorter interval at which the peer list is read while it is empty or unreadable,
     * as it is just after joining.
     */
    private Duration peerRetryInterval() {
        return Comparators.min(timing.peerRefreshInterval(), timing.probeInterval());
    }

    private State withPeers(State state, List<LatencyPeer> peers, Instant now) {
        Map<ClusterName, LatencyPeer> byName = new HashMap<>();
        peers.forEach(peer -> byName.put(peer.name(), peer));
        Map<ClusterName, LatencyWindow> windows = new HashMap<>(state.windows());
        windows.keySet()
                .removeIf(name ->
                        !byName.containsKey(name)
                                || !byName.get(name).equals(state.peers().get(name)));
        Map<ClusterName, PeerReachability> reachability = new HashMap<>(state.reachability());
        reachability.keySet().removeIf(name -> !byName.containsKey(name));
        Duration delay = peers.isEmpty() ? peerRetryInterval() : timing.peerRefreshInterval();
        return state.with()
                .peers(byName)
                .probeDue(Maps.filterKeys(state.probeDue(), byName::containsKey))
                .windows(windows)
                .peersDue(now.plus(delay))
                .reachability(reachability)
                .build();
    }

    private State recordLatency(
            State state, ClusterName peer, double roundTripMillis, Instant now) {
        Map<ClusterName, LatencyWindow> windows = new HashMap<>(state.windows());
        if (state.peers().containsKey(peer)) {
            windows.merge(
                    peer,
                    LatencyWindow.empty(timing.windowSize()).plus(roundTripMillis, now),
                    (window, _) -> window.plus(roundTripMillis, now));
        }
        return completeProbe(
                state.withWindows(windows), peer, known -> known.afterProbe(true), now);
    }

    /**
     * Records the end of a probe. A change of reachability is reported immediately. So is a peer's
     * first measurement, once no other first probe is in flight.
     */
    private State completeProbe(
            State state, ClusterName peer, UnaryOperator<PeerReachability> outcome, Instant now) {
        Map<ClusterName, Instant> probeDue = new HashMap<>(state.probeDue());
        probeDue.put(peer, now.plus(timing.probeInterval()));
        Set<ClusterName> probesInFlight = new HashSet<>(state.probesInFlight());
        probesInFlight.remove(peer);
        Map<ClusterName, PeerReachability> reachability = new HashMap<>(state.reachability());
        if (state.peers().containsKey(peer)) {
            reachability.put(
                    peer, outcome.apply(reachability.getOrDefault(peer, PeerReachability.UNKNOWN)));
        }
        State after =
                state.with()
                        .probeDue(probeDue)
                        .probesInFlight(probesInFlight)
                        .reachability(reachability)
                        .build();
        return needsImmediateReport(after, now) ? after.withReportDue(now) : after;
    }

    private boolean needsImmediateReport(State state, Instant now) {
        if (!unreachablePeers(state).equals(state.lastReport().unreachable())) {
            return true;
        }
        if (!state.windows().keySet().containsAll(state.probesInFlight())) {
            return false;
        }
        Set<ClusterName> reportedPeers = new HashSet<>();
        state.lastReport().latency().forEach(sample -> reportedPeers.add(sample.to()));
        return !reportedPeers.containsAll(state.windows().keySet())
                && samples(state, now).stream()
                        .anyMatch(sample -> !reportedPeers.contains(sample.to()));
    }

    private static List<ClusterName> unreachablePeers(State state) {
        return state.reachability().entrySet().stream()
                .filter(peer -> peer.getValue().unreachable())
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    private List<LatencySample> samples(State state, Instant now) {
        Instant oldest = now.minus(maxSampleAge());
        List<LatencySample> samples = new ArrayList<>();
        new TreeMap<>(state.windows())
                .forEach((name, window) ->
                        window.sample(name)
                                .filter(sample -> sample.measuredAt().isAfter(oldest))
                                .ifPresent(samples::add));
        return samples;
    }

    private Duration maxSampleAge() {
        return timing.probeInterval()
                .plus(timing.probeTimeout())
                .multipliedBy(MAX_SAMPLE_AGE_PROBES);
    }
}
