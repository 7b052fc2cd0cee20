package dev.portolan.members.runtime;

import dev.portolan.controller.Controller;
import dev.portolan.members.FederationUid;
import dev.portolan.members.MembersOptions;
import dev.portolan.members.apply.MemberWriteObserver;
import dev.portolan.members.connect.LoopDebouncer;
import dev.portolan.members.connect.MemberClientFactory;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.connect.MemberConnectionRegistry;
import dev.portolan.members.connect.StoreChangeSignal;
import dev.portolan.members.connect.TokenRenewal;
import dev.portolan.members.inventory.ClusterProfilePublisher;
import dev.portolan.members.observe.ClusterIdentities;
import dev.portolan.members.observe.MemberStatusCache;
import dev.portolan.members.observe.MemberWorkloads;
import dev.portolan.members.pull.AgentTunnels;
import dev.portolan.members.report.FederationSnapshotCache;
import dev.portolan.members.report.MemberStatusReporter;
import dev.portolan.members.rollout.RolloutController;
import dev.portolan.members.view.MemberLink;
import dev.portolan.model.autoscale.Autoscaler;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberPort;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.WatchEvent;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * The entry point of member cluster management on a control node. Every node keeps connections to
 * all members. The leader also runs a {@link MemberSession} for each member, and reports status.
 * {@link #close} stops the threads and waits for them.
 */
public final class MembersRuntime implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MembersRuntime.class);
    private static final Duration MAX_DEBOUNCE = Duration.ofMillis(250);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    /** Resource types that change often and do not affect any member. */
    private static final Set<ResourceType> IGNORED_TYPES =
            Set.of(ResourceType.EVENTS, ResourceType.LEASES);

    private final FederationUid federation;
    private final MembersOptions options;
    private final Leadership leadership;
    private final EventSink events;
    private final MemberWriteObserver writes;
    private final InstantSource clock;
    private final MemberClientFactory clients;
    private final AgentTunnels tunnels;
    private final MemberConnectionRegistry connections;
    private final ClusterIdentities identities;
    private final FederationSnapshotCache snapshots;
    private final MemberStatusCache statusCache = new MemberStatusCache();
    private final Map<ClusterName, MemberSession> sessions = new ConcurrentHashMap<>();
    private final Map<ClusterName, String> unusableMessages = new HashMap<>();
    private final SessionWaker waker = new SessionWaker(sessions, statusCache);
    private final StoreChangeSignal storeChanges;
    private final MemberStatusReporter reporter;
    private final ResourceStore store;
    private final List<Thread> loops = new CopyOnWriteArrayList<>();
    private volatile Optional<RolloutController> rollouts = Optional.empty();

    private MembersRuntime(
            ResourceStore store,
            Leadership leadership,
            EventSink events,
            MemberWriteObserver writes,
            MembersOptions options,
            FederationUid federation,
            InstantSource clock) {
        this.store = store;
        this.federation = federation;
        this.options = options;
        this.leadership = leadership;
        this.events = events;
        this.writes = writes;
        this.clock = clock;
        clients = new MemberClientFactory(options.requestTimeout());
        tunnels = new AgentTunnels(clients.vertx());
        connections = new MemberConnectionRegistry(store, clients, tunnels::proxyFor, options);
        identities = new ClusterIdentities(store);
        snapshots = new FederationSnapshotCache(store);
        storeChanges = new StoreChangeSignal(store, List.of(), this::isRelevant);
        reporter =
                new MemberStatusReporter(
                        store,
                        leadership,
                        events,
                        statusCache,
                        snapshots,
                        federation,
                        options,
                        clock);
        leadership.onChange(() -> {
            waker.invalidate();
            storeChanges.raise();
        });
        statusCache.addListener(waker::onViewChanged);
        loops.addAll(
                List.of(
                        Thread.ofVirtual().name("members-changes").start(this::watchStore),
                        Thread.ofVirtual().name("members-reporter").start(reporter::run)));
    }

    /** Starts the background threads and returns without waiting for any member. */
    public static MembersRuntime start(
            ResourceStore store,
            Leadership leadership,
            EventSink events,
            MemberWriteObserver writes,
            MembersOptions options,
            FederationUid federation,
            InstantSource clock) {
        return new MembersRuntime(store, leadership, events, writes, options, federation, clock);
    }

    /**
     * Starts the controller of staged rollouts. Without it, no staged workload changes.
     *
     * @param limitedStore the store under the storage quotas, for the snapshots of versions
     */
    public void startRollouts(ResourceStore limitedStore) {
        var controller =
                new RolloutController(
                        store,
                        limitedStore,
                        leadership,
                        events,
                        statusCache,
                        snapshots,
                        federation,
                        clock);
        rollouts = Optional.of(controller);
        loops.add(Thread.ofVirtual().name("members-rollouts").start(controller::run));
    }

    /** Returns the controllers that publish the members' profiles and renew their tokens. */
    public List<Controller<ResourceKey>> controllers() {
        return List.of(
                ClusterProfilePublisher.of(store, events, options, clock),
                TokenRenewal.of(store, connections, events, clock));
    }

    /** Returns the port through which other modules read and write objects in member clusters. */
    public MemberPort port() {
        return connections;
    }

    /** Returns the means to reach a member for a user's request. This works on followers too. */
    public MemberLink link(ClusterName member) {
        MemberConnection connection = connections.connection(member);
        return new MemberLink(connections.streamingClient(member), connection, federation);
    }

    /** Returns the workloads of the members that are Ready; empty on a follower. */
    public Map<ClusterName, MemberWorkloads> workloads() {
        Map<ClusterName, MemberWorkloads> workloads = new HashMap<>();
        sessions.forEach((name, session) ->
                session.workloads().ifPresent(found -> workloads.put(name, found)));
        return workloads;
    }

    private boolean isRelevant(WatchEvent event) {
        boolean relevant =
                !IGNORED_TYPES.contains(event.object().key().type())
                        && !Autoscaler.isFederated(event.object());
        if (relevant) {
            snapshots.onStoreEvent(event);
        }
        if (relevant && event.type() == WatchEvent.Type.DELETED) {
            waker.invalidate(); // any member may retain a claim or a Job until its template is
            // deleted
        }
        return relevant;
    }

    /** Returns the tunnels of members in pull mode. */
    public AgentTunnels tunnels() {
        return tunnels;
    }

    private void watchStore() {
        var debouncer = new LoopDebouncer(Duration.ZERO, MAX_DEBOUNCE);
        try {
            while (true) {
                storeChanges.await(options.resyncInterval());
                debouncer.beforePass();
                snapshots.invalidate();
                refresh();
                debouncer.afterPass();
            }
        } catch (InterruptedException e) {
            LOG.debug("event=members-stopped");
        }
    }

    private void refresh() {
        try {
            connections.refresh(this::endSession);
            if (leadership.leaderTerm().isPresent()) {
                reconcileSessions();
                waker.onStoreChanged(snapshots.get());
                reporter.wake();
                rollouts.ifPresent(RolloutController::wake);
            } else {
                stopLeading();
            }
        } catch (StoreException e) {
            LOG.warn(
                    "event=members-not-refreshed reason={} message=\"{}\"",
                    e.reason(),
                    e.getMessage());
        } catch (RuntimeException | StackOverflowError e) {
            LOG.error("event=members-not-refreshed", e);
        }
    }

    private void reconcileSessions() {
        Set<ClusterName> removed = new TreeSet<>(statusCache.all().keySet());
        removed.addAll(sessions.keySet());
        removed.removeAll(connections.names());
        removed.forEach(this::removeMember);
        for (ClusterName name : connections.names()) {
            switch (connections.find(name).orElseThrow()) {
                case MemberConnectionRegistry.Open(MemberConnection connection, var _) ->
                        ensureSession(name, connection);
                case MemberConnectionRegistry.Unusable failure -> markUnusable(name, failure);
            }
        }
    }

    private void ensureSession(ClusterName name, MemberConnection connection) {
        unusableMessages.remove(name);
        sessions.computeIfAbsent(
                name,
                _ ->
                        new MemberSession(
                                        connection,
                                        statusCache,
                                        snapshots,
                                        federation,
                                        identities,
                                        options,
                                        leadership,
                                        events,
                                        writes,
                                        clock)
                                .start());
    }

    private void markUnusable(ClusterName name, MemberConnectionRegistry.Unusable failure) {
        endSession(name);
        statusCache.setUnusable(name, failure.reason(), failure.message());
        if (!failure.message().equals(unusableMessages.put(name, failure.message()))) {
            var member = snapshots.get().members().get(name);
            if (member != null) {
                events.record(
                        member.object(),
                        EventSink.Severity.Warning,
                        failure.reason().name(),
                        failure.message());
            }
        }
    }

    private void endSession(ClusterName name) {
        MemberSession session = sessions.remove(name);
        if (session != null) {
            session.close();
        }
    }

    private void removeMember(ClusterName name) {
        endSession(name);
        unusableMessages.remove(name);
        statusCache.remove(name);
    }

    private void stopLeading() {
        for (ClusterName name : statusCache.all().keySet()) {
            removeMember(name);
        }
        for (ClusterName name : Set.copyOf(sessions.keySet())) {
            removeMember(name);
        }
    }

    @Override
    public void close() {
        loops.forEach(Thread::interrupt);
        for (Thread loop : loops) {
            try {
                if (!loop.join(CLOSE_TIMEOUT)) {
                    LOG.warn("event=members-stop-slow loop={}", loop.getName());
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        storeChanges.close();
        stopLeading();
        connections.close();
        clients.close();
    }
}
