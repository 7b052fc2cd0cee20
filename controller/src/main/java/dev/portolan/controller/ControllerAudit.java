package dev.portolan.controller;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A slow pass over the resting keys of one reconciler, which finds the changes that woke no key. It
 * runs each key, and drops the writes as if they had conflicted. If the key still wants to write
 * after {@link #GRACE}, and nothing has woken it, it counts as missed. Thread-safe.
 */
public final class ControllerAudit<K> {
    private static final Logger LOG = LoggerFactory.getLogger(ControllerAudit.class);

    /** The time in which a change that is on its way wakes its key. */
    private static final Duration GRACE = Duration.ofMinutes(1);

    private static final int MAX_REMEMBERED_KEYS = 10_000;

    private enum Check {
        FIRST,
        SECOND
    }

    private final Reconciler<K> reconciler;
    private final Predicate<K> exists;
    private final Consumer<Object> onMissed;
    private final Map<K, Check> checks = new ConcurrentHashMap<>();

    /** The keys of the next pass, unless the reconciler lists its own. */
    private final Set<K> remembered = ConcurrentHashMap.newKeySet();

    /** The keys to {@link #check}. Owned by the driver's thread. */
    final AuditPass<K> pass = new AuditPass<>(this::startPass);

    ControllerAudit(Reconciler<K> reconciler, Predicate<K> exists, Consumer<Object> onMissed) {
        this.reconciler = reconciler;
        this.exists = exists;
        this.onMissed = onMissed;
    }

    /** Returns a function that logs and counts the keys that a controller has missed. */
    public static Consumer<Object> reporter(String controller, MeterRegistry metrics) {
        Counter missed =
                Counter.builder("portolan.controller.missed")
                        .description("Differences that the audit found, and that no change queued.")
                        .tag("controller", controller)
                        .register(metrics);
        return key -> {
            missed.increment();
            LOG.warn("event=change-missed controller={} key=\"{}\"", controller, key);
        };
    }

    private Iterator<K> startPass() {
        List<K> known = List.copyOf(remembered);
        known.forEach(remembered::remove);
        return reconciler.auditedKeys(known);
    }

    /** Queues a key, unless it is going to run anyway. */
    void check(K key, ReconcileQueue<K> queue, long nowNanos) {
        if (queue.isAtRest(key)) {
            checks.put(key, Check.FIRST);
            queue.add(key, nowNanos);
        }
    }

    void onWoken(K key) {
        checks.remove(key);
    }

    ReconcileResult reconcile(K key) throws InterruptedException {
        Check check = checks.get(key);
        if (remembered.size() < MAX_REMEMBERED_KEYS && (check == null || exists.test(key))) {
            remembered.add(key);
        }
        if (check == null) {
            return reconciler.reconcile(key);
        }
        try {
            boolean differs = reconciler.differs(key);
            ReconcileResult result =
                    differs && check == Check.FIRST
                            ? ReconcileResult.DONE
                            : reconciler.reconcile(key);
            if (!differs && result.writes().isEmpty()) {
                return result;
            }
            if (check == Check.FIRST) {
                checks.replace(key, Check.SECOND);
                return ReconcileResult.after(GRACE);
            }
            // A direct write may have woken the key itself.
            if (differs || checks.containsKey(key)) {
                onMissed.accept(key);
            }
            return result;
        } finally {
            checks.remove(key, check);
        }
    }
}
