package dev.portolan.model.net;

import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.SetMultimap;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Optional;

/**
 * A bounded set of a listener's connections. At the limit, a new one displaces the oldest of the
 * source that has the most. So a flood neither fills the heap nor locks other sources out.
 * Thread-safe.
 *
 * @param <C> a connection
 */
public final class ConnectionShares<C> {
    private final int limit;

    // guarded by this
    private final SetMultimap<Object, C> bySource =
            MultimapBuilder.linkedHashKeys().linkedHashSetValues().build();

    public ConnectionShares(int limit) {
        this.limit = limit;
    }

    /**
     * Adds a connection, and returns the one that the caller must close for it.
     *
     * @param source an address or a peer's name
     */
    public synchronized Optional<C> add(Object source, C connection) {
        Optional<C> displaced = Optional.empty();
        if (bySource.size() >= limit) {
            Collection<C> busiest =
                    Collections.max(
                            bySource.asMap().values(), Comparator.comparingInt(Collection::size));
            displaced = Optional.of(busiest.iterator().next());
            busiest.remove(displaced.get());
        }
        bySource.put(source, connection);
        return displaced;
    }

    /** Returns false if the connection was displaced or removed before. */
    public synchronized boolean remove(Object source, C connection) {
        return bySource.remove(source, connection);
    }

    public synchronized int count(Object source) {
        return bySource.get(source).size();
    }
}
