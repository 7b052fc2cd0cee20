package dev.portolan.api.history;

import dev.portolan.api.garbage.OwnerState;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceList;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.WatchListener;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A store that adds the rollout history to the workloads in another store. Thread-safe.
 *
 * <p>The current revision is derived from the workload on each read, so a workload whose template
 * never changed has no second object, and a status change costs no second write. An update that
 * changes the pod template stores the replaced revision in the same transaction. See decision 0027.
 */
public final class RolloutHistoryStore implements ResourceStore {
    private static final Logger LOG = LoggerFactory.getLogger(RolloutHistoryStore.class);

    private final ResourceStore store;

    public RolloutHistoryStore(ResourceStore store) {
        this.store = store;
    }

    @Override
    public Revision revision() {
        return store.revision();
    }

    @Override
    public List<ResourceType> types() {
        return store.types();
    }

    @Override
    public Optional<StoredObject> get(ResourceKey key, ReadConsistency level) {
        return current(key, level).or(() -> store.get(key, level));
    }

    @Override
    public ResourceList list(ResourceType type, Namespace namespace, ReadConsistency level) {
        return withCurrent(type, namespace, store.list(type, namespace, level));
    }

    @Override
    public ResourceList listAt(ResourceType type, Namespace namespace, Revision revision) {
        return withCurrent(type, namespace, store.listAt(type, namespace, revision));
    }

    /** Watches the store. Current revisions appear only in a watch of their type alone. */
    @Override
    public Subscription watch(
            List<ResourceType> types, Namespace namespace, Revision from, WatchListener listener) {
        List<RolloutKind> kinds =
                types.size() == 1 ? RolloutKind.recordedIn(types.getFirst()) : List.of();
        if (kinds.isEmpty()) {
            return store.watch(types, namespace, from, listener);
        }
        List<ResourceType> withWorkloads = new ArrayList<>(types);
        kinds.forEach(kind -> withWorkloads.add(kind.type()));
        return store.watch(
                withWorkloads, namespace, from, new DerivingListener(types.getFirst(), listener));
    }

    /**
     * Applies a transaction.
     *
     * @throws ApiException 403 for a write of a current revision
     */
    @Override
    public WriteOutcome write(List<Write> transaction) {
        for (Write write : transaction) {
            if (current(write.key(), ReadConsistency.LOCAL).isPresent()) {
                throw ApiErrors.forbidden(
                        write.key(),
                        "it shows the current revision of its owner; change or delete the owner"
                                + " instead");
            }
        }
        if (transaction.size() != 1) {
            return store.write(transaction);
        }
        Write first = transaction.getFirst();
        RolloutKind kind = RolloutKind.of(first.key().type()).orElse(null);
        if (kind == null || !WorkloadRevision.hasHistory(first.key())) {
            return store.write(transaction);
        }
        return switch (first) {
            case Write.Create create -> create(kind, create);
            case Write.Update update -> update(kind, update);
            case Write.Delete _ -> store.write(transaction);
        };
    }

    private WriteOutcome create(RolloutKind kind, Write.Create create) {
        var adopted =
                OrphanedHistory.adopt(
                        kind, create.key(), create.content(), entries(kind, create.key()));
        WriteOutcome outcome =
                store.write(new Write.Create(create.key(), adopted.workload(), create.parents()));
        if (outcome instanceof WriteOutcome.Written) {
            adopted.transactions().forEach(writes -> tryRecord(create.key(), writes));
        }
        return outcome;
    }

    private WriteOutcome update(RolloutKind kind, Write.Update update) {
        StoredObject before =
                store.getLocal(update.key())
                        .filter(found -> update.expected().equals(Optional.of(found.revision())))
                        .orElse(null);
        if (before == null) {
            return store.write(update);
        }
        WriteOutcome outcome =
                writeWithHistory(
                        HistoryUpdate.plan(
                                kind, before, update.content(), () -> entries(kind, update.key())));
        if (outcome instanceof WriteOutcome.Written written
                && OwnerState.of(update.content()) == OwnerState.ORPHANING
                && OwnerState.of(before.content()) != OwnerState.ORPHANING) {
            tryRecord(update.key(), List.of(OrphanedHistory.leave(kind, written.singleObject())));
        }
        return outcome;
    }

