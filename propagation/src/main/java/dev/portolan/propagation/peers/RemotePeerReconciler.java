package dev.portolan.propagation.peers;

import com.google.common.collect.Maps;

import dev.portolan.controller.Controller;
import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceRanges;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.propagation.apply.CopyKey;
import dev.portolan.propagation.apply.MemberWriteObserver;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.imports.ImportNames;
import dev.portolan.propagation.observe.LeaderContext;
import dev.portolan.propagation.observe.MemberView;
import dev.portolan.propagation.observe.ViewChange;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the plan of one {@link SupplementPlanner} to its member. */
public final class RemotePeerReconciler implements Reconciler<RemotePeerReconciler.Key> {
    private static final ResourceType POLICIES = ResourceType.NETWORK_POLICIES;

    /** The time in which the pods of a rollout join one write. */
    private static final Duration BATCH_DELAY = Duration.ofMillis(100);

    private static final MemberConnection.WriteGuard ONLY_SUPPLEMENTS =
            existing ->
                    sourceOf(existing).isPresent()
                            ? Optional.empty()
                            : Optional.of(
                                    "the name "
                                            + existing.name()
                                            + " is taken; rename that NetworkPolicy");

    /** The policies of a namespace in {@code member}, and the pods in {@code source}. */
    public record Key(ClusterName member, Namespace namespace, ClusterName source) {}

    private final LeaderContext leader;
    private final Term term;
    private final Function<ClusterName, MemberConnection> connections;
    private final MemberWriteObserver observer;

    /** The planners of the keys that have policies or supplements. */
    private final Map<Key, SupplementPlanner> planners = new ConcurrentHashMap<>();

    /** The keys that the pods of any namespace may affect, by source. */
    private final Map<ClusterName, Set<Key>> crossNamespace = new ConcurrentHashMap<>();

    /** Written only by {@link #observe}. */
    private volatile PersistentMap<Namespace, Map<String, String>> namespaceLabels =
            PersistentMap.empty();

    private RemotePeerReconciler(
            LeaderContext leader,
            Term term,
            Function<ClusterName, MemberConnection> connections,
            MemberWriteObserver observer) {
        this.leader = leader;
        this.term = term;
        this.connections = connections;
        this.observer = observer;
    }

    /**
     * @param connections returns a member's connection, or throws a {@link MemberException}
     */
    public static Controller<Key> of(
            Function<Term, LeaderContext> leaders,
            Function<ClusterName, MemberConnection> connections,
            MemberWriteObserver observer) {
        return Controller.<Key>of(
                        "remote-peers",
                        Controller.Concurrency.PER_NAMESPACE,
                        key -> new ResourceKey(POLICIES, key.namespace(), ""),
                        term ->
                                new RemotePeerReconciler(
                                        leaders.apply(term), term, connections, observer))
                .partitionedBy(Key::member)
                .withBatchDelay(BATCH_DELAY);
    }

    @Override
    public List<ResourceType> types() {
        return List.of(ResourceType.NAMESPACES);
    }

    @Override
    public void observe(WatchEvent event, Consumer<Key> enqueue) {
        Namespace namespace = Namespace.of(event.object().key().name());
        Map<String, String> labels = new HashMap<>(event.object().content().labels());
        labels.put("kubernetes.io/metadata.name", namespace.name());
        var before = namespaceLabels;
        namespaceLabels =
                event.type() == WatchEvent.Type.DELETED
                        ? before.without(namespace)
                        : before.with(namespace, labels);
        if (!namespaceLabels.equals(before)) {
            leader.views().all().values().stream()
                    .filter(view -> ResourceRanges.hasNamespace(view.pods().keySet(), namespace))
                    .flatMap(view -> readersOf(view.member(), Set.of(namespace)))
                    .forEach(enqueue);
        }
    }

