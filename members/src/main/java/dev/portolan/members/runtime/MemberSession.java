package dev.portolan.members.runtime;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;

import dev.portolan.members.FederationUid;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.MembersOptions;
import dev.portolan.members.agent.AgentObjects;
import dev.portolan.members.agent.LatencyPeer;
import dev.portolan.members.apply.ApplyContext;
import dev.portolan.members.apply.ManifestApplier;
import dev.portolan.members.apply.MemberWriteObserver;
import dev.portolan.members.connect.LoopDebouncer;
import dev.portolan.members.connect.LoopSignal;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.imports.ExportReporter;
import dev.portolan.members.imports.ImportPlanner;
import dev.portolan.members.inventory.MemberInventoryPlan;
import dev.portolan.members.observe.ClusterIdentities;
import dev.portolan.members.observe.MemberInventory;
import dev.portolan.members.observe.MemberObserver;
import dev.portolan.members.observe.MemberProber;
import dev.portolan.members.observe.MemberStatusCache;
import dev.portolan.members.observe.MemberView;
import dev.portolan.members.observe.MemberWorkloads;
import dev.portolan.members.observe.PodRefusalEvents;
import dev.portolan.members.report.AppliedTypes;
import dev.portolan.members.report.FederationSnapshot;
import dev.portolan.members.report.FederationSnapshotCache;
import dev.portolan.members.rollout.BlockingPodRemover;
import dev.portolan.model.cluster.AdoptionScope;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.SkippedObjectReporter;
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
 * The three loops that the leader runs for one member cluster: probing its health, observing its
 * objects, and applying manifests to it. Each loop has a virtual thread and restarts after an
 * unexpected exception.
 */
