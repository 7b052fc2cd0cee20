package dev.portolan.daemon;

import dev.portolan.api.SystemObjects;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.control.ControlNode;
import dev.portolan.control.placement.PlacementDriver;
import dev.portolan.control.placement.RebalanceDriver;
import dev.portolan.dns.names.NameStatusLoop;
import dev.portolan.members.FederationUid;
import dev.portolan.members.MembersRuntime;
import dev.portolan.members.pull.AgentTunnels;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.rebalance.RebalanceAdvice;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadLevel;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;
import dev.portolan.replication.ReplicationRuntime;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * The control loops that act while this node is the leader: scheduling, DNS name status, rebalancing, member clusters and volume replication. A background thread starts them once the control cluster has a leader.
 */
final class FederationLoops implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(FederationLoops.class);
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final ControlNode control;
    private final EventSink events;
    private final PlacementDriver placing;
    private final RebalanceAdvice moves;
    private final PortolanNode.Surroundings around;
    private final Duration patience;
    private final boolean persists;
    private final Lifecycle lifecycle = new Lifecycle();
    private final CompletableFuture<Void> begun = new CompletableFuture<>();
    private final Thread thread = Thread.ofVirtual().name("federation-loops").unstarted(this::run);
    private volatile boolean closed;
    private volatile Optional<AgentTunnels> tunnels = Optional.empty();

    private FederationLoops(
            ControlNode control,
            EventSink events,
            PlacementDriver placing,
            RebalanceAdvice moves,
            PortolanNode.Surroundings around,
            Duration patience,
            boolean persists) {
        this.control = control;
        this.events = events;
        this.placing = placing;
        this.moves = moves;
        this.around = around;
        this.patience = patience;
        this.persists = persists;
    }

    /**
 * Starts the background thread and returns immediately.
 * @param events receives the Kubernetes events of the loops
 * @param patience the time to wait for a leader in one attempt
 * @param persists true to keep waiting after a timeout; if false, {@link #awaitBegun} fails
 */
    static FederationLoops start(
            ControlNode control,
            EventSink events,
            PlacementDriver placing,
            RebalanceAdvice moves,
            PortolanNode.Surroundings around,
            Duration patience,
            boolean persists) {
        FederationLoops loops =
                new FederationLoops(control, events, placing, moves, around, patience, persists);
        loops.thread.start();
        return loops;
    }

    /**
 * Blocks until all loops have started.
 * @throws StoreException if no leader was reached in time
 */
    void awaitBegun() {
        try {
            begun.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }

    /**
 * Returns the tunnels of members in pull mode; empty unless this node is the leader.
 */
    Optional<AgentTunnels> tunnels() {
        return tunnels.filter(_ -> control.leadership().leading().isPresent());
    }

    @Override
    public void close() throws InterruptedException {
        closed = true;
        thread.interrupt();
        thread.join();
        lifecycle.close();
    }

    private void run() {
        try {
            FederationUid federation = meetFederation();
            if (!persists) { // a new node has only just received the state
                control.requireSecretKeys();
            }
            placing.start();
            lifecycle.add(
                    "names",
                    NameStatusLoop.start(control.store(), control.leadership(), around.clock()));
            lifecycle.add(
                    "rebalance",
                    RebalanceDriver.start(
                            control.store(),
                            control.committer(),
                            control.leadership(),
                            events,
                            moves,
                            around.clock()));
            MembersRuntime members =
                    lifecycle.add(
                            "members",
                            MembersRuntime.start(
                                    control.store(),
                                    control.leadership(),
                                    events,
                                    around.pace().members(),
                                    federation,
                                    around.clock()));
            tunnels = Optional.of(members.tunnels());
            lifecycle.add(
                    "replication",
                    ReplicationRuntime.start(
                            control.store(),
                            members.port(),
                            control.epochs(),
                            placing,
                            control.leadership(),
                            events,
                            around.pace().replication(),
                            around.clock()));
            begun.complete(null);
        } catch (RuntimeException | InterruptedException e) {
            if (persists && !closed) {
                LOG.error("event=loops-not-begun node={}", control.options().nodeId(), e);
            }
            begun.completeExceptionally(e);
        }
    }

/**
 * Waits for a leader, creates the system namespaces and default roles, and returns the federation's UID.
 */
    private FederationUid meetFederation() throws InterruptedException {
        while (true) {
            try {
                control.awaitReady(patience);
                SystemObjects system =
                        new SystemObjects(control.store(), around.clock(), around.random());
                system.ensureNamespaces(List.of("default", Namespace.SYSTEM.name()));
                system.ensureRoles(KindRegistry.federation());
                return federationUid(control.store());
            } catch (StoreException e) {
                if (!persists || closed) {
                    throw e;
                }
                LOG.warn(
                        "event=awaiting-leader node={} serves=\"local state\" cause=\"{}\"",
                        control.options().nodeId(),
                        e.getMessage());
            }
            Thread.sleep(PAUSE);
        }
    }

    /**
 * Returns the federation's identity, which is the UID of the namespace {@code portolan-system}.
 */
    private static FederationUid federationUid(ResourceStore store) {
        return store.get(
                        ResourceKey.of(ResourceType.NAMESPACES, Namespace.SYSTEM.name()),
                        ReadLevel.LINEARIZABLE)
                .map(namespace -> new FederationUid(namespace.content().uid()))
                .orElseThrow(() ->
                        new IllegalStateException(
                                "namespace " + Namespace.SYSTEM + " has been deleted"));
    }
}