    @Override
    public List<ResourceStore.Subscription> subscribe(Consumer<Key> enqueue) {
        return List.of(
                leader.feed()
                        .subscribe(change -> {
                            if (change.members().stream()
                                    .anyMatch(name ->
                                            change.changes(
                                                    name,
                                                    member ->
                                                            member.cluster()
                                                                    .spec()
                                                                    .podNetwork()))) {
                                leader.views().all().values().stream()
                                        .flatMap(this::allKeys)
                                        .forEach(enqueue);
                            }
                        }),
                leader.views().subscribe(change -> onViewChanged(change, enqueue)));
    }

    private void onViewChanged(ViewChange change, Consumer<Key> enqueue) {
        if (change.changes(RemotePeerReconciler::isWritable)) {
            allKeys(change.after()).forEach(enqueue);
        }
        if (change.changes(MemberView::observed)) {
            planners.keySet().stream()
                    .filter(key -> key.source().equals(change.member()))
                    .forEach(enqueue);
        }
        keysOf(
                        change.after(),
                        Stream.concat(
                                change.objects().stream(),
                                change.changedKeys(MemberView::localObjects).stream()))
                .forEach(enqueue);
        Set<Namespace> namespaces =
                change.changedKeys(MemberView::pods).stream()
                        .map(ResourceKey::namespace)
                        .collect(Collectors.toSet());
        if (!namespaces.isEmpty()) {
            readersOf(change.member(), namespaces).forEach(enqueue);
        }
    }

    /** Returns the keys that a member's pods in some namespaces may affect. */
    private Stream<Key> readersOf(ClusterName source, Set<Namespace> namespaces) {
        return Stream.concat(
                crossNamespace.getOrDefault(source, Set.of()).stream(),
                neighboursOf(source)
                        .flatMap(member ->
                                namespaces.stream()
                                        .map(namespace -> new Key(member, namespace, source)))
                        .filter(planners::containsKey));
    }

    private Stream<Key> allKeys(MemberView view) {
        return keysOf(
                view,
                Stream.of(view.managedObjects(), view.localObjects())
                        .flatMap(objects ->
                                ResourceRanges.ofType(objects.keySet(), POLICIES).stream()));
    }

    /** Returns the keys of the policies and supplements among a member's objects. */
    private Stream<Key> keysOf(MemberView view, Stream<ResourceKey> objects) {
        return objects.filter(object -> object.type().equals(POLICIES))
                .flatMap(object ->
                        Optional.ofNullable(view.localObjects().get(object))
                                .flatMap(RemotePeerReconciler::sourceOf)
                                .map(Stream::of)
                                .orElseGet(() -> neighboursOf(view.member()))
                                .map(source -> new Key(view.member(), object.namespace(), source)));
    }

    /** Returns the other members in a member's pod network. */
    private Stream<ClusterName> neighboursOf(ClusterName name) {
        var members = leader.feed().current().orElse(FederationSnapshot.EMPTY).members();
        return members.find(name).stream()
                .flatMap(member ->
                        members.values().stream()
                                .map(FederationSnapshot.Member::cluster)
                                .filter(member.cluster()::sharesPodNetworkWith))
                .map(MemberCluster::name)
                .filter(other -> !other.equals(name));
    }

