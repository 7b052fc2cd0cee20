package dev.portolan.replication.fake;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceList;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchListener;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** An in-memory store for tests. Supports one write per transaction, and no watches or history. */
public final class SingleWriteStore implements ResourceStore {
    private final TreeMap<ResourceKey, StoredObject> objects = new TreeMap<>();
    private final Set<ResourceType> brokenLists = new HashSet<>();
    private Revision revision = Revision.ZERO;

    /** Makes the next list of a type throw an exception that no caller expects. */
    synchronized void breakNextList(ResourceType type) {
        brokenLists.add(type);
    }

    @Override
    public synchronized Revision revision() {
        return revision;
    }

    @Override
    public synchronized Optional<StoredObject> get(ResourceKey key, ReadConsistency level) {
        return Optional.ofNullable(objects.get(key));
    }

    @Override
    public synchronized ResourceList list(
            ResourceType type, Namespace namespace, ReadConsistency level) {
        if (brokenLists.remove(type)) {
            throw new IllegalStateException("a bug in listing " + type);
        }
        return new ResourceList(
                revision,
                objects.values().stream()
                        .filter(object -> object.key().type().equals(type))
                        .filter(object ->
                                namespace.isNone() || object.key().namespace().equals(namespace))
                        .toList());
    }

    @Override
    public ResourceList listAt(ResourceType type, Namespace namespace, Revision at) {
        throw new UnsupportedOperationException("no history");
    }

    @Override
    public synchronized List<ResourceType> types() {
        return objects.keySet().stream().map(ResourceKey::type).distinct().toList();
    }

    /** Creates or replaces an object unconditionally. */
    public synchronized void put(ResourceKey key, Document content) {
        StoredObject before = objects.get(key);
        revision = revision.next();
        objects.put(
                key,
                new StoredObject(
                        key, before == null ? revision : before.created(), revision, content));
    }

    /** Removes an object without advancing the revision. */
    synchronized void remove(ResourceKey key) {
        objects.remove(key);
    }

    @Override
    public synchronized WriteOutcome write(List<Write> transaction) {
        Write write = transaction.getFirst();
        StoredObject current = objects.get(write.key());
        return switch (write) {
            case Write.Create create when current != null ->
                    new WriteOutcome.AlreadyExists(current);
            case Write.Create create -> commit(create.key(), create.content());
            case Write.Update update when current == null ->
                    new WriteOutcome.NotFound(update.key());
            case Write.Update update when conflicts(update.expected(), current) ->
                    new WriteOutcome.Conflict(current, update.expected().orElseThrow());
            case Write.Update update -> commit(update.key(), update.content());
            case Write.Delete delete when current == null ->
                    new WriteOutcome.NotFound(delete.key());
            case Write.Delete delete when conflicts(delete.expected(), current) ->
                    new WriteOutcome.Conflict(current, delete.expected().orElseThrow());
            case Write.Delete delete ->
                    new WriteOutcome.Written(revision, List.of(objects.remove(delete.key())));
        };
    }

    private static boolean conflicts(Optional<Revision> expected, StoredObject current) {
        return expected.isPresent() && !expected.get().equals(current.revision());
    }

    private WriteOutcome commit(ResourceKey key, Document content) {
        put(key, content);
        return new WriteOutcome.Written(revision, List.of(objects.get(key)));
    }

    @Override
    public Subscription watch(
            List<ResourceType> types, Namespace namespace, Revision from, WatchListener listener) {
        throw new UnsupportedOperationException("no watches");
    }
}
