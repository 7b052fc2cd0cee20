package dev.portolan.dns.plugin;

import dev.portolan.dns.wire.DomainName;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * A publisher that announces new zone versions to subscribers. Thread-safe.
 */
public final class ZoneChanges {
    private final List<Consumer<DomainName>> followers = new CopyOnWriteArrayList<>();
    private final AtomicLong count = new AtomicLong();

    /**
 * Returns a notifier for a subset of the zones. The child has its own count and forwards its changes to this notifier.
 */
    public ZoneChanges part() {
        var part = new ZoneChanges();
        part.followers.add(this::changed);
        return part;
    }

    /**
 * Returns the number of changes. A change is counted after it takes effect.
 */
    public long count() {
        return count.get();
    }

    /**
 * Adds a subscriber.
 * @param follower receives the zone name on the thread that loaded the zone; must be fast
 * @return a handle that unsubscribes
 */
    public AutoCloseable follow(Consumer<DomainName> follower) {
        followers.add(follower);
        return () -> followers.remove(follower);
    }

    /**
 * Announces that a zone was loaded or updated.
 */
    public void changed(DomainName zone) {
        count.incrementAndGet();
        followers.forEach(follower -> follower.accept(zone));
    }
}