    @Override
    public ReconcileResult reconcile(Key key) {
        // Registers before it reads, so that no change in between is missed.
        SupplementPlanner planner =
                planners.computeIfAbsent(
                        key,
                        _ ->
                                new SupplementPlanner(
                                        key.namespace(), key.source(), leader.federation()));
        Set<Key> readers =
                crossNamespace.computeIfAbsent(key.source(), _ -> ConcurrentHashMap.newKeySet());
        readers.add(key);
        SupplementPlanner.Input input =
                inputOf(key)
                        .filter(found ->
                                !found.policies().isEmpty() || !found.supplements().isEmpty())
                        .orElse(null);
        if (input == null) {
            planners.remove(key);
            readers.remove(key);
            return ReconcileResult.DONE;
        }
        SupplementPlanner.Plan plan = planner.plan(input);
        if (!planner.hasNamespaceSelector()) {
            readers.remove(key);
        }
        for (String policy : plan.truncated()) {
            leader.warn(
                    new CopyKey(key.member(), new ResourceKey(POLICIES, key.namespace(), policy)),
                    "RemotePeersTruncated",
                    "not all matching pods of %s are admitted, because the policy exceeds %d KiB, or its namespace's policies %d addresses; use an ipBlock"
                            .formatted(
                                    key.source(),
                                    PeerSelectors.MAX_SPEC_CHARS >> 10,
                                    input.maxAddresses()));
        }
        boolean allWritten = true;
        for (var write : plan.writes().entrySet()) {
            var copy = new CopyKey(key.member(), write.getKey());
            if (!tryWrite(copy, write.getValue())) {
                allWritten = false;
                Document live = input.supplements().get(copy.object());
                // The changed policy may have revoked what the old supplement admits.
                if (live != null
                        && write.getValue()
                                .map(SupplementPlanner::policyVersionOf)
                                .filter(version ->
                                        !version.equals(SupplementPlanner.policyVersionOf(live)))
                                .isPresent()) {
                    var _ = tryWrite(copy, Optional.empty());
                }
            }
        }
        // The next run releases the old versions that the planner has compared with.
        return allWritten
                ? ReconcileResult.after(leader.options().resyncInterval())
                : ReconcileResult.RETRY;
    }

    private Optional<SupplementPlanner.Input> inputOf(Key key) {
        MemberView view = leader.views().view(key.member());
        if (!isWritable(view)) {
            return Optional.empty();
        }
        boolean isNeighbour = neighboursOf(key.member()).anyMatch(key.source()::equals);
        return Optional.of(
                new SupplementPlanner.Input(
                        isNeighbour
                                ? List.copyOf(policiesIn(view.managedObjects(), key).values())
                                : List.of(),
                        Maps.filterValues(
                                policiesIn(view.localObjects(), key),
                                policy -> sourceOf(policy).equals(Optional.of(key.source()))),
                        Optional.of(leader.views().view(key.source()))
                                .filter(MemberView::observed)
                                .map(MemberView::pods),
                        namespaceLabels,
                        SupplementPlanner.maxAddresses(neighboursOf(key.member()).count())));
    }

    /** A refused write must not keep the addresses of former pods in other supplements. */
    private boolean tryWrite(CopyKey key, Optional<Document> supplement) {
        MemberConnection connection = connections.apply(key.member());
        try {
            return observer.observe(
                    supplement.isPresent() ? "apply" : "delete",
                    key.member(),
                    key.object(),
                    () -> {
                        supplement.ifPresentOrElse(
                                object -> connection.apply(object, term, ONLY_SUPPLEMENTS),
                                () -> connection.delete(key.object(), term, ONLY_SUPPLEMENTS));
                        return true;
                    });
        } catch (MemberException e) {
            if (e.reason() != MemberException.Reason.REFUSED
                    && e.reason() != MemberException.Reason.INVALID) {
                throw e;
            }
            leader.warn(key, "RemotePeersRefused", String.valueOf(e.getMessage()));
            return false;
        }
    }

    private static Map<ResourceKey, Document> policiesIn(
            Map<ResourceKey, Document> objects, Key key) {
        return Maps.toMap(
                ResourceRanges.ofType(objects.keySet(), POLICIES, key.namespace()),
                policy -> Objects.requireNonNull(objects.get(policy)));
    }

    private static boolean isWritable(MemberView view) {
        return view.observed() && view.health().acceptsWrites();
    }

    private static Optional<ClusterName> sourceOf(Document supplement) {
        return supplement.has("metadata", "labels", ManagedMetadata.DERIVED)
                ? ClusterName.tryParse(
                        supplement.text("metadata", "labels", ImportNames.SOURCE_CLUSTER))
                : Optional.empty();
    }
}
