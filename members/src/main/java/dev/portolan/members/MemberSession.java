package dev.portolan.members;

import dev.portolan.members.agent.AgentObjects;
import dev.portolan.members.agent.Peer;
import dev.portolan.members.apply.ManifestApplier;
import dev.portolan.members.apply.World;
import dev.portolan.members.connect.Debounce;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.connect.Signal;
import dev.portolan.members.imports.ExportReporter;
import dev.portolan.members.imports.ImportPlanner;
import dev.portolan.members.observe.ClusterIdentities;
import dev.portolan.members.observe.FleetBoard;
import dev.portolan.members.observe.Inventory;
import dev.portolan.members.observe.MemberObserver;
import dev.portolan.members.observe.MemberProber;
import dev.portolan.members.observe.MemberView;
import dev.portolan.members.observe.RefusalEvents;
import dev.portolan.members.report.AppliedTypes;
import dev.portolan.members.report.FederationPicture;
import dev.portolan.members.report.PictureSource;
import dev.portolan.model.cluster.Adoption;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.SetAsideEvents;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceKey;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The three loops that the leader runs for one member cluster: probing its health, observing its objects, and applying manifests to it. Each loop has a virtual thread and restarts after an unexpected exception.
 */
final class MemberSession implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberSession.class);

    /**
 * The minimum delay before a pass, so that one pass handles a burst of changes.
 */
    private static final Duration GATHER = Duration.ofMillis(20);

    private static final Duration LONGEST_PAUSE = Duration.ofMillis(750);
    private static final Duration UNTIL_SYNCED = Duration.ofMillis(200);
    private static final Duration CLOSING = Duration.ofSeconds(5);

    private final MemberConnection connection;
    private final FleetBoard board;
    private final PictureSource pictures;
    private final FederationUid federation;
    private final MembersOptions options;
    private final Leadership leadership;
    private final EventSink events;
    private final InstantSource clock;
    private final MemberObserver observer;
    private final MemberProber prober;
    private final RefusalEvents refusals;
    private final ManifestApplier applier;
    private final ImportPlanner imports;
    private final ExportReporter exports;
    private final Signal world = new Signal();
    private final List<Thread> loops = new ArrayList<>();

    MemberSession(
            MemberConnection connection,
            FleetBoard board,
            PictureSource pictures,
            FederationUid federation,
            ClusterIdentities identities,
            MembersOptions options,
            Leadership leadership,
            EventSink events,
            InstantSource clock) {
        this.connection = connection;
        this.board = board;
        this.pictures = pictures;
        this.federation = federation;
        this.options = options;
        this.leadership = leadership;
        this.events = events;
        this.clock = clock;
        imports =
                new ImportPlanner(
                        federation,
                        FederationPicture.MEMORY_PER_NAMESPACE_BYTES,
                        namespace ->
                                warn(
                                        SetAsideEvents.REASON,
                                        "the imports of namespace "
                                                + namespace
                                                + " exceed its share of the control node's memory"
                                                + " and are not updated; export less, or raise"
                                                + " the Java heap size"));
        exports = new ExportReporter(connection, clock);
        observer = new MemberObserver(connection, board, federation, options, clock, this::warn);
        refusals = new RefusalEvents(events);
        prober =
                new MemberProber(
                        connection,
                        board,
                        observer,
                        identities,
                        options,
                        clock,
                        this::stored,
                        this::tell);
        applier =
                new ManifestApplier(
                        connection, federation, options, leadership, clock, this::recordEvent);
    }

    MemberConnection connection() {
        return connection;
    }

    MemberSession start() {
        loops.add(loop("probe", prober::run));
        loops.add(loop("observe", this::observe));
        loops.add(loop("apply", this::apply));
        return this;
    }

    /**
 * Wakes the observe and apply loops after a change in the store.
 */
    void raise() {
        world.raise();
        observer.changed().raise();
    }

    /**
 * Wakes only the apply loop, after the observed state of this or another member has changed.
 */
    void raiseApply() {
        world.raise();
    }

    private interface Loop {
        void run() throws InterruptedException;
    }

    private Thread loop(String name, Loop body) {
        return Thread.ofVirtual()
                .name("member-" + connection.member() + "-" + name)
                .start(() -> {
                    while (!Thread.currentThread().isInterrupted()) {
                        try {
                            body.run();
                        } catch (InterruptedException e) {
                            return;
                        } catch (RuntimeException e) {
                            LOG.error(
                                    "event=member-loop-failed member={} loop={}",
                                    connection.member(),
                                    name,
                                    e);
                            pause();
                        }
                    }
                });
    }

    private void pause() {
        try {
            Thread.sleep(options.retryCeiling());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void observe() throws InterruptedException {
        boolean synced = false;
        var debounce = new Debounce(GATHER, LONGEST_PAUSE);
        while (true) {
            observer.changed().await(synced ? options.resync() : UNTIL_SYNCED);
            debounce.beforePass();
            FederationPicture picture = pictures.get();
            var stored = Optional.ofNullable(picture.members().get(connection.member()));
            var appliedTypes =
                    stored.map(member -> AppliedTypes.read(member.cluster().status()))
                            .orElse(Set.of());
            var gateway = stored.flatMap(member -> member.cluster().spec().gateway());
            synced =
                    observer.observe(
                            new MemberObserver.Context(
                                    picture.intents(), picture.exports(), gateway, appliedTypes));
            debounce.afterPass();
            if (synced && leadership.leading().isPresent()) {
                refusals.record(board.view(connection.member()), picture.intents());
                exports.report(
                        observer.exports(),
                        board.view(connection.member()).services(),
                        picture.exported());
            }
        }
    }

    private void apply() throws InterruptedException {
        while (true) {
            world.await(applier.hasFailures() ? options.retryFloor() : options.resync());
            Thread.sleep(GATHER);
            MemberView view = board.view(connection.member());
            FederationPicture picture = pictures.get();
            FederationPicture.Member member = picture.members().get(connection.member());
            if (leadership.leading().isPresent()
                    && view.health().acceptsWrites()
                    && view.observed()
                    && member != null) {
                Map<ResourceKey, String> problems = applier.pass(worldOf(picture, member, view));
                board.setProblems(connection.member(), problems);
                if (applier.hasBacklog()) {
                    world.raise();
                }
            }
        }
    }

    private World worldOf(
            FederationPicture picture, FederationPicture.Member stored, MemberView view) {
        MemberCluster member = stored.cluster();
        return new World(
                member.name(),
                member.spec().storageClasses(),
                picture.intents(),
                derived(picture, member, view),
                view.carried(),
                board.copies(),
                view.facts(),
                Adoption.isAllowedBy(stored.object().content()));
    }

    private Map<ResourceKey, Document> derived(
            FederationPicture picture, MemberCluster member, MemberView view) {
        Map<ClusterName, MemberCluster> members = new HashMap<>();
        picture.members().forEach((name, other) -> members.put(name, other.cluster()));
        var importer =
                new ImportPlanner.Importer(
                        member,
                        view.namespaces(),
                        view.inventory().map(Inventory::apis).orElse(member.status().apis()),
                        view.carried());
        Map<ResourceKey, Document> derived =
                new HashMap<>(
                        imports.derivedFor(importer, picture.exported(), members, clock.instant()));
        derived.put(AgentObjects.PEERS, peers(picture));
        return derived;
    }

    /**
 * Builds the ConfigMap that lists the agent's probe targets. The list includes this member; the agent skips its own entry.
 */
    private Document peers(FederationPicture picture) {
        List<Peer> peers =
                picture.members().values().stream()
                        .flatMap(member -> Peer.of(member.cluster()).stream())
                        .toList();
        var object =
                Json.mapper().createObjectNode().put("apiVersion", "v1").put("kind", "ConfigMap");
        var metadata =
                object.withObject("/metadata")
                        .put("namespace", AgentObjects.PEERS.namespace().name())
                        .put("name", AgentObjects.PEERS.name());
        metadata.withObject("/labels").put(Marks.DERIVED, "peers");
        object.withObject("/data").put(AgentObjects.PEERS_KEY, Json.array(peers).toString());
        return Marks.stamp(Document.owning(object), federation);
    }

    private Optional<MemberCluster> stored() {
        return Optional.ofNullable(pictures.get().members().get(connection.member()))
                .map(FederationPicture.Member::cluster);
    }

    private void recordEvent(
            ResourceKey key, EventSink.Severity severity, String reason, String message) {
        var intent = pictures.get().intents().byKey().get(key);
        if (intent != null) {
            events.record(intent.template(), severity, reason, message);
        } else {
            tell(severity, reason, key + ": " + message);
        }
    }

    private void warn(String reason, String message) {
        tell(EventSink.Severity.Warning, reason, message);
    }

    private void tell(EventSink.Severity severity, String reason, String message) {
        FederationPicture.Member member = pictures.get().members().get(connection.member());
        if (member != null) {
            events.record(member.object(), severity, reason, message);
        }
    }

    @Override
    public void close() {
        loops.forEach(Thread::interrupt);
        for (Thread loop : loops) {
            try {
                if (!loop.join(CLOSING)) {
                    LOG.warn(
                            "event=member-loop-stop-slow member={} loop={}",
                            connection.member(),
                            loop.getName());
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        applier.close();
        prober.close();
        observer.close();
    }
}
