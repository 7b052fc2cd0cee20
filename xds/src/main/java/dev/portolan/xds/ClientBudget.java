package dev.portolan.xds;

import com.google.common.cache.CacheBuilder;
import com.google.common.util.concurrent.RateLimiter;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Limits the work and the log lines that anonymous clients can cause. Thread-safe. */
final class ClientBudget {
    private static final Duration WINDOW = Duration.ofSeconds(10);
    private static final int NAMES_PER_WINDOW = 10_000;
    private static final int MAX_ADDRESSES = 10_000;

    private final Map<String, AtomicLong> names =
            CacheBuilder.newBuilder()
                    .expireAfterWrite(WINDOW)
                    .maximumSize(MAX_ADDRESSES)
                    .<String, AtomicLong>build()
                    .asMap();
    private final RateLimiter logLines = RateLimiter.create(1.0 / WINDOW.toSeconds());

    /** Returns false if an address has asked for too many names in its window. */
    boolean tryCharge(String address, int count) {
        AtomicLong used = names.putIfAbsent(address, new AtomicLong(count));
        return used == null || used.addAndGet(count) <= NAMES_PER_WINDOW;
    }

    boolean mayLog() {
        return logLines.tryAcquire();
    }
}
