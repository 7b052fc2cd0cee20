package dev.portolan.members.agent;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.LatencySample;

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
 * The state machine of the member agent, which schedules heartbeats, latency probes and reports. Pure: {@link MemberAgent} executes its effects.
 */
final class AgentStep {
    /**
 * The age, in probe cycles, at which a sample is no longer reported because the peer has stopped responding.
 */
    private static final int STALE_PROBES = 20;

    private final AgentPace pace;

    AgentStep(AgentPace pace) {
        this.pace = pace;
    }

    /**
 * The agent's state between steps.
 * @param due the time of each peer's next probe
 * @param probing the peers with a probe in flight
 * @param reach the reachability of each peer
 * @param reported the last report that was written
 */
    record State(
            Map<ClusterName, Peer> peers,
            Map<ClusterName, LatencyWindow> windows,
            Map<ClusterName, Instant> due,
            Set<ClusterName> probing,
            Instant heartbeatDue,
            Instant peersDue,
            Instant reportDue,
            Map<ClusterName, Reach> reach,
            AgentReport reported) {
        State {
            peers = Map.copyOf(peers);
            windows = Map.copyOf(windows);
            due = Map.copyOf(due);
            probing = Set.copyOf(probing);
            reach = Map.copyOf(reach);
        }

        State withReportDue(Instant at) {
            return new State(
                    peers, windows, due, probing, heartbeatDue, peersDue, at, reach, reported);
        }

        static State starting(Instant now) {
            return new State(
                    Map.of(),
                    Map.of(),
                    Map.of(),
                    Set.of(),
                    now,
                    now,
                    now,
                    Map.of(),
                    AgentReport.NOTHING);
        }
    }

    sealed interface Input {}

    record Tick() implements Input {}

    record PeersRead(List<Peer> peers) implements Input {}

    record Measured(ClusterName peer, double millis) implements Input {}

    record ProbeFailed(ClusterName peer) implements Input {}

    record ProbeInconclusive(ClusterName peer) implements Input {}

    record ReportWritten(AgentReport report) implements Input {}

    sealed interface Effect {}

    record RenewHeartbeat() implements Effect {}

    record ReadPeers() implements Effect {}

    record Probe(Peer peer) implements Effect {}

    record WriteReport(AgentReport report) implements Effect {}

    record Next(State state, List<Effect> effects) {}

    Next step(State state, Input input, Instant now) {
        return switch (input) {
            case Tick() -> tick(state, now);
            case PeersRead(List<Peer> peers) -> new Next(withPeers(state, peers, now), List.of());
            case Measured(ClusterName peer, double millis) ->
                    new Next(measured(state, peer, millis, now), List.of());
            case ProbeFailed(ClusterName peer) ->
                    new Next(
                            probed(state, peer, state.windows(), reach -> reach.after(false), now),
                            List.of());
            case ProbeInconclusive(ClusterName peer) ->
                    new Next(probed(state, peer, state.windows(), reach -> reach, now), List.of());
            case ReportWritten(AgentReport report) ->
                    new Next(
                            new State(
                                    state.peers(),
                                    state.windows(),
                                    state.due(),
                                    state.probing(),
                                    state.heartbeatDue(),
                                    state.peersDue(),
                                    state.reportDue(),
                                    state.reach(),
                                    report),
                            List.of());
        };
    }

    private Next tick(State state, Instant now) {
        List<Effect> effects = new ArrayList<>();
        Instant heartbeatDue = state.heartbeatDue();
        Instant peersDue = state.peersDue();
        Instant reportDue = state.reportDue();
        if (!now.isBefore(heartbeatDue)) {
            effects.add(new RenewHeartbeat());
            heartbeatDue = now.plus(pace.heartbeat());
        }
        if (!now.isBefore(peersDue)) {
            effects.add(new ReadPeers());
            peersDue = now.plus(untilJoined()); // a successful read reschedules this
        }
        if (!now.isBefore(reportDue)) {
            AgentReport report = new AgentReport(samples(state, now), lost(state));
            if (worthWriting(state.reported(), report)) {
                effects.add(new WriteReport(report));
            }
            reportDue = now.plus(pace.report());
        }
        Set<ClusterName> probing = new HashSet<>(state.probing());
        new TreeMap<>(state.peers())
                .forEach((name, peer) -> {
                    if (!probing.contains(name)
                            && !now.isBefore(state.due().getOrDefault(name, now))) {
                        effects.add(new Probe(peer));
                        probing.add(name);
                    }
                });
        return new Next(
                new State(
                        state.peers(),
                        state.windows(),
                        state.due(),
                        probing,
                        heartbeatDue,
                        peersDue,
                        reportDue,
                        state.reach(),
                        state.reported()),
                effects);
    }

