package dev.portolan.dns.plugin;

import dev.portolan.dns.wire.DomainName;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** A publisher that announces new zone versions to subscribers. Thread-safe. */
public final class ZoneChangeNotifier {
    private final List<Consumer<DomainName>> listeners = new CopyOnWriteArrayList<>();
    private final AtomicLong count = new AtomicLong();

    /**
     * Returns a notifier for a subset of the zones. The child has its own count and forwards its
     * changes to this notifier.
     */
    public ZoneChangeNotifier newChild() {
        var child = new ZoneChangeNotifier();
        child.listeners.add(this::publish);
        return child;
    }

    /** Returns the number of changes. A change is counted after it takes effect. */
    public long count() {
        return count.get();
    }

    /**
     * Adds a subscriber.
     *
     * @param listener receives the zone name on the thread that loaded the zone; must be fast
     * @return a handle that unsubscribes
     */
    public AutoCloseable subscribe(Consumer<DomainName> listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    /** Announces that a zone was loaded or updated. */
    public void publish(DomainName zone) {
        count.incrementAndGet();
        listeners.forEach(listener -> listener.accept(zone));
    }
}
