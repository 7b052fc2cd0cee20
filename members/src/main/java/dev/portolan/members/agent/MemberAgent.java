package dev.portolan.members.agent;

import dev.portolan.members.connect.FailureLog;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/**
 * The heartbeat and latency probe loop of a member cluster's agent. It drives {@link
 * AgentStateMachine} on a virtual thread until {@link #close}, and survives failures of the API
 * server and of peers.
 */
public final class MemberAgent implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberAgent.class);
    private static final int TICKS_PER_PROBE = 6;

    private final ClusterName self;
    private final MemberAgentApi api;
    private final PeerProbe probe;
    private final AgentPauseGate gate;
    private final AgentTiming timing;
    private final InstantSource clock;
    private final FailureLog apiFailures = new FailureLog(LOG, "agent-request");
    private final Thread loop;

    /** Bounded by the number of peers, since each has at most one probe in flight. */
    private final BlockingQueue<AgentStateMachine.Input> probeResults = new LinkedBlockingQueue<>();

    private MemberAgent(
            ClusterName self,
            MemberAgentApi api,
            PeerProbe probe,
            AgentPauseGate gate,
            AgentTiming timing,
            InstantSource clock) {
        this.self = self;
        this.api = api;
        this.probe = probe;
        this.gate = gate;
        this.timing = timing;
        this.clock = clock;
        loop = Thread.ofVirtual().name("member-agent-" + self).unstarted(this::run);
    }

    /** Starts the loop and returns at once. */
    public static MemberAgent start(
            ClusterName self,
            MemberAgentApi api,
            PeerProbe probe,
            AgentPauseGate gate,
            AgentTiming timing,
            InstantSource clock) {
        var agent = new MemberAgent(self, api, probe, gate, timing, clock);
        agent.loop.start();
        return agent;
    }

    private void run() {
        AgentStateMachine stateMachine = new AgentStateMachine(timing);
        AgentStateMachine.State state = AgentStateMachine.State.initial(clock.instant());
        var pending = new ArrayDeque<AgentStateMachine.Input>();
        try {
            while (true) {
                gate.awaitRunning();
                probeResults.drainTo(pending);
                pending.add(new AgentStateMachine.Tick());
                while (!pending.isEmpty()) {
                    AgentStateMachine.Transition transition =
                            stateMachine.step(state, pending.remove(), clock.instant());
                    state = transition.state();
                    transition.effects().forEach(effect -> execute(effect, pending));
                }
                Thread.sleep(timing.probeInterval().dividedBy(TICKS_PER_PROBE));
            }
        } catch (InterruptedException e) {
            LOG.info("event=agent-stopped member={}", self);
        }
    }

    private void execute(
            AgentStateMachine.Effect effect, ArrayDeque<AgentStateMachine.Input> results) {
        try {
            switch (effect) {
                case AgentStateMachine.RenewHeartbeat() -> api.renewHeartbeat(clock.instant());
                case AgentStateMachine.ReadPeers() ->
                        results.add(new AgentStateMachine.PeersRead(api.readPeers()));
                case AgentStateMachine.WriteReport(AgentReport report) -> {
                    api.writeReport(report);
                    results.add(new AgentStateMachine.ReportWritten(report));
                    apiFailures.succeeded();
                }
                case AgentStateMachine.Probe(LatencyPeer peer) ->
                        probe.measure(peer).onSuccess(probeResults::add);
            }
        } catch (MemberException e) {
            apiFailures.failed(e);
        }
    }

    @Override
    public void close() {
        loop.interrupt();
        try {
            if (!loop.join(timing.requestTimeout().plusSeconds(1))) {
                LOG.warn("event=agent-stop-slow member={}", self);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
