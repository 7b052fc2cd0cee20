package dev.portolan.members;

import dev.portolan.members.connect.Debounce;
import dev.portolan.members.connect.MemberClients;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.connect.MemberDirectory;
import dev.portolan.members.connect.StoreSignal;
import dev.portolan.members.connect.TokenRenewal;
import dev.portolan.members.observe.ClusterIdentities;
import dev.portolan.members.observe.FleetBoard;
import dev.portolan.members.pull.AgentTunnels;
import dev.portolan.members.report.PictureSource;
import dev.portolan.members.report.Reporter;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberPort;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Leadership;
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
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The entry point of member cluster management on a control node. Every node keeps connections to all members. The leader also runs a {@link MemberSession} for each member, reports status, and renews tokens. {@link #close} stops the threads and waits for them.
 */
public final class MembersRuntime implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MembersRuntime.class);
    private static final Duration LONGEST_PAUSE = Duration.ofMillis(250);
    private static final Duration CLOSING = Duration.ofSeconds(5);

    /**
 * Resource types that change often and do not affect any member.
 */
    private static final Set<ResourceType> NOISE = Set.of(ResourceType.EVENTS, ResourceType.LEASES);

    private final FederationUid federation;
    private final MembersOptions options;
    private final Leadership leadership;
    private final EventSink events;
    private final InstantSource clock;
    private final MemberClients clients;
    private final AgentTunnels tunnels;
    private final MemberDirectory directory;
    private final ClusterIdentities identities;
    private final PictureSource pictures;
    private final FleetBoard board = new FleetBoard();
    private final Map<ClusterName, MemberSession> sessions = new ConcurrentHashMap<>();
    private final Map<ClusterName, String> unusable = new HashMap<>();
    private final SessionWaker waker = new SessionWaker(sessions, board);
    private final StoreSignal changes;
    private final Reporter reporter;
    private final List<Thread> loops;

    private MembersRuntime(
            ResourceStore store,
            Leadership leadership,
            EventSink events,
            MembersOptions options,
            FederationUid federation,
            InstantSource clock) {
        this.federation = federation;
        this.options = options;
        this.leadership = leadership;
        this.events = events;
        this.clock = clock;
        clients = new MemberClients(options.requestTimeout());
        tunnels = new AgentTunnels(clients.vertx());
        directory = new MemberDirectory(store, clients, tunnels::proxyFor, options);
        identities = new ClusterIdentities(store);
        pictures = new PictureSource(store);
        changes = new StoreSignal(store, List.of(), this::matters);
        reporter =
                new Reporter(
                        store, leadership, events, board, pictures, federation, options, clock);
        leadership.onChange(() -> {
            waker.invalidate();
            changes.raise();
        });
        board.onChange(waker::viewChanged);
        loops =
                List.of(
                        Thread.ofVirtual().name("members-changes").start(this::follow),
                        Thread.ofVirtual().name("members-reporter").start(reporter::run),
                        Thread.ofVirtual()
                                .name("members-tokens")
                                .start(
                                        new TokenRenewal(
                                                        store, directory, leadership, events, clock)
                                                ::run));
    }

    /**
 * Starts the background threads and returns without waiting for any member.
 */
    public static MembersRuntime start(
            ResourceStore store,
            Leadership leadership,
            EventSink events,
            MembersOptions options,
            FederationUid federation,
            InstantSource clock) {
        return new MembersRuntime(store, leadership, events, options, federation, clock);
    }

    /**
 * Returns the port through which other modules read and write objects in member clusters.
 */
    public MemberPort port() {
        return directory;
    }

    private boolean matters(WatchEvent event) {
        boolean matters = !NOISE.contains(event.object().key().type());
        if (matters && event.type() == WatchEvent.Type.DELETED) {
            waker.invalidate(); // any member may retain a claim or a Job until its template is deleted
        }
        return matters;
    }

    /**
 * Returns the tunnels of members in pull mode.
 */
    public AgentTunnels tunnels() {
        return tunnels;
    }

    private void follow() {
        var debounce = new Debounce(Duration.ZERO, LONGEST_PAUSE);
        try {
            while (true) {
                changes.await(options.resync());
                debounce.beforePass();
                pictures.invalidate();
                refresh();
                debounce.afterPass();
            }
        } catch (InterruptedException e) {
            LOG.debug("event=members-stopped");
        }
    }

    private void refresh() {
        try {
            directory.refresh(this::endSession);
            if (leadership.leading().isPresent()) {
                lead();
                waker.storeChanged(pictures.get());
                reporter.raise();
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

    private void lead() {
        Set<ClusterName> gone = new TreeSet<>(board.all().keySet());
        gone.addAll(sessions.keySet());
        gone.removeAll(directory.names());
        gone.forEach(this::forget);
        for (ClusterName name : directory.names()) {
            switch (directory.find(name).orElseThrow()) {
                case MemberDirectory.Open(MemberConnection connection, var _) ->
                        attend(name, connection);
                case MemberDirectory.Unusable unusable -> giveUp(name, unusable);
            }
        }
    }

    private void attend(ClusterName name, MemberConnection connection) {
        unusable.remove(name);
        sessions.computeIfAbsent(
                name,
                _ ->
                        new MemberSession(
                                        connection,
                                        board,
                                        pictures,
                                        federation,
                                        identities,
                                        options,
                                        leadership,
                                        events,
                                        clock)
                                .start());
    }

    private void giveUp(ClusterName name, MemberDirectory.Unusable why) {
        endSession(name);
        board.setUnusable(name, why.reason(), why.message());
        if (!why.message().equals(unusable.put(name, why.message()))) {
            var member = pictures.get().members().get(name);
            if (member != null) {
                events.record(
                        member.object(),
                        EventSink.Severity.Warning,
                        why.reason().name(),
                        why.message());
            }
        }
    }

    private void endSession(ClusterName name) {
        MemberSession running = sessions.remove(name);
        if (running != null) {
            running.close();
        }
    }

    private void forget(ClusterName name) {
        endSession(name);
        unusable.remove(name);
        board.remove(name);
    }

    private void stopLeading() {
        for (ClusterName name : board.all().keySet()) {
            forget(name);
        }
        for (ClusterName name : Set.copyOf(sessions.keySet())) {
            forget(name);
        }
    }

    @Override
    public void close() {
        loops.forEach(Thread::interrupt);
        for (Thread loop : loops) {
            try {
                if (!loop.join(CLOSING)) {
                    LOG.warn("event=members-stop-slow loop={}", loop.getName());
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        changes.close();
        stopLeading();
        directory.close();
        clients.close();
    }
}
