package dev.portolan.propagation.copies;

import com.google.common.collect.Sets;

import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.members.connect.NamespaceInspector;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberException;
import dev.portolan.model.cluster.Removal;
import dev.portolan.model.cluster.RemovalCause;
import dev.portolan.model.cluster.TemplateRef;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceRanges;
import dev.portolan.model.resource.ResourceStore.Subscription;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.apply.CopyKey;
import dev.portolan.propagation.apply.MemberWriteObserver;
import dev.portolan.propagation.apply.RemovalGate;
import dev.portolan.propagation.desired.FederationChange;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.observe.LeaderContext;
import dev.portolan.propagation.observe.MemberView;
import dev.portolan.propagation.observe.ViewChange;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Deletes a Namespace that this federation has created in a member, once the control cluster no
 * longer has it and it is empty. The deletion in the control cluster does not wait, so that a lost
 * member cannot block it. A Namespace that stays is checked ever less often.
 */
public final class NamespaceRemover implements Reconciler<CopyKey> {
    private static final Logger LOG = LoggerFactory.getLogger(NamespaceRemover.class);
    private static final Duration MIN_RECHECK = Duration.ofSeconds(2);
    private static final Duration MAX_RECHECK = Duration.ofMinutes(10);

    /** The time in which copies and their pods may go before they are reported. */
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final LeaderContext leader;
    private final Term term;
    private final Function<ClusterName, MemberConnection> connections;
    private final MemberWriteObserver writes;
    private final Map<CopyKey, Instant> deletedSince = new ConcurrentHashMap<>();

    /**
     * @param connections returns a member's connection, or throws a {@link MemberException}
     */
    public NamespaceRemover(
            LeaderContext leader,
            Term term,
            Function<ClusterName, MemberConnection> connections,
            MemberWriteObserver writes) {
        this.leader = leader;
        this.term = term;
        this.connections = connections;
        this.writes = writes;
    }

    @Override
    public List<Subscription> subscribe(Consumer<CopyKey> enqueue) {
        return List.of(
                leader.feed().subscribe(change -> onFederationChanged(change, enqueue)),
                leader.views().subscribe(change -> onViewChanged(change, enqueue)));
    }

    private void onFederationChanged(FederationChange change, Consumer<CopyKey> enqueue) {
        for (ResourceKey key : Sets.filter(change.objects(), NamespaceRemover::isNamespace)) {
            leader.views().all().values().stream()
                    .filter(view -> view.localObjects().containsKey(key))
                    .forEach(view -> enqueue.accept(new CopyKey(view.member(), key)));
        }
        change.members().stream()
                .filter(change::reconfigures)
                .forEach(member ->
                        enqueueAmong(
                                leader.views().view(member).localObjects().keySet(),
                                member,
                                enqueue));
    }

    private static void onViewChanged(ViewChange change, Consumer<CopyKey> enqueue) {
        enqueueAmong(change.changedKeys(MemberView::localObjects), change.member(), enqueue);
        if (change.changes(view -> view.health().acceptsWrites())) {
            enqueueAmong(change.after().localObjects().keySet(), change.member(), enqueue);
        }
    }

    private static void enqueueAmong(
            Set<ResourceKey> keys, ClusterName member, Consumer<CopyKey> enqueue) {
        keys.stream()
                .filter(NamespaceRemover::isNamespace)
                .forEach(key -> enqueue.accept(new CopyKey(member, key)));
    }

    private static boolean isNamespace(ResourceKey key) {
        return key.type().equals(ResourceType.NAMESPACES);
    }

    @Override
    public ReconcileResult reconcile(CopyKey key) {
        return leader.withSnapshot(snapshot -> reconcile(key, snapshot));
    }

