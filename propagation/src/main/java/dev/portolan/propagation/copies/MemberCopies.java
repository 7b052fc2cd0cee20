package dev.portolan.propagation.copies;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Maps;
import com.google.common.collect.Multiset;
import com.google.common.collect.SetMultimap;

import dev.portolan.members.connect.WriteAuthority.Request;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.ConnectionMode;
import dev.portolan.model.cluster.ControlState;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.propagation.apply.CopyState;
import dev.portolan.propagation.apply.DependencyHold;
import dev.portolan.propagation.apply.MemberReplicaCounts;
import dev.portolan.propagation.desired.FederationChange;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.imports.ImportNames;
import dev.portolan.propagation.observe.MemberView;
import dev.portolan.propagation.observe.ViewChange;
import dev.portolan.propagation.observe.WorkloadReport;
import dev.portolan.propagation.pause.PauseGate;

import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The state of propagation to one member. It takes in each change together with the objects that it
 * affects, so no object is planned on a change that its {@link WriteOrder} does not know yet. No
 * I/O; thread-safe.
 */
final class MemberCopies {
    /**
     * The inputs of one reconciliation.
     *
     * @param holds the holds of all copies in the object's namespace
     * @param change the number of the latest change that the inputs show
     */
    record Attempt(
            ResourceKey key,
            FederationSnapshot snapshot,
            MemberView view,
            CopyState state,
            Set<DependencyHold> holds,
            long change) {}

    private final Supplier<FederationSnapshot> delivered;
    private final Consumer<ResourceKey> enqueue;
    private final WriteOrder order;
    private final Map<ResourceKey, CopyState> states = new HashMap<>();
    private final Map<DependencyHold, Multiset<Namespace>> holds =
            new EnumMap<>(DependencyHold.class);
    private final SetMultimap<Namespace, ResourceKey> waiting = HashMultimap.create();
    private Set<ResourceKey> unplanned = new HashSet<>();
    private MemberView view;

    /** The result of a change that this member has taken in, while others have yet to. */
    private Optional<FederationSnapshot> ahead = Optional.empty();

    /**
     * @param delivered returns the latest snapshot whose change has reached all members that it
     *     affects. The other members need not be visited.
     */
    MemberCopies(
            Supplier<FederationSnapshot> delivered,
            MemberView view,
            Consumer<ResourceKey> enqueue) {
        this.delivered = delivered;
        this.view = view;
        this.enqueue = enqueue;
        order = new WriteOrder(enqueue);
    }

    synchronized void onFederationChanged(FederationChange change) {
        boolean wasWritable = isWritable() && isStale(snapshot()) == isStale(change.after());
        ahead = Optional.of(change.after());
        if (change.reconfigures(view.member())) {
            retryFailures();
        }
        onChanged(wasWritable, () -> AffectedCopies.by(change, view));
    }

    synchronized void onChangeDelivered() {
        ahead = Optional.empty();
    }

    private FederationSnapshot snapshot() {
        return ahead.orElseGet(delivered);
    }

    synchronized void onViewChanged(ViewChange change) {
        boolean wasWritable = isWritable() && view.observed() == change.after().observed();
        view = change.after();
        if (!change.types().isEmpty()) {
            retryFailures();
        }
        onChanged(wasWritable, () -> AffectedCopies.by(change, snapshot()));
    }

    /** Follows the replica counts of a workload in another member. */
    synchronized void onReplicasChanged(
            ResourceKey workload, Map<ClusterName, MemberReplicaCounts> counts) {
        if (isWritable() && AffectedCopies.isMoving(workload, snapshot(), view, counts)) {
            order.onChanged(Set.of(workload));
        }
    }

    /** Follows a rolling update in another member. Only a copy with old pods depends on it. */
    synchronized void onUpdateProgress(ResourceKey workload) {
        WorkloadReport report = view.workloads().get(workload);
        if (isWritable() && report != null && report.replicas() > report.updated()) {
            order.onChanged(Set.of(workload));
        }
    }

    /** Ends every backoff, because a cause of failures may be gone. */
    synchronized void retryFailures() {
        states.replaceAll((key, state) -> {
            if (state.failure().isEmpty()) {
                return state;
            }
            enqueue.accept(key);
            return state.withoutBackoff();
        });
    }

    private void onChanged(boolean wasWritable, Supplier<Set<ResourceKey>> affected) {
        if (wasWritable && isWritable()) {
            order.onChanged(affected.get());
        } else if (isWritable()) {
            unplanned = AffectedCopies.all(snapshot(), view);
            unplanned.addAll(states.keySet());
            unplanned.addAll(order.pending());
            order.onFullPass(newestFirst(unplanned));
        }
    }

