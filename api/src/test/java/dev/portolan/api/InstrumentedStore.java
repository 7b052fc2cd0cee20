package dev.portolan.api;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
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
 * A store wrapper for tests that counts open watches and can inject failures. Wraps a new in-memory
 * store by default.
 */
public final class InstrumentedStore implements ResourceStore, AutoCloseable {
    private final ResourceStore delegate;
    private final Runnable closer;
    private volatile Consumer<List<Write>> beforeWrite = _ -> {};
    private volatile Runnable beforeLinearizableRead = () -> {};
    private final AtomicInteger lists = new AtomicInteger();
    private final AtomicInteger pastLists = new AtomicInteger();
    private final AtomicInteger openWatches = new AtomicInteger();
    private volatile StoreException.@Nullable Reason injectedFailure;

    public InstrumentedStore() {
        this(InMemoryStore.DEFAULT_HISTORY_LIMIT);
    }

    public InstrumentedStore(int historySize) {
        this(new InMemoryStore(historySize));
    }

    private InstrumentedStore(InMemoryStore memory) {
        this(memory, memory::close);
    }

    /** Wraps a store that the caller remains responsible for closing. */
    public InstrumentedStore(ResourceStore delegate) {
        this(delegate, () -> {});
    }

    private InstrumentedStore(ResourceStore delegate, Runnable closer) {
        this.delegate = delegate;
        this.closer = closer;
    }

    /** Returns the number of open watches, without the server's own watch of definitions. */
    public int openWatches() {
        return openWatches.get();
    }

    /** Returns the number of calls of {@link #list}. */
    public int lists() {
        return lists.get();
    }

    /** Returns the number of calls of {@link #listAt}. */
    public int pastLists() {
        return pastLists.get();
    }

    /** Makes writes and linearizable reads fail until {@link #recover} is called. */
    public void failWith(StoreException.Reason reason) {
        injectedFailure = reason;
    }

    /** Runs {@code rival} before each transaction, to provoke races. */
    public void beforeWrite(Consumer<List<Write>> rival) {
        beforeWrite = rival;
    }

    /** Makes linearizable reads fail, but not writes, and calls {@code onFailure} for each. */
    public void failLinearizableReads(Runnable onFailure) {
        beforeLinearizableRead =
                () -> {
                    onFailure.run();
                    throw new StoreException(
                            StoreException.Reason.UNAVAILABLE, "injected read failure");
                };
    }

    public void recover() {
        beforeLinearizableRead = () -> {};
        injectedFailure = null;
    }

    private void throwIfFailing() {
        StoreException.Reason reason = injectedFailure;
        if (reason != null) {
            throw new StoreException(reason, "injected store failure");
        }
    }

    private void throwIfFailing(ReadConsistency level) {
        if (level instanceof ReadConsistency.Linearizable) {
            beforeLinearizableRead.run();
            throwIfFailing();
        }
    }

    @Override
    public Revision revision() {
        return delegate.revision();
    }

    @Override
    public Optional<StoredObject> get(ResourceKey key, ReadConsistency level) {
        throwIfFailing(level);
        return delegate.get(key, level);
    }

    @Override
    public ResourceList list(ResourceType type, Namespace namespace, ReadConsistency level) {
        throwIfFailing(level);
        lists.incrementAndGet();
        return delegate.list(type, namespace, level);
    }

    @Override
    public ResourceList listAt(ResourceType type, Namespace namespace, Revision revision) {
        pastLists.incrementAndGet();
        return delegate.listAt(type, namespace, revision);
    }

    @Override
    public List<ResourceType> types() {
        return delegate.types();
    }

    @Override
    public WriteOutcome write(List<Write> transaction) {
        throwIfFailing();
        beforeWrite.accept(transaction);
        return delegate.write(transaction);
    }

    @Override
    public Subscription watch(
            List<ResourceType> types, Namespace namespace, Revision from, WatchListener listener) {
        Subscription subscription = delegate.watch(types, namespace, from, listener);
        if (types.equals(List.of(ResourceType.CUSTOM_RESOURCE_DEFINITIONS))) {
            return subscription;
        }
        openWatches.incrementAndGet();
        return () -> {
            openWatches.decrementAndGet();
            subscription.close();
        };
    }

    @Override
    public void close() {
        closer.run();
    }
}