    private List<StoredObject> entries(RolloutKind kind, ResourceKey workload) {
        return store.listLocal(kind.historyType(), workload.namespace());
    }

    /** Writes history after its workload, whose write has succeeded and must be reported so. */
    private void tryRecord(ResourceKey workload, List<Write> writes) {
        try {
            WriteOutcome outcome = store.write(writes);
            if (!(outcome instanceof WriteOutcome.Written)) {
                logNotRecorded(workload, outcome.toString());
            }
        } catch (StoreException e) {
            logNotRecorded(workload, String.valueOf(e.getMessage()));
        }
    }

    private static void logNotRecorded(ResourceKey workload, String reason) {
        LOG.warn("event=revision-not-recorded object=\"{}\" reason=\"{}\"", workload, reason);
    }

    private Optional<StoredObject> current(ResourceKey key, ReadConsistency level) {
        for (RolloutKind kind : RolloutKind.recordedIn(key.type())) {
            Optional<StoredObject> current =
                    WorkloadRevision.workloadNameOf(key.name())
                            .flatMap(name ->
                                    store.get(
                                            new ResourceKey(kind.type(), key.namespace(), name),
                                            level))
                            .flatMap(CurrentRevisions::of)
                            .filter(revision -> revision.key().equals(key));
            if (current.isPresent()) {
                return current;
            }
        }
        return Optional.empty();
    }

    private ResourceList withCurrent(ResourceType type, Namespace namespace, ResourceList stored) {
        List<RolloutKind> kinds = RolloutKind.recordedIn(type);
        if (kinds.isEmpty()) {
            return stored;
        }
        Map<ResourceKey, StoredObject> all = new TreeMap<>();
        stored.items().forEach(object -> all.put(object.key(), object));
        for (RolloutKind kind : kinds) {
            for (StoredObject workload :
                    store.listAt(kind.type(), namespace, stored.revision()).items()) {
                CurrentRevisions.of(workload).ifPresent(current -> all.put(current.key(), current));
            }
        }
        return new ResourceList(stored.revision(), List.copyOf(all.values()));
    }

    /** Writes an update. The history never makes it fail: a revision that does not fit is lost. */
    private WriteOutcome writeWithHistory(HistoryUpdate update) {
        try {
            return commit(update);
        } catch (StoreException e) {
            if (!e.isRefusal() || update.added().isEmpty()) {
                throw e;
            }
            WriteOutcome outcome = commit(update.withoutAdded());
            logNotRecorded(update.workload().key(), String.valueOf(e.getMessage()));
            return outcome;
        }
    }

    private WriteOutcome commit(HistoryUpdate update) {
        List<Write> transaction = update.transaction();
        WriteOutcome outcome = store.write(transaction);
        return switch (outcome) {
            case WriteOutcome.Written written ->
                    new WriteOutcome.Written(
                            written.revision(),
                            List.of(written.objects().get(update.removed().size())));
            // An unrelated object has the name of the replaced revision.
            case WriteOutcome.AlreadyExists _ -> commit(update.withoutAdded());
            // The caller reads again and retries, whether the workload or its history has changed.
            case WriteOutcome.Conflict _, WriteOutcome.NotFound _ -> outcome;
        };
    }

    /** Replaces the changes of workloads by those of their current revisions. */
    private record DerivingListener(ResourceType historyType, WatchListener listener)
            implements WatchListener {
        @Override
        public void onEvents(List<WatchEvent> events) {
            List<WatchEvent> derived =
                    events.stream()
                            .flatMap(event ->
                                    event.object().key().type().equals(historyType)
                                            ? Stream.of(event)
                                            : CurrentRevisions.eventsOf(event).stream())
                            .toList();
            if (!derived.isEmpty()) {
                listener.onEvents(derived);
            }
        }

        @Override
        public void onClosed(StoreException reason) {
            listener.onClosed(reason);
        }
    }
}
