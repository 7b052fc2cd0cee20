package dev.portolan.replication.fake;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.model.placement.StoreState;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceList;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceStore.Subscription;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchListener;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * An in-memory store for tests. Its monitor keeps other writers out of a test's read-modify-write.
 */
public final class BreakableStore implements ResourceStore, AutoCloseable {
    private final InMemoryStore store = new InMemoryStore();
    private final Set<ResourceType> brokenLists = ConcurrentHashMap.newKeySet();

    /** Makes the next list of a type throw an exception that no caller expects. */
    void breakNextList(ResourceType type) {
        brokenLists.add(type);
    }

    /** Creates or replaces an object unconditionally. */
    public synchronized void put(ResourceKey key, Document content) {
        write(
                get(key, ReadConsistency.LOCAL).isPresent()
                        ? new Write.Update(key, content, Optional.empty())
                        : Write.create(key, content));
    }

    public StoreState state() {
        return store.state();
    }

    void remove(ResourceKey key) {
        write(new Write.Delete(key, Optional.empty()));
    }

    @Override
    public Revision revision() {
        return store.revision();
    }

    @Override
    public Optional<StoredObject> get(ResourceKey key, ReadConsistency level) {
        return store.get(key, level);
    }

    @Override
    public ResourceList list(ResourceType type, Namespace namespace, ReadConsistency level) {
        if (brokenLists.remove(type)) {
            throw new IllegalStateException("a bug in listing " + type);
        }
        return store.list(type, namespace, level);
    }

    @Override
    public ResourceList listAt(ResourceType type, Namespace namespace, Revision at) {
        return store.listAt(type, namespace, at);
    }

    @Override
    public List<ResourceType> types() {
        return store.types();
    }

    @Override
    public synchronized WriteOutcome write(List<Write> transaction) {
        return store.write(transaction);
    }

    @Override
    public Subscription watch(
            List<ResourceType> types, Namespace namespace, Revision from, WatchListener listener) {
        return store.watch(types, namespace, from, listener);
    }

    @Override
    public void close() {
        store.close();
    }
}