    private ReconcileResult reconcile(CopyKey key, FederationSnapshot snapshot) {
        MemberView view = leader.views().view(key.member());
        Optional<RemovalCause> cause =
                Removal.find(TemplateRef.named(key.object()), snapshot.objects()::find)
                        .filter(removal -> removal.deletion().isPresent())
                        .flatMap(removal -> removal.causeIn(key.member()));
        if (cause.isEmpty()
                || !view.localObjects().containsKey(key.object())
                || snapshot.objects().containsKey(key.object())
                || !snapshot.members().containsKey(key.member())) {
            deletedSince.remove(key);
            publish(key, Optional.empty());
            return ReconcileResult.DONE;
        }
        if (!view.health().acceptsWrites()) {
            return ReconcileResult.DONE;
        }
        Instant now = leader.clock().instant();
        Duration waited = Duration.between(deletedSince.computeIfAbsent(key, _ -> now), now);
        if (snapshot.controls().suspendedMembers().contains(key.member())) {
            retain(
                    key,
                    snapshot.intents().control().isPaused()
                            ? "the control cluster is paused"
                            : "the member is suspended");
        } else if (!snapshot.intents().isPrerequisite(key.object(), key.member())) {
            deleteIfEmpty(key, cause.get(), view, waited);
        }
        return ReconcileResult.after(
                Collections.min(List.of(MIN_RECHECK.plus(waited.dividedBy(4)), MAX_RECHECK)));
    }

    private void deleteIfEmpty(CopyKey key, RemovalCause cause, MemberView view, Duration waited) {
        Namespace namespace = Namespace.of(key.object().name());
        try {
            MemberConnection connection = connections.apply(key.member());
            Optional<NamespaceInspector.Occupant> occupant =
                    ResourceRanges.inNamespace(view.managedObjects().keySet(), namespace).stream()
                            .filter(copy -> !ManagedMetadata.isShared(copy))
                            .findFirst()
                            .map(copy -> new NamespaceInspector.Occupant(copy, true))
                            .or(new NamespaceInspector(connection, namespace)::findOccupant);
            if (occupant.isEmpty()) {
                delete(key, cause, connection);
            } else if (!occupant.get().mayBeLeaving() || waited.compareTo(PATIENCE) > 0) {
                retain(
                        key,
                        "it holds "
                                + occupant.get().key().type()
                                + "/"
                                + occupant.get().key().name());
            }
        } catch (MemberException e) {
            boolean hasLasted =
                    e.reason() == MemberException.Reason.SERVER_ERROR
                            && waited.compareTo(PATIENCE) > 0;
            if (e.reason() != MemberException.Reason.REFUSED && !hasLasted) {
                throw e;
            }
            retain(key, "a request has failed in " + e.getMessage());
        }
    }

    private void delete(CopyKey key, RemovalCause cause, MemberConnection connection) {
        if (leader.store().get(key.object(), ReadConsistency.LINEARIZABLE).isPresent()) {
            return;
        }
        MemberConnection.WriteGuard guard =
                live ->
                        ManagedMetadata.isCreatedBy(live, leader.federation())
                                ? Optional.empty()
                                : Optional.of("the namespace was not created by this federation");
        new RemovalGate(connection, term, writes).delete(key.object(), cause, guard);
        String why = "it is empty, and was deleted in the control cluster";

        leader.recordOnMember(
                key.member(),
                EventSink.Severity.Normal,
                "NamespaceDeleted",
                "deleted the namespace " + key.object().name() + ", because " + why);
    }

    private void retain(CopyKey key, String cause) {
        String name = key.object().name();
        String message =
                MessageText.abbreviate(
                        "the deleted namespace " + name + " stays, because " + cause);
        if (!message.equals(leader.views().view(key.member()).retainedNamespaces().get(name))) {
            LOG.info(
                    "event=namespace-retained member={} namespace={} why=\"{}\"",
                    key.member(),
                    name,
                    cause);
            leader.recordOnMember(
                    key.member(), EventSink.Severity.Warning, "NamespaceRetained", message);
            publish(key, Optional.of(message));
        }
    }

    private void publish(CopyKey key, Optional<String> message) {
        leader.views()
                .updateIfPresent(
                        key.member(),
                        view ->
                                view.withRetainedNamespaces(
                                        PersistentMap.copyOf(view.retainedNamespaces())
                                                .updated(key.object().name(), message)));
    }
}