final class MemberSession implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberSession.class);

    /** The minimum delay before a pass, so that one pass handles a burst of changes. */
    private static final Duration BATCH_DELAY = Duration.ofMillis(20);

    private static final Duration MAX_DEBOUNCE = Duration.ofMillis(750);
    private static final Duration SYNC_POLL_INTERVAL = Duration.ofMillis(200);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final MemberConnection connection;
    private final MemberStatusCache statusCache;
    private final FederationSnapshotCache snapshots;
    private final FederationUid federation;
    private final MembersOptions options;
    private final Leadership leadership;
    private final EventSink events;
    private final InstantSource clock;
    private final MemberObserver observer;
    private final MemberProber prober;
    private final PodRefusalEvents refusalEvents;
    private final ManifestApplier applier;
    private final BlockingPodRemover blockingPods;
    private final ImportPlanner importPlanner;
    private final ExportReporter exportReporter;
    private final LoopSignal applySignal = new LoopSignal();
    private final List<Thread> loops = new ArrayList<>();

    /** The warnings that have been recorded as events. Only the apply loop uses them. */
    private Set<MemberInventoryPlan.Warning> inventoryWarnings = Set.of();

    MemberSession(
            MemberConnection connection,
            MemberStatusCache statusCache,
            FederationSnapshotCache snapshots,
            FederationUid federation,
            ClusterIdentities identities,
            MembersOptions options,
            Leadership leadership,
            EventSink events,
            MemberWriteObserver writes,
            InstantSource clock) {
        this.connection = connection;
        this.statusCache = statusCache;
        this.snapshots = snapshots;
        this.federation = federation;
        this.options = options;
        this.leadership = leadership;
        this.events = events;
        this.clock = clock;
        importPlanner =
                new ImportPlanner(
                        federation,
                        FederationSnapshot.MEMORY_PER_NAMESPACE_BYTES,
                        namespace ->
                                warn(
                                        SkippedObjectReporter.REASON,
                                        "the imports of namespace "
                                                + namespace
                                                + " exceed its share of the control node's memory"
                                                + " and are not updated; export less, or raise"
                                                + " the Java heap size"));
        exportReporter = new ExportReporter(connection, clock);
        observer =
                new MemberObserver(connection, statusCache, federation, options, clock, this::warn);
        refusalEvents = new PodRefusalEvents(events);
        prober =
                new MemberProber(
                        connection,
                        statusCache,
                        observer,
                        identities,
                        options,
                        clock,
                        this::storedMember,
                        this::recordMemberEvent);
        applier =
                new ManifestApplier(
                        connection,
                        federation,
                        options,
                        leadership,
                        clock,
                        this::recordObjectEvent,
                        writes);
        blockingPods =
                new BlockingPodRemover(
                        connection, federation, leadership, this::recordObjectEvent, writes);
    }

    MemberConnection connection() {
        return connection;
    }

    Optional<MemberWorkloads> workloads() {
        return observer.workloads();
    }

    MemberSession start() {
        loops.add(startLoop("probe", prober::run));
        loops.add(startLoop("observe", this::runObserveLoop));
        loops.add(startLoop("apply", this::runApplyLoop));
        return this;
    }

    /** Wakes the observe and apply loops after a change in the store. */
    void wake() {
        applySignal.raise();
        observer.changeSignal().raise();
    }

    /**
     * Wakes only the apply loop, after the observed state of this or another member has changed.
     */
    void wakeApplier() {
        applySignal.raise();
    }

    private interface Loop {
        void run() throws InterruptedException;
    }

    private Thread startLoop(String name, Loop body) {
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
                            backOff();
                        }
                    }
                });
    }

    private void backOff() {
        try {
            Thread.sleep(options.maxBackoff());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void runObserveLoop() throws InterruptedException {
        boolean synced = false;
        var debouncer = new LoopDebouncer(BATCH_DELAY, MAX_DEBOUNCE);
        while (true) {
            observer.changeSignal().await(synced ? options.resyncInterval() : SYNC_POLL_INTERVAL);
            debouncer.beforePass();
            FederationSnapshot snapshot = snapshots.get();
            var stored = Optional.ofNullable(snapshot.members().get(connection.member()));
            var appliedTypes =
                    stored.map(member -> AppliedTypes.read(member.cluster().status()))
                            .orElse(Set.of());
            var gateway = stored.flatMap(member -> member.cluster().spec().gateway());
            synced =
                    observer.observe(
                            new MemberObserver.Context(
                                    snapshot.intents(), snapshot.exports(), gateway, appliedTypes));
            debouncer.afterPass();
            if (synced && leadership.leaderTerm().isPresent()) {
                refusalEvents.record(statusCache.view(connection.member()), snapshot.intents());
                exportReporter.report(
                        observer.exports(),
                        statusCache.view(connection.member()).services(),
                        snapshot.exported());
            }
        }
    }

    private void runApplyLoop() throws InterruptedException {
        while (true) {
            applySignal.await(
                    applier.hasFailures() ? options.initialBackoff() : options.resyncInterval());
            Thread.sleep(BATCH_DELAY);
            MemberView view = statusCache.view(connection.member());
            FederationSnapshot snapshot = snapshots.get();
            FederationSnapshot.Member member = snapshot.members().get(connection.member());
            if (leadership.leaderTerm().isPresent()
                    && view.health().acceptsWrites()
                    && view.observed()
                    && member != null) {
                Map<ResourceKey, String> problems =
                        applier.reconcile(applyContext(snapshot, member, view));
                statusCache.setProblems(connection.member(), problems);
                statusCache.setFindings(connection.member(), applier.findings());
                blockingPods.reconcile(snapshot, member.cluster(), view);
                if (applier.hasBacklog()) {
                    applySignal.raise();
                }
            }
        }
    }

    private ApplyContext applyContext(
            FederationSnapshot snapshot, FederationSnapshot.Member stored, MemberView view) {
        MemberCluster member = stored.cluster();
        return new ApplyContext(
                member,
                snapshot.intents(),
                derivedObjects(snapshot, stored, view),
                view.managedObjects(),
                statusCache.replicaCounts(),
                view.facts(),
                AdoptionScope.of(stored.object().content()),
                snapshot.controls());
    }

    private Map<ResourceKey, Document> derivedObjects(
            FederationSnapshot snapshot, FederationSnapshot.Member stored, MemberView view) {
        MemberCluster member = stored.cluster();
        Map<ClusterName, MemberCluster> members = new HashMap<>();
        snapshot.members().forEach((name, other) -> members.put(name, other.cluster()));
        var importer =
                new ImportPlanner.Importer(
                        member,
                        view.namespaces(),
                        view.inventory().map(MemberInventory::apis).orElse(member.status().apis()),
                        view.managedObjects());
        Map<ResourceKey, Document> derived =
                new HashMap<>(
                        importPlanner.plan(
                                importer, snapshot.exported(), members, clock.instant()));
        derived.put(AgentObjects.PEERS, peersConfigMap(snapshot));
        derived.putAll(inventoryObjects(snapshot, stored, view));
        return derived;
    }

    private Map<ResourceKey, Document> inventoryObjects(
            FederationSnapshot snapshot, FederationSnapshot.Member stored, MemberView view) {
        var plan =
                MemberInventoryPlan.of(
                        new MemberInventoryPlan.Input(
                                stored.object().content(),
                                connection.catalog(),
                                view.facts(),
                                observer.clusterProperties(),
                                snapshot.clusterProfiles(),
                                options.inventory(),
                                federation));
        Sets.difference(plan.warnings(), inventoryWarnings)
                .forEach(warning -> warn(warning.reason(), warning.message()));
        inventoryWarnings = plan.warnings();
        // A user's template of the same name wins.
        return Maps.filterKeys(plan.objects(), key -> !snapshot.intents().byKey().containsKey(key));
    }

    /**
     * Builds the ConfigMap that lists the agent's probe targets. The list includes this member; the
     * agent skips its own entry.
     */
    private Document peersConfigMap(FederationSnapshot snapshot) {
        List<LatencyPeer> peers =
                snapshot.members().values().stream()
                        .flatMap(member -> LatencyPeer.of(member.cluster()).stream())
                        .toList();
        var object =
                Json.mapper().createObjectNode().put("apiVersion", "v1").put("kind", "ConfigMap");
        var metadata =
                object.withObject("/metadata")
                        .put("namespace", AgentObjects.PEERS.namespace().name())
                        .put("name", AgentObjects.PEERS.name());
        metadata.withObject("/labels").put(ManagedMetadata.DERIVED, "peers");
        object.withObject("/data").put(AgentObjects.PEERS_KEY, Json.array(peers).toString());
        return ManagedMetadata.stamp(Document.wrap(object), federation);
    }

    private Optional<MemberCluster> storedMember() {
        return Optional.ofNullable(snapshots.get().members().get(connection.member()))
                .map(FederationSnapshot.Member::cluster);
    }

    private void recordObjectEvent(
            ResourceKey key, EventSink.Severity severity, String reason, String message) {
        var desired = snapshots.get().intents().byKey().get(key);
        if (desired != null) {
            events.record(desired.template(), severity, reason, message);
        } else {
            recordMemberEvent(severity, reason, key + ": " + message);
        }
    }

    private void warn(String reason, String message) {
        recordMemberEvent(EventSink.Severity.Warning, reason, message);
    }

    private void recordMemberEvent(EventSink.Severity severity, String reason, String message) {
        FederationSnapshot.Member member = snapshots.get().members().get(connection.member());
        if (member != null) {
            events.record(member.object(), severity, reason, message);
        }
    }

    @Override
    public void close() {
        loops.forEach(Thread::interrupt);
        for (Thread loop : loops) {
            try {
                if (!loop.join(CLOSE_TIMEOUT)) {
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
