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
 * The heartbeat and latency probe loop of a member cluster's agent. It drives {@link AgentStep} on a virtual thread until {@link #close}, and survives failures of the API server and of peers.
 */
public final class MemberAgent implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberAgent.class);
    private static final int TICKS_PER_PROBE = 6;

    private final ClusterName self;
    private final AgentApi api;
    private final PeerProbe probe;
    private final AgentGate gate;
    private final AgentPace pace;
    private final InstantSource clock;
    private final FailureLog apiFailures = new FailureLog(LOG, "agent-request");
    private final Thread loop;

    /** Bounded by the number of peers, since each has at most one probe in flight. */
    private final BlockingQueue<AgentStep.Input> probeResults = new LinkedBlockingQueue<>();

    private MemberAgent(
            ClusterName self,
            AgentApi api,
            PeerProbe probe,
            AgentGate gate,
            AgentPace pace,
            InstantSource clock) {
        this.self = self;
        this.api = api;
        this.probe = probe;
        this.gate = gate;
        this.pace = pace;
        this.clock = clock;
        loop = Thread.ofVirtual().name("member-agent-" + self).unstarted(this::run);
    }

    /** Starts the loop and returns at once. */
    public static MemberAgent start(
            ClusterName self,
            AgentApi api,
            PeerProbe probe,
            AgentGate gate,
            AgentPace pace,
            InstantSource clock) {
        var agent = new MemberAgent(self, api, probe, gate, pace, clock);
        agent.loop.start();
        return agent;
    }

    private void run() {
        AgentStep step = new AgentStep(pace);
        AgentStep.State state = AgentStep.State.starting(clock.instant());
        var pending = new ArrayDeque<AgentStep.Input>();
        try {
            while (true) {
                gate.awaitRunning();
                probeResults.drainTo(pending);
                pending.add(new AgentStep.Tick());
                while (!pending.isEmpty()) {
                    AgentStep.Next next = step.step(state, pending.remove(), clock.instant());
                    state = next.state();
                    next.effects().forEach(effect -> carryOut(effect, pending));
                }
                Thread.sleep(pace.probe().dividedBy(TICKS_PER_PROBE));
            }
        } catch (InterruptedException e) {
            LOG.info("event=agent-stopped member={}", self);
        }
    }

    private void carryOut(AgentStep.Effect effect, ArrayDeque<AgentStep.Input> results) {
        try {
            switch (effect) {
                case AgentStep.RenewHeartbeat() -> api.renewHeartbeat(clock.instant());
                case AgentStep.ReadPeers() -> results.add(new AgentStep.PeersRead(api.readPeers()));
                case AgentStep.WriteReport(AgentReport report) -> {
                    api.writeReport(report);
                    results.add(new AgentStep.ReportWritten(report));
                    apiFailures.succeeded();
                }
                case AgentStep.Probe(Peer peer) -> probe.measure(peer).onSuccess(probeResults::add);
            }
        } catch (MemberException e) {
            apiFailures.failed(e);
        }
    }

    @Override
    public void close() {
        loop.interrupt();
        try {
            if (!loop.join(pace.requestTimeout().plusSeconds(1))) {
                LOG.warn("event=agent-stop-slow member={}", self);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
