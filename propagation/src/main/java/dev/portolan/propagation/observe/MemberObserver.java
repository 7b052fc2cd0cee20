package dev.portolan.propagation.observe;

import com.google.common.collect.Sets;

import dev.portolan.members.FederationUid;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.MembersOptions;
import dev.portolan.members.agent.AgentReport;
import dev.portolan.members.connect.ApiCatalog;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.connect.ProbeFailure;
import dev.portolan.members.connect.ProbeLiveness;
import dev.portolan.members.health.MemberHealth;
import dev.portolan.members.health.ProbedMember;
import dev.portolan.members.informer.MemberSnapshot;
import dev.portolan.members.informer.MemberWatches;
import dev.portolan.members.informer.MemberWatches.SyncRequirement;
import dev.portolan.members.informer.PodGroup;
import dev.portolan.members.informer.ResourceWatch;
import dev.portolan.members.informer.WatchFailure;
import dev.portolan.members.summary.InventoryCollector;
import dev.portolan.members.summary.MemberSummary;
import dev.portolan.members.summary.SummarySource;
import dev.portolan.model.autoscale.MemberWorkloads;
import dev.portolan.model.cluster.AdoptionScope;
import dev.portolan.model.cluster.Gateway;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberPort;
import dev.portolan.model.cluster.NodeShape;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.control.SkippedObjectReporter;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.CustomKind;
import dev.portolan.model.workload.JobOutcome;
import dev.portolan.model.workload.ServiceRef;
import dev.portolan.propagation.ExportSettings;
import dev.portolan.propagation.apply.DesiredObject;
import dev.portolan.propagation.apply.DesiredState;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Watches the objects of one member cluster and publishes the derived state to the {@link
 * MemberStatusCache}. The {@link MemberProber} connects and disconnects it; another thread calls
 * {@link #observe} after each change.
 */
public final class MemberObserver implements ProbedMember, AutoCloseable {
    private static final Set<ResourceType> UNFILTERED_TYPES =
            Set.of(
                    ResourceType.NAMESPACES,
                    ResourceType.SERVICES,
                    ResourceType.ENDPOINT_SLICES,
                    ResourceType.DEPLOYMENTS,
                    ResourceType.STATEFUL_SETS,
                    ResourceType.DAEMON_SETS,
                    ResourceType.JOBS,
                    ResourceType.STORAGE_CLASSES,
                    ResourceType.SERVICE_EXPORTS);
    private static final Set<ResourceType> LABEL_FILTERED_TYPES =
            Set.of(
                    ResourceType.CONFIG_MAPS,
                    ResourceType.SECRETS,
                    ResourceType.SERVICE_ACCOUNTS,
                    ResourceType.CLUSTER_PROFILES,
                    ResourceType.SERVICE_IMPORTS);

    /** The types whose lists grow with all pods of the member, and which no edit needs. */
    private static final Set<ResourceType> POD_TYPES =
            Set.of(ResourceType.PODS, ResourceType.REPLICA_SETS);

    /** The nodes from which the list of a member's pods takes seconds. */
    private static final int LARGE_MEMBER_NODES = 100;

    private final MemberConnection connection;
    private final MemberStatusCache statusCache;
    private final FederationUid federation;
    private final BiConsumer<String, String> warnings;
    private final MemberWatches watches;

    /** Keeps stale pod readiness from counting for a while after an outage. */
    private final ReadinessProbation probation;

    private final boolean isLarge;
    private final InstantSource clock;
    private final BooleanSupplier mayList;
    private final Runnable onChange;
    private final Consumer<ResourceKey> onPortObject;

    /** The last announced caches of the {@link MemberPort#WATCHED_TYPES}. Guarded by itself. */
    private final Map<ResourceType, Map<ResourceKey, Document>> announced = new HashMap<>();

    /** Never shrinks, so that no tenant can cause one list after another. Guarded by this. */
    private final Set<ResourceType> routeTypes = new HashSet<>();

    private final SummaryLag lag = new SummaryLag();
    private final CopyPodReader copyPods;

    private volatile boolean closed;
    private volatile boolean connected;
    private volatile boolean current;
    private volatile String version = "";
    private ApiCatalog discovered = ApiCatalog.EMPTY;

    /** Absent if the next observation must start from nothing. Guarded by this. */
    private @Nullable MemberViewUpdater updater;

    /** Guarded by this. */
    private final SummarySource summaries;

    /**
     * Comes from the summary or, while that is stale and nothing replaces it, from a direct read.
     */
    private volatile boolean lacksReadyNode;

    /** The summary of the last observation. */
    private volatile MemberSummary summary = MemberSummary.EMPTY;

    private volatile Map<ResourceKey, List<PodGroup>> podsByWorkload = Map.of();

    /**
     * @param reads runs the requests of {@link #workloads}
     * @param warnings receives a reason and a message, for an invalid inventory or a truncated
     *     namespace
     * @param mayList returns true if the watches may start; asked again at each probe
     * @param onChange called when {@link #observe} should run again; must not block
     * @param onPortObject receives each change of {@link #cached}; must not block
     */
    public MemberObserver(
            MemberConnection connection,
            Optional<MemberCluster> stored,
            MemberStatusCache statusCache,
            FederationUid federation,
            MembersOptions options,
            InstantSource clock,
            Executor reads,
            BiConsumer<String, String> warnings,
            BooleanSupplier mayList,
            Runnable onChange,
            Consumer<ResourceKey> onPortObject) {
        this.mayList = mayList;
        this.onChange = onChange;
        this.onPortObject = onPortObject;
        this.connection = connection;
        this.statusCache = statusCache;
        this.federation = federation;
        this.warnings = warnings;
        this.clock = clock;

        copyPods = new CopyPodReader(connection, reads, clock);
        this.isLarge =
                stored.stream()
                                .flatMap(member -> member.status().nodeShapes().stream())
                                .mapToLong(NodeShape::count)
                                .sum()
                        >= LARGE_MEMBER_NODES;
        this.probation = new ReadinessProbation(options.probationPeriod());
        this.watches = new MemberWatches(connection, statusCache.cacheUsage());
        summaries =
                new SummarySource(
                        connection,
                        watches,
                        statusCache.cacheUsage(),
                        options.heartbeatTimeout(),
                        onChange);
    }

    @Override
    public void discover() {
        dropOverflowedWatches();
        checkTruncatedNamespaces();
        String serverVersion =
                connection
                        .api()
                        .get("version")
                        .body()
                        .optionalText("gitVersion")
                        .map(MessageText::abbreviateName)
                        .orElse(version);
        ApiCatalog catalog = connection.discover();
        if (!serverVersion.equals(version) || !catalog.equals(discovered)) {
            version = serverVersion;
            discovered = catalog;
            watches.dropUnserved();
            synchronized (this) {
                summaries.rediscover();
            }
            onChange.run();
        }
        if (isBlind()) {
            lacksReadyNode = SummarySource.lacksReadyNode(connection);
        }
    }

    /** An agent dies with the last node, so the loss of all must show without a summary. */
    private synchronized boolean isBlind() {
        return summaries.isBlind(clock.instant());
    }

    @Override
    public synchronized boolean connect() {
        if (closed || !(connected || mayList.getAsBoolean())) {
            return false;
        }
        UNFILTERED_TYPES.forEach(type -> watch(type, Map.of(), SyncRequirement.REQUIRED));
        InventoryCollector.OPTIONAL_TYPES.forEach(
                type -> watch(type, Map.of(), SyncRequirement.OPTIONAL));
        // Without this list, an apply would reset the replicas of every autoscaled workload.
        watch(ResourceType.AUTOSCALERS, Map.of(), SyncRequirement.UNLESS_DENIED);
        // Without these, the objects that they use or leave behind would be deleted.
        watch(ResourceType.CRON_JOBS, Map.of(), SyncRequirement.UNLESS_DENIED);
        watch(ResourceType.CONTROLLER_REVISIONS, Map.of(), SyncRequirement.UNLESS_DENIED);
        // The claims that a StatefulSet creates lack the federation label, so watch all claims.
        watch(ResourceType.VOLUME_CLAIMS, Map.of(), SyncRequirement.OPTIONAL);
        // A property that another tool has set must be seen, so that it is left alone.
        watch(ResourceType.CLUSTER_PROPERTIES, Map.of(), SyncRequirement.OPTIONAL);
        LABEL_FILTERED_TYPES.forEach(
                type -> watch(type, federationSelector(), SyncRequirement.OPTIONAL));
        watch(
                ResourceType.EVENTS,
                ResourceWatch.Scope.withField("reason", PodRefusals.FAILED_CREATE),
                SyncRequirement.OPTIONAL);
        for (ResourceType type : MemberPort.WATCHED_TYPES) {
            watches.watch(
                    type,
                    ResourceWatch.Scope.labelled(Map.of())
                            .withReducer(object -> Optional.of(object.pack())),
                    SyncRequirement.SEPARATE,
                    () -> announce(type));
        }
        summaries.start(clock.instant());
        boolean isNew = !connected;
        connected = true;
        // No event marks the moment at which a summary becomes stale.
        if (isNew || probation.isDueToEnd(clock.instant()) || summaries.isDue(clock.instant())) {
            onChange.run();
        }
        return true;
    }

    @Override
    public synchronized void disconnect() {
        probation.recordOutage(Optional.of(summary.groups().values()).filter(_ -> current));
        connected = false;
        current = false;
        updater = null;
        closeWatches();
        MemberPort.WATCHED_TYPES.forEach(this::announce);
    }

    private void closeWatches() {
        summaries.close();
        watches.close();
    }

    /** Returns the cache of one of the {@link MemberPort#WATCHED_TYPES}, if it is complete. */
    public Optional<Map<ResourceKey, Document>> cached(ResourceType type) {
        return watches.complete(type);
    }

    private void announce(ResourceType type) {
        synchronized (announced) {
            Map<ResourceKey, Document> objects = cached(type).orElse(Map.of());
            PersistentMap.changedKeys(announced.getOrDefault(type, Map.of()), objects)
                    .forEach(onPortObject);
            announced.put(type, objects);
        }
    }

    @Override
    public boolean isCurrent() {
        return current;
    }

    @Override
    public long cachedBytes() {
        return watches.budget().usedBytes();
    }

    @Override
    public void onHealth(MemberHealth health) {
        statusCache.update(connection.member(), view -> view.withHealth(health));
    }

    @Override
    public void onAgentReport(AgentReport report) {
        statusCache.update(connection.member(), view -> view.withAgentReport(report));
    }

    @Override
    public synchronized Optional<ProbeFailure> failure() {
        if (lacksReadyNode && (current || isBlind())) {
            return Optional.of(
                    new ProbeFailure(
                            ProbeFailure.Reason.NoReadyNodes,
                            "the API server answers, but no node is Ready"));
        }
        return watches.listFailure().or(summaries::listFailure);
    }

    private void watch(ResourceType type, Map<String, String> labels, SyncRequirement requirement) {
        watch(type, ResourceWatch.Scope.labelled(labels), requirement);
    }

    private void watch(ResourceType type, ResourceWatch.Scope scope, SyncRequirement requirement) {
        watches.watch(
                type,
                scope.withReducer(object -> CachedFields.reduce(type, object, federation)),
                requirement,
                onChange);
    }

    /**
     * Stops all watches if one has exceeded the memory budget, because an observation would miss
     * its objects.
     */
    private synchronized void dropOverflowedWatches() {
        if (watches.hasOverflowed() || summaries.hasOverflowed()) {
            disconnect();
        }
    }

    /**
     * Warns about namespaces whose objects were dropped from the caches for lack of memory, and
     * relists once they may fit.
     */
    private synchronized void checkTruncatedNamespaces() {
        if (connected && watches.budget().shouldRelist()) {
            closeWatches(); // only a relist recovers the dropped objects
            connect();
        }
        for (Namespace namespace : truncatedNamespaces()) {
            warnings.accept(
                    SkippedObjectReporter.REASON,
                    "namespace "
                            + namespace
                            + " exceeds its share of the memory of the "
                            + (watches.budget().truncatedNamespaces().contains(namespace)
                                    ? "control node"
                                    : "agent")
                            + ", so some of its objects are not observed; delete objects, or raise"
                            + " the Java heap size");
        }
    }

    private Set<Namespace> truncatedNamespaces() {
        return Sets.union(watches.budget().truncatedNamespaces(), summary.truncatedNamespaces());
    }

    private Map<String, String> federationSelector() {
        return Map.of(ManagedMetadata.FEDERATION, federation.value());
    }

    /** Returns true if a type is watched even while no object of that type is propagated. */
    public static boolean alwaysWatches(ResourceType type) {
        return UNFILTERED_TYPES.contains(type)
                || LABEL_FILTERED_TYPES.contains(type)
                || POD_TYPES.contains(type)
                || type.equals(ResourceType.VOLUME_CLAIMS)
                || InventoryCollector.OPTIONAL_TYPES.contains(type)
                || type.equals(ResourceType.CLUSTER_PROPERTIES)
                || type.equals(ResourceType.AUTOSCALERS)
                || type.equals(ResourceType.CONTROLLER_REVISIONS)
                || type.equals(ResourceType.CRON_JOBS);
    }

    /**
     * The control cluster's state that an observation depends on.
     *
     * @param routes the Ingresses and routes that GlobalNames lead to
     * @param appliedTypes additional types of which the member may hold propagated objects
     * @param hasPodNetwork whether other members may reach its pods at their own addresses
     */
    public record Context(
            DesiredState desiredState,
            Map<ServiceRef, ExportSettings> exports,
            Set<ResourceKey> routes,
            Optional<Gateway> gateway,
            Set<ResourceType> appliedTypes,
            AdoptionScope adoption,
            boolean hasPodNetwork) {

        boolean needsPodAddresses() {
            return hasPodNetwork
                    && Sets.union(appliedTypes, desiredState.types())
                            .contains(ResourceType.NETWORK_POLICIES);
        }
    }

    /**
     * Updates the member's view from the informer caches.
     *
     * @return false if the caches have not synced yet
     */
    public synchronized boolean observe(Context context) {
        if (!connected) {
            return false;
        }
        var rules = new WorkloadRules(context.adoption(), context.desiredState().customKinds());
        watchPropagatedTypes(context, rules);
        Instant now = clock.instant();
        MemberView before = statusCache.view(connection.member());

        // Edits wait for the other lists, which the pods would slow. So a new leader reads them
        // last.
        Optional<SummarySource.Reading> reading =
                !isLarge || before.observed() || before.preliminary().isPresent()
                        ? Optional.of(readPods(context, before, now))
                        : Optional.empty();
        boolean isListed = watches.isSyncedExcept(POD_TYPES);
        MemberSnapshot snapshot = watches.snapshot();
        Optional<MemberSummary> pods =
                reading.flatMap(SummarySource.Reading::summary).filter(_ -> snapshot.synced());
        boolean lacksPods = pods.isEmpty();
        if (!isListed || (lacksPods && before.observed())) {
            return false;
        }
        MemberSummary counts = pods.orElse(MemberSummary.EMPTY);
        MemberViewUpdater views =
                updater == null || !updater.rules().equals(rules) || probation.isDueToEnd(now)
                        ? new MemberViewUpdater(
                                connection.member(), federation, rules, probation::readyLimit)
                        : updater;
        updater = null; // An updater that throws is not used again.
        pods.ifPresent(_ -> probation.recordObservation(counts.groups().values(), now));
        MemberView.Observation observation =
                views.next(
                        new MemberViewUpdater.Input(
                                snapshot.withPods(counts.groups()),
                                counts.nodes(),
                                context.desiredState(),
                                context.exports(),
                                context.routes(),
                                context.gateway(),
                                version,
                                connection.catalog().kinds()));
        updater = views;
        if (lacksPods) {
            statusCache.update(
                    connection.member(), view -> view.withPreliminary(Optional.of(observation)));
            return false;
        }
        if (!summaries.isBlind(now)) {
            lacksReadyNode = counts.nodes().lacksReadyNode();
        }
        summary = counts;
        podsByWorkload = views.podsByWorkload();
        MemberView.Observation corrected =
                lag.correct(
                        observation,
                        reading.orElseThrow(),
                        key -> runsAlone(key, context.desiredState()));
        warnOfUnreadableRoutes(context, snapshot);
        publish(corrected);
        return true;
    }

    /** Makes an observation the member's view, and warns if its inventory is refused. */
    private void publish(MemberView.Observation observation) {
        String previousReason = statusCache.view(connection.member()).quarantineReason();
        statusCache.update(
                connection.member(),
                view ->
                        view.withObservation(observation)
                                .withTruncatedNamespaces(truncatedNamespaces()));
        current = true;
        String quarantineReason = statusCache.view(connection.member()).quarantineReason();
        if (!quarantineReason.isEmpty() && !quarantineReason.equals(previousReason)) {
            warnings.accept(
                    "ReportQuarantined",
                    "the member's inventory is invalid and was ignored: " + quarantineReason);
        }
    }

    private SummarySource.Reading readPods(Context context, MemberView view, Instant now) {
        watch(ResourceType.REPLICA_SETS, Map.of(), SyncRequirement.REQUIRED);
        watch(ResourceType.PODS, federationSelector(), SyncRequirement.OPTIONAL);
        // The summary of a member that has gone silent is not worth replacing.
        boolean isSilent = view.isReady() && view.health().liveness() == ProbeLiveness.NONE;
        SummarySource.Reading reading =
                summaries.update(context.needsPodAddresses(), !isSilent, now);
        statusCache.updateIfPresent(
                connection.member(), latest -> latest.withSummary(reading.status()));
        return reading;
    }

    /** A Job or StatefulSet may have been deleted, and be created again in a moment. */
    private boolean runsAlone(ResourceKey key, DesiredState desired) {
        return JobOutcome.appliesTo(key.type())
                || key.type().equals(ResourceType.STATEFUL_SETS)
                || desired.byKey()
                        .find(key)
                        .filter(object ->
                                object.runsOnce()
                                        || object.hasSingleWriter()
                                        || object.in(connection.member()).hasSingleWriter())
                        .isPresent();
    }

    /**
     * Custom workloads are watched like built-in ones: all of them, since any may be adoptable. So
     * are the routes of GlobalNames, which need not be propagated.
     */
    private void watchPropagatedTypes(Context context, WorkloadRules rules) {
        PersistentMap<ResourceType, CustomKind> kinds = context.desiredState().customKinds();
        connection.preferStorageVersions(kinds);
        routeTypes.addAll(RouteReports.typesOf(context.routes()));
        Set<ResourceType> unfiltered =
                Sets.union(
                        routeTypes,
                        Sets.filter(
                                rules.kinds().keySet(),
                                type -> rules.interpreter(type).isPresent()));
        for (ResourceType type :
                Sets.union(
                        unfiltered,
                        Sets.union(context.appliedTypes(), context.desiredState().types()))) {
            if (alwaysWatches(type)) {
                continue;
            }
            Map<String, String> labels =
                    unfiltered.contains(type)
                                    || MemberView.LOCAL_TYPES.contains(type)
                                    || DesiredObject.isWorkload(type)
                            ? Map.of()
                            : federationSelector();
            if (kinds.containsKey(type) || routeTypes.contains(type)) {
                watches.dropIfOutdated(type, labels);
            }
            watch(type, labels, SyncRequirement.OPTIONAL);
        }
    }

    private void warnOfUnreadableRoutes(Context context, MemberSnapshot snapshot) {
        Map<ResourceType, WatchFailure> known =
                statusCache.view(connection.member()).facts().unwatchableTypes();
        for (ResourceType type : RouteReports.typesOf(context.routes())) {
            WatchFailure failure = snapshot.unwatchableTypes().get(type);
            if (failure != null && !known.containsKey(type)) {
                warnings.accept(
                        "RoutesUnreadable",
                        "GlobalNames cannot follow the routes in this member: "
                                + failure.message());
            }
        }
    }

    /** Returns true if an object is in the informer caches, whether or not it has been observed. */
    public boolean has(ResourceKey key) {
        return watches.contains(key);
    }

    /** Returns the member's workloads; empty unless it is Ready and its caches are in sync. */
    public Optional<MemberWorkloads> workloads() {
        MemberView view = statusCache.view(connection.member());
        return current && view.isReady()
                ? Optional.of(new CachedWorkloads(view, podsByWorkload, copyPods))
                : Optional.empty();
    }

    @Override
    public void close() {
        closed = true;
        disconnect();
    }
}
