package dev.portolan.api;

import dev.portolan.control.MemoryStore;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadLevel;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceList;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchListener;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * A store wrapper for tests that counts open watches and can inject failures. Wraps a new in-memory store by default.
 */
public final class StoreProbe implements ResourceStore, AutoCloseable {
    private final ResourceStore store;
    private final Runnable closer;
    private volatile Consumer<List<Write>> beforeWrite = _ -> {};
    private final AtomicInteger watches = new AtomicInteger();
    private volatile StoreException.@Nullable Reason refusal;

    public StoreProbe() {
        this(MemoryStore.HISTORY);
    }

    public StoreProbe(int history) {
        this(new MemoryStore(history));
    }

    private StoreProbe(MemoryStore memory) {
        this(memory, memory::close);
    }

    /**
 * Wraps a store that the caller remains responsible for closing.
 */
    public StoreProbe(ResourceStore store) {
        this(store, () -> {});
    }

    private StoreProbe(ResourceStore store, Runnable closer) {
        this.store = store;
        this.closer = closer;
    }

    public int watches() {
        return watches.get();
    }

    /**
 * Makes writes and linearizable reads fail until {@link #recover} is called.
 */
    public void refuse(StoreException.Reason reason) {
        refusal = reason;
    }

    /** Runs {@code rival} before each transaction, to provoke races. */
    public void beforeWrite(Consumer<List<Write>> rival) {
        beforeWrite = rival;
    }

    public void recover() {
        refusal = null;
    }

    private void check() {
        StoreException.Reason reason = refusal;
        if (reason != null) {
            throw new StoreException(reason, "injected store failure");
        }
    }

    private void check(ReadLevel level) {
        if (level instanceof ReadLevel.Linearizable) {
            check();
        }
    }

    @Override
    public Revision revision() {
        return store.revision();
    }

    @Override
    public Optional<StoredObject> get(ResourceKey key, ReadLevel level) {
        check(level);
        return store.get(key, level);
    }

    @Override
    public ResourceList list(ResourceType type, Namespace namespace, ReadLevel level) {
        check(level);
        return store.list(type, namespace, level);
    }

    @Override
    public ResourceList listAt(ResourceType type, Namespace namespace, Revision revision) {
        return store.listAt(type, namespace, revision);
    }

    @Override
    public List<ResourceType> types() {
        return store.types();
    }

    @Override
    public WriteOutcome write(List<Write> transaction) {
        check();
        beforeWrite.accept(transaction);
        return store.write(transaction);
    }

    @Override
    public Subscription watch(
            List<ResourceType> types, Namespace namespace, Revision from, WatchListener listener) {
        Subscription subscription = store.watch(types, namespace, from, listener);
        watches.incrementAndGet();
        return () -> {
            watches.decrementAndGet();
            subscription.close();
        };
    }

    @Override
    public void close() {
        closer.run();
    }
}
