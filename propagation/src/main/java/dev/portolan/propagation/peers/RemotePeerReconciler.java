package dev.portolan.propagation.peers;

import com.google.common.collect.Maps;

import dev.portolan.controller.Controller;
import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.informer.MemberSnapshot;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.cluster.RemovalCause;
import dev.portolan.model.cluster.TemplateRef;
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
import dev.portolan.propagation.apply.RemovalGate;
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
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the plan of one {@link SupplementPlanner} to its member. */
public final class RemotePeerReconciler implements Reconciler<RemotePeerReconciler.Key> {
    private static final ResourceType POLICIES = ResourceType.NETWORK_POLICIES;

    /** The time in which the pods of a rollout join one write. */
    private static final Duration BATCH_DELAY = Duration.ofMillis(100);

    /** The time between two lists of a namespace whose changes the caches drop. */
    private static final Duration TRUNCATED_INTERVAL = Duration.ofSeconds(15);

    private static final MemberConnection.WriteGuard ONLY_SUPPLEMENTS =
            existing ->
                    sourceOf(existing).isPresent()
                            ? Optional.empty()
                            : Optional.of(
                                    "the name "
                                            + existing.name()
                                            + " is taken; rename that NetworkPolicy");

    /**
     * The policies of a namespace in {@code member}, and the pods in {@code source}. A source
     * outside the pod network stands for all such members, whose supplements must go.
     */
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
        if (change.changes(RemotePeerReconciler::isWritable)
                || change.changes(MemberView::truncatedNamespaces)) {
            allKeys(change.after()).forEach(enqueue);
        }
        if (change.changes(MemberView::observed)) {
            planners.keySet().stream()
                    .filter(key -> key.source().equals(change.member()))
                    .forEach(enqueue);
        }
        keysOf(change.after(), change.changedKeys(MemberView::localObjects).stream())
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
        ClusterName member = view.member();
        // The member is not its own neighbour, so that key finds the supplements of former ones.
        Stream<Key> uncached =
                Stream.concat(Stream.of(member), neighboursOf(member))
                        .flatMap(source ->
                                view.truncatedNamespaces().stream()
                                        .map(namespace -> new Key(member, namespace, source)));
        return Stream.concat(
                uncached,
                keysOf(
                        view,
                        ResourceRanges.ofType(view.localObjects().keySet(), POLICIES).stream()));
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
        MemberView view = leader.views().view(key.member());
        boolean isTruncated = view.truncatedNamespaces().contains(key.namespace());
        SupplementPlanner.Input input =
                inputOf(key, view)
                        .filter(found ->
                                !found.policies().isEmpty() || !found.supplements().isEmpty())
                        .orElse(null);
        // A truncated namespace is polled instead, or each changed pod would cause a list.
        if (input == null || isTruncated) {
            planners.remove(key);
            readers.remove(key);
        }
        if (input == null) {
            return isTruncated ? ReconcileResult.after(TRUNCATED_INTERVAL) : ReconcileResult.DONE;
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
        // The next run also releases the old versions that the planner has compared with.
        return tryWriteAll(key, plan, input)
                ? ReconcileResult.after(
                        isTruncated ? TRUNCATED_INTERVAL : leader.options().resyncInterval())
                : ReconcileResult.RETRY;
    }

    private boolean tryWriteAll(
            Key key, SupplementPlanner.Plan plan, SupplementPlanner.Input input) {
        boolean allWritten = true;
        for (var write : plan.writes().entrySet()) {
            var copy = new CopyKey(key.member(), write.getKey());
            if (!tryWrite(copy, write.getValue(), input)) {
                allWritten = false;
                Document live = input.supplements().get(copy.object());
                // The changed policy may have revoked what the old supplement admits.
                if (live != null
                        && write.getValue()
                                .map(SupplementPlanner::policyVersionOf)
                                .filter(version ->
                                        !version.equals(SupplementPlanner.policyVersionOf(live)))
                                .isPresent()) {
                    var _ = tryWrite(copy, Optional.empty(), input);
                }
            }
        }
        return allWritten;
    }