    /**
     * Keeps an edit from the time without a leader or a connection from waiting for all unchanged
     * objects.
     */
    private List<ResourceKey> newestFirst(Set<ResourceKey> keys) {
        return keys.stream()
                .map(key ->
                        Map.entry(
                                key,
                                snapshot()
                                        .objects()
                                        .find(key)
                                        .map(StoredObject::revision)
                                        .orElse(Revision.ZERO)))
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private boolean isWritable() {
        return isWritable(snapshot(), view);
    }

    private static boolean isWritable(FederationSnapshot snapshot, MemberView view) {
        return view.health().acceptsWrites()
                && (view.observed() || (view.preliminary().isPresent() && !isStale(snapshot)))
                && (!isStale(snapshot) || knowsEndpoints(snapshot, view.member()))
                && view.derivedObjects().isPresent()
                && snapshot.members().containsKey(view.member());
    }

    /**
     * Of a member that may serve but does not answer, a stale state has only outdated endpoints.
     * One in pull mode never answers a rehearsal, and so only looks lost.
     */
    private static boolean knowsEndpoints(FederationSnapshot snapshot, ClusterName member) {
        ControlState control = snapshot.intents().control();
        return PauseGate.leadsAlone(control, member)
                && control.blockers().stream()
                        .filter(blocker -> blocker.reason() == ControlState.Blocker.Reason.Silent)
                        .flatMap(blocker -> snapshot.members().find(blocker.member()).stream())
                        .map(silent -> silent.cluster())
                        .allMatch(silent ->
                                silent.lostSince().isPresent()
                                        && silent.spec().mode() == ConnectionMode.Push);
    }

    private static boolean isStale(FederationSnapshot snapshot) {
        return snapshot.intents().control().isStale();
    }

    /** Returns the inputs for an object; empty while the member takes no writes. */
    synchronized Optional<Attempt> begin(ResourceKey key) {
        order.onStarted(key);
        if (isWritable() && isSkipped(key)) {
            order.onReconciled(key, order.latestChange());
            return Optional.empty();
        }
        return isWritable()
                ? Optional.of(
                        new Attempt(
                                key,
                                snapshot(),
                                view,
                                states.getOrDefault(key, CopyState.EMPTY),
                                holdsIn(key.namespace()),
                                order.latestChange()))
                : Optional.empty();
    }

    /** A full pass follows the end of a stale state, and the first list of the pods. */
    private boolean isSkipped(ResourceKey key) {
        FederationSnapshot snapshot = snapshot();
        if (isStale(snapshot)) {
            return !servesTraffic(key);
        }
        return !view.observed()
                && !snapshot.intents().membersOf(key).contains(view.member())
                && !snapshot.intents().isPrerequisite(key, view.member());
    }

    /** Ends an attempt without recording its plan. */
    synchronized void discard(Attempt attempt) {
        order.onReconciled(attempt.key(), attempt.change());
    }

    private boolean servesTraffic(ResourceKey key) {
        Optional<Document> live = Optional.ofNullable(view.managedObjects().get(key));
        Optional<Document> wanted = view.derivedObjects().map(objects -> objects.get(key));
        // A service whose export this state has deleted may have been exported again.
        boolean isUnknown =
                live.flatMap(ImportNames::importedBy)
                        .map(service -> service.key(ResourceType.SERVICE_IMPORTS))
                        .filter(imported -> !snapshot().objects().containsKey(imported))
                        .isPresent();
        return !isUnknown && PauseGate.servesTraffic(new Request(view.member(), key, live, wanted));
    }

    /** Returns the inputs for an audit; empty while the object waits for its turn or its member. */
    synchronized Optional<Attempt> inspect(
            ResourceKey key, FederationSnapshot latest, MemberView latestView) {
        CopyState state = states.getOrDefault(key, CopyState.EMPTY);
        return latestView.observed()
                        && isWritable(latest, latestView)
                        && !isStale(latest)
                        && !order.pending().contains(key)
                ? Optional.of(
                        new Attempt(
                                key,
                                latest,
                                latestView,
                                state,
                                holdsIn(key.namespace()),
                                order.latestChange()))
                : Optional.empty();
    }

    /**
     * Returns true if the planned write may be made. Otherwise the attempt ends, and is repeated
     * later.
     */
    synchronized boolean tryWrite(Attempt attempt, boolean isDelete) {
        if (isDelete && !attempt.holds().equals(holdsIn(attempt.key().namespace()))) {
            enqueue.accept(attempt.key());
            return false;
        }
        // The routes of all tenants share portolan-system, so a delete there could wait without
        // end.
        return order.tryWrite(
                attempt.key(), isDelete && !attempt.key().namespace().equals(Namespace.SYSTEM));
    }

    /**
     * Ends an attempt. Returns true if every object has now been planned since the member took
     * writes.
     */
    synchronized boolean finish(Attempt attempt, CopyState state) {
        ResourceKey key = attempt.key();
        Namespace namespace = key.namespace();
        Set<DependencyHold> before = holdsIn(namespace);
        attempt.state().holds().forEach(hold -> namespacesWith(hold).remove(namespace));
        state.holds().forEach(hold -> namespacesWith(hold).add(namespace));
        states.compute(key, (_, _) -> state.equals(CopyState.EMPTY) ? null : state);
        waiting.remove(namespace, key);
        if (!holdsIn(namespace).containsAll(before)) {
            waiting.get(namespace).forEach(enqueue);
        }
        if (state.waiting().isPresent()) {
            waiting.put(namespace, key);
            if (!holdsIn(namespace).containsAll(attempt.holds())) {
                enqueue.accept(key);
            }
        }
        order.onReconciled(key, attempt.change());
        return attempt.view().observed() && unplanned.remove(key) && unplanned.isEmpty();
    }

    /** Returns the message of an object's last write, if that has failed. */
    synchronized Optional<String> failureOf(ResourceKey key) {
        return states.getOrDefault(key, CopyState.EMPTY).failure().map(CopyState.Failure::message);
    }

    private Set<DependencyHold> holdsIn(Namespace namespace) {
        return Set.copyOf(
                Maps.filterValues(holds, namespaces -> namespaces.contains(namespace)).keySet());
    }

    private Multiset<Namespace> namespacesWith(DependencyHold hold) {
        return holds.computeIfAbsent(hold, _ -> HashMultiset.create());
    }
}
