package dev.portolan.members.agent;

import dev.portolan.members.connect.FailureLog;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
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

    /** The kinds of request to the API server that are in flight. */
    private final Set<Class<?>> inFlight = ConcurrentHashMap.newKeySet();

    private final ExecutorService requests = Executors.newVirtualThreadPerTaskExecutor();

    /** Bounded, since each peer and each kind of request has at most one in flight. */
    private final BlockingQueue<AgentStateMachine.Input> results = new LinkedBlockingQueue<>();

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
                results.drainTo(pending);
                pending.add(new AgentStateMachine.Tick());
                while (!pending.isEmpty()) {
                    AgentStateMachine.Transition transition =
                            stateMachine.step(state, pending.remove(), clock.instant());
                    state = transition.state();
                    transition.effects().forEach(this::execute);
                }
                Thread.sleep(timing.probeInterval().dividedBy(TICKS_PER_PROBE));
            }
        } catch (InterruptedException e) {
            LOG.info("event=agent-stopped member={}", self);
        } finally {
            requests.shutdownNow();
            requests.close();
        }
    }

    private void execute(AgentStateMachine.Effect effect) {
        switch (effect) {
            case AgentStateMachine.RenewHeartbeat() ->
                    request(effect, () -> api.renewHeartbeat(clock.instant()));
            case AgentStateMachine.ReadPeers() ->
                    request(
                            effect,
                            () -> results.add(new AgentStateMachine.PeersRead(api.readPeers())));
            case AgentStateMachine.WriteReport(AgentReport report) ->
                    request(
                            effect,
                            () -> {
                                api.writeReport(report);
                                results.add(new AgentStateMachine.ReportWritten(report));
                                apiFailures.succeeded();
                            });
            case AgentStateMachine.Probe(LatencyPeer peer) ->
                    probe.measure(peer).onSuccess(results::add);
        }
    }

    /**
     * Starts a request on a thread of its own, so that a slow one delays no heartbeat or probe. If
     * the last of its kind is in flight, the state machine asks again later.
     */
    private void request(AgentStateMachine.Effect effect, Runnable request) {
        if (inFlight.add(effect.getClass())) {
            requests.execute(() -> {
                try {
                    request.run();
                } catch (MemberException e) {
                    apiFailures.failed(e);
                } finally {
                    inFlight.remove(effect.getClass());
                }
            });
        }
    }

    @Override
    public void close() {
        loop.interrupt();
        try {
            if (!loop.join(timing.probeTimeout().plusSeconds(1))) {
                LOG.warn("event=agent-stop-slow member={}", self);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