    private Optional<SupplementPlanner.Input> inputOf(Key key, MemberView view) {
        if (!isWritable(view)) {
            return Optional.empty();
        }
        Map<ResourceKey, Document> live = policiesOf(key, view);
        Set<ClusterName> neighbours = neighboursOf(key.member()).collect(Collectors.toSet());
        boolean isNeighbour = neighbours.contains(key.source());
        Predicate<ClusterName> isCovered =
                isNeighbour ? key.source()::equals : Predicate.not(neighbours::contains);
        return Optional.of(
                new SupplementPlanner.Input(
                        live.values().stream()
                                .filter(policy -> isNeighbour && sourceOf(policy).isEmpty())
                                .toList(),
                        Map.copyOf(
                                Maps.filterValues(
                                        live,
                                        policy -> sourceOf(policy).filter(isCovered).isPresent())),
                        Optional.of(leader.views().view(key.source()))
                                .filter(MemberView::observed)
                                .map(MemberView::pods),
                        namespaceLabels,
                        SupplementPlanner.maxAddresses(neighbours.size())));
    }

    /**
     * Returns the propagated policies and the supplements. A supplement that the caches have
     * dropped would go on admitting its addresses, so the member is asked then.
     */
    private Map<ResourceKey, Document> policiesOf(Key key, MemberView view) {
        if (view.truncatedNamespaces().contains(key.namespace())) {
            MemberConnection connection = connections.apply(key.member());
            try {
                return index(
                        Stream.of(
                                        Map.of(
                                                ManagedMetadata.FEDERATION,
                                                leader.federation().value()),
                                        Map.of(
                                                ManagedMetadata.DERIVED,
                                                SupplementPlanner.DERIVED_AS))
                                .flatMap(labels ->
                                        connection
                                                .list(POLICIES, key.namespace(), labels)
                                                .stream()));
            } catch (MemberException e) {
                warnIfRefused(
                        new CopyKey(
                                key.member(),
                                ResourceKey.of(ResourceType.NAMESPACES, key.namespace().name())),
                        e);
            }
        }
        return index(
                ResourceRanges.ofType(view.localObjects().keySet(), POLICIES, key.namespace())
                        .stream()
                        .map(view.localObjects()::get));
    }

    private Map<ResourceKey, Document> index(Stream<Document> policies) {
        Map<ResourceKey, Document> byKey = new TreeMap<>();
        policies.filter(policy ->
                        sourceOf(policy).isPresent()
                                || MemberSnapshot.isManaged(POLICIES, policy, leader.federation()))
                .forEach(policy ->
                        byKey.put(
                                new ResourceKey(POLICIES, policy.namespace(), policy.name()),
                                policy));
        return byKey;
    }

    /** A refused write must not keep the addresses of former pods in other supplements. */
    private boolean tryWrite(
            CopyKey key, Optional<Document> supplement, SupplementPlanner.Input input) {
        MemberConnection connection = connections.apply(key.member());
        try {
            if (supplement.isPresent()) {
                var _ =
                        observer.observe(
                                "apply",
                                key.member(),
                                key.object(),
                                () -> connection.apply(supplement.get(), term, ONLY_SUPPLEMENTS));
            } else {
                Document live = Objects.requireNonNull(input.supplements().get(key.object()));
                RemovalCause cause =
                        RemovalCause.Reason.Outdated.of(TemplateRef.of(POLICIES, live));
                new RemovalGate(connection, term, observer)
                        .delete(key.object(), cause, ONLY_SUPPLEMENTS);
            }
            return true;
        } catch (MemberException e) {
            warnIfRefused(key, e);
            return false;
        }
    }

    /** Throws any other failure. */
    private void warnIfRefused(CopyKey key, MemberException e) {
        if (e.reason() != MemberException.Reason.REFUSED
                && e.reason() != MemberException.Reason.INVALID) {
            throw e;
        }
        leader.warn(key, "RemotePeersRefused", String.valueOf(e.getMessage()));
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
