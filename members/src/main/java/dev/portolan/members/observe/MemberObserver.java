package dev.portolan.members.observe;

import dev.portolan.members.ExportTerms;
import dev.portolan.members.FederationUid;
import dev.portolan.members.Marks;
import dev.portolan.members.MembersOptions;
import dev.portolan.members.apply.Intents;
import dev.portolan.members.connect.ApiCatalog;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.connect.Signal;
import dev.portolan.members.observe.MemberWatches.Need;
import dev.portolan.model.cluster.Gateway;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.control.SetAsideEvents;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.ServiceRef;

import java.time.InstantSource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Watches the objects of one member cluster and publishes the derived state to the {@link FleetBoard}. The {@link MemberProber} connects and disconnects it; another thread calls {@link #observe} after each change.
 */
public final class MemberObserver implements AutoCloseable {
    private static final Set<ResourceType> EVERYTHING =
            Set.of(
                    ResourceType.NODES,
                    ResourceType.PODS,
                    ResourceType.NAMESPACES,
                    ResourceType.SERVICES,
                    ResourceType.ENDPOINT_SLICES,
                    ResourceType.DEPLOYMENTS,
                    ResourceType.STATEFUL_SETS,
                    ResourceType.DAEMON_SETS,
                    ResourceType.REPLICA_SETS,
                    ResourceType.JOBS,
                    ResourceType.STORAGE_CLASSES,
                    ResourceType.SERVICE_EXPORTS);
    private static final Set<ResourceType> LABELLED =
            Set.of(
                    ResourceType.CONFIG_MAPS,
                    ResourceType.SECRETS,
                    ResourceType.SERVICE_ACCOUNTS,
                    ResourceType.SERVICE_IMPORTS);

    private final MemberConnection connection;
    private final FleetBoard board;
    private final FederationUid federation;
    private final BiConsumer<String, String> warnings;
    private final MemberWatches watches;
    private final ReadinessProbation probation;
    private final InstantSource clock;
    private final Signal changed = new Signal();

    private volatile boolean connected;
    private volatile boolean current;
    private volatile String version = "";
    private ApiCatalog discovered = ApiCatalog.EMPTY;

    /**
     * @param warnings receives a reason and a message, for an invalid inventory or a truncated
     *     namespace
     */
    public MemberObserver(
            MemberConnection connection,
            FleetBoard board,
            FederationUid federation,
            MembersOptions options,
            InstantSource clock,
            BiConsumer<String, String> warnings) {
        this.connection = connection;
        this.board = board;
        this.federation = federation;
        this.warnings = warnings;
        this.clock = clock;
        this.probation = new ReadinessProbation(options.probation());
        this.watches = new MemberWatches(connection, board.cacheUsage());
    }

    /**
 * Returns the signal that the watches raise when {@link #observe} should run again.
 */
    public Signal changed() {
        return changed;
    }

    /**
     * Reads the member's version and the kinds that it serves.
     *
     * @throws MemberException if the member refuses or does not answer
     */
    void discover() {
        dropOverflowedWatches();
        checkTruncatedNamespaces();
        String found =
                connection.api().get("version").body().optionalText("gitVersion").orElse(version);
        ApiCatalog catalog = connection.discover();
        if (!found.equals(version) || !catalog.equals(discovered)) {
            version = found;
            discovered = catalog;
            watches.dropUnserved();
            changed.raise();
        }
    }

    /** Starts the watches that are not running. */
    synchronized void connect() {
        EVERYTHING.forEach(type -> watch(type, Map.of(), Need.REQUIRED));
        watch(StockTaking.STORAGE_CAPACITIES, Map.of(), Need.OPTIONAL);
        // Without this list, an apply would reset the replicas of every autoscaled workload.
        watch(ResourceType.AUTOSCALERS, Map.of(), Need.UNLESS_DENIED);
        watch(ResourceType.CRON_JOBS, Map.of(), Need.OPTIONAL);
        // The claims that a StatefulSet creates lack the federation label, so watch all claims.
        watch(ResourceType.VOLUME_CLAIMS, Map.of(), Need.OPTIONAL);
        LABELLED.forEach(type -> watch(type, ours(), Need.OPTIONAL));
        watch(
                ResourceType.EVENTS,
                ResourceWatch.Scope.withField("reason", PodRefusals.FAILED_CREATE),
                Need.OPTIONAL);
        connected = true;
        if (probation.isDueToEnd(clock.instant())) {
            changed.raise();
        }
    }

    /**
 * Stops all watches after an outage. The status cache keeps the last observation.
 */
    synchronized void disconnect() {
        probation.outage(current ? Optional.of(watches.all(ResourceType.PODS)) : Optional.empty());
        connected = false;
        current = false;
        watches.close();
    }

    /**
 * Returns true if the status cache has an observation from the running watches.
 */
    boolean isCurrent() {
        return current;
    }

    /**
 * Returns the reason why the member is unusable even though its API server responds, if any.
 */
    Optional<ProbeFailure> failure() {
        List<Document> nodes = watches.all(ResourceType.NODES);
        if (current && !nodes.isEmpty() && nodes.stream().noneMatch(StockTaking::isReady)) {
            return Optional.of(
                    new ProbeFailure(
                            ProbeFailure.Reason.NoReadyNodes,
                            "the API server answers, but no node is Ready"));
        }
        return watches.refusal();
    }

    private void watch(ResourceType type, Map<String, String> labels, Need need) {
        watch(type, ResourceWatch.Scope.labelled(labels), need);
    }

    private void watch(ResourceType type, ResourceWatch.Scope scope, Need need) {
        watches.watch(
                type,
                scope.keeping(object -> CachedFields.of(type, object, federation)),
                need,
                changed::raise);
    }

    /**
 * Stops all watches if one has exceeded the memory budget, because an observation would miss its objects.
 */
    private synchronized void dropOverflowedWatches() {
        if (watches.hasOverflowed()) {
            disconnect();
        }
    }

    private synchronized void checkTruncatedNamespaces() {
        if (connected && watches.budget().hasRoomAgain()) {
            watches.close(); // only a relist recovers the dropped objects
            connect();
        }
        for (Namespace namespace : watches.budget().truncated()) {
            warnings.accept(
                    SetAsideEvents.REASON,
                    "namespace "
                            + namespace
                            + " exceeds its share of the control node's memory, so some of its"
                            + " objects are not observed; delete objects, or raise the Java heap"
                            + " size");
        }
    }

    private Map<String, String> ours() {
        return Map.of(Marks.FEDERATION, federation.value());
    }

    /** Returns true if a type is watched even while no template has it. */
    public static boolean alwaysWatches(ResourceType type) {
        return EVERYTHING.contains(type)
                || LABELLED.contains(type)
                || type.equals(ResourceType.VOLUME_CLAIMS)
                || type.equals(ResourceType.AUTOSCALERS)
                || type.equals(ResourceType.CRON_JOBS);
    }

    /**
 * The control cluster's state that an observation depends on.
 * @param appliedTypes additional types of which the member may hold propagated objects
 */
    public record Context(
            Intents intents,
            Map<ServiceRef, ExportTerms> exports,
            Optional<Gateway> gateway,
            Set<ResourceType> appliedTypes) {}

    /**
 * Updates the member's view from the informer caches.
 * @return false, without an update, if the caches have not synced yet
 */
    public synchronized boolean observe(Context context) {
        if (!connected) {
            return false;
        }
        context.appliedTypes().forEach(type -> watch(type, ours(), Need.OPTIONAL));
        context.intents().types().forEach(type -> watch(type, ours(), Need.OPTIONAL));
        MemberSnapshot snapshot = watches.snapshot();
        if (!snapshot.synced()) {
            return false;
        }
        probation.observed(snapshot.all(ResourceType.PODS), clock.instant());
        String before = board.view(connection.member()).quarantined();
        board.update(
                connection.member(),
                view ->
                        Observation.of(
                                view,
                                new Observation.Input(
                                        connection.member(),
                                        snapshot,
                                        context.intents(),
                                        context.exports(),
                                        context.gateway(),
                                        federation,
                                        version,
                                        connection.catalog().kinds(),
                                        probation::readyLimit)));
        current = true;
        String now = board.view(connection.member()).quarantined();
        if (!now.isEmpty() && !now.equals(before)) {
            warnings.accept("ReportQuarantined", "the member's inventory is invalid and was ignored: " + now);
        }
        return true;
    }

    /**
 * Returns the member's ServiceExports from the informer cache.
 */
    public Collection<Document> exports() {
        return watches.all(ResourceType.SERVICE_EXPORTS);
    }

    @Override
    public void close() {
        disconnect();
    }
}