    /**
 * Returns the shorter interval at which the peer list is read while it is empty or unreadable, as it is just after joining.
 */
    private Duration untilJoined() {
        return pace.peers().compareTo(pace.probe()) < 0 ? pace.peers() : pace.probe();
    }

    private State withPeers(State state, List<Peer> peers, Instant now) {
        Map<ClusterName, Peer> byName = new HashMap<>();
        peers.forEach(peer -> byName.put(peer.name(), peer));
        Map<ClusterName, LatencyWindow> windows = new HashMap<>(state.windows());
        windows.keySet()
                .removeIf(name ->
                        !byName.containsKey(name)
                                || !byName.get(name).equals(state.peers().get(name)));
        Map<ClusterName, Reach> reach = new HashMap<>(state.reach());
        reach.keySet().removeIf(name -> !byName.containsKey(name));
        return new State(
                byName,
                windows,
                state.due(),
                state.probing(),
                state.heartbeatDue(),
                now.plus(peers.isEmpty() ? untilJoined() : pace.peers()),
                state.reportDue(),
                reach,
                state.reported());
    }

    private State measured(State state, ClusterName peer, double millis, Instant now) {
        Map<ClusterName, LatencyWindow> windows = new HashMap<>(state.windows());
        if (state.peers().containsKey(peer)) {
            windows.merge(
                    peer,
                    LatencyWindow.empty(pace.window()).plus(millis, now),
                    (window, _) -> window.plus(millis, now));
        }
        return probed(state, peer, windows, reach -> reach.after(true), now);
    }

    /**
 * Records the end of a probe. A change of reachability is reported immediately. So is a peer's first measurement, once no other first probe is in flight.
 */
    private State probed(
            State state,
            ClusterName peer,
            Map<ClusterName, LatencyWindow> windows,
            UnaryOperator<Reach> outcome,
            Instant now) {
        Map<ClusterName, Instant> due = new HashMap<>(state.due());
        due.put(peer, now.plus(pace.probe()));
        Set<ClusterName> probing = new HashSet<>(state.probing());
        probing.remove(peer);
        Map<ClusterName, Reach> reach = new HashMap<>(state.reach());
        if (state.peers().containsKey(peer)) {
            reach.put(peer, outcome.apply(reach.getOrDefault(peer, Reach.UNKNOWN)));
        }
        State after =
                new State(
                        state.peers(),
                        windows,
                        due,
                        probing,
                        state.heartbeatDue(),
                        state.peersDue(),
                        state.reportDue(),
                        reach,
                        state.reported());
        return hasNews(after, now) ? after.withReportDue(now) : after;
    }

    private boolean hasNews(State state, Instant now) {
        if (!lost(state).equals(state.reported().unreachable())) {
            return true;
        }
        if (!state.windows().keySet().containsAll(state.probing())) {
            return false;
        }
        Set<ClusterName> reported = new HashSet<>();
        state.reported().latency().forEach(sample -> reported.add(sample.to()));
        return !reported.containsAll(state.windows().keySet())
                && samples(state, now).stream().anyMatch(sample -> !reported.contains(sample.to()));
    }

    private static List<ClusterName> lost(State state) {
        return state.reach().entrySet().stream()
                .filter(peer -> peer.getValue().lost())
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }

    private List<LatencySample> samples(State state, Instant now) {
        Instant oldest = now.minus(staleAfter());
        List<LatencySample> samples = new ArrayList<>();
        new TreeMap<>(state.windows())
                .forEach((name, window) ->
                        window.sample(name)
                                .filter(sample -> sample.measuredAt().isAfter(oldest))
                                .ifPresent(samples::add));
        return samples;
    }

    private Duration staleAfter() {
        return pace.probe().plus(pace.requestTimeout()).multipliedBy(STALE_PROBES);
    }

    /**
 * Returns true for any difference, even jitter. The report is stored only in the member, and its timestamps show that probing continues.
 */
    private static boolean worthWriting(AgentReport before, AgentReport now) {
        return !before.equals(now);
    }
}
