package dev.portolan.controller;

import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;

import java.time.Duration;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;

/** The slow, repeated walk of an audit over the keys of one loop. Not thread-safe. */
public final class AuditPass<K> {
    static final int KEYS_PER_STEP = 25;
    static final Duration STEP_INTERVAL = Duration.ofSeconds(10);
    public static final Duration PASS_INTERVAL = Duration.ofMinutes(5);

    private final Supplier<Iterator<K>> allKeys;
    private Iterator<K> remaining = Collections.emptyIterator();
    private long dueNanos = -1;

    /**
     * @param allKeys starts a pass; the keys may change while it runs
     */
    public AuditPass(Supplier<Iterator<K>> allKeys) {
        this.allKeys = allKeys;
    }

    long dueNanos() {
        return dueNanos;
    }

    /** Returns the keys to check now. The first call starts the clock. */
    public List<K> poll(long nowNanos) {
        if (nowNanos < dueNanos) {
            return List.of();
        }
        if (dueNanos >= 0 && !remaining.hasNext()) {
            remaining = allKeys.get();
        }
        List<K> keys = Lists.newArrayList(Iterators.limit(remaining, KEYS_PER_STEP));
        dueNanos = nowNanos + (remaining.hasNext() ? STEP_INTERVAL : PASS_INTERVAL).toNanos();
        return List.copyOf(keys);
    }
}
