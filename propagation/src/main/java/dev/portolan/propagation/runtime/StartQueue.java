package dev.portolan.propagation.runtime;

import com.google.common.base.Ticker;

import dev.portolan.model.cluster.ClusterName;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Limits the members that a leader lists at once. If a thousand started together, their probes
 * would time out behind each other's lists, and each would start again. Probes and the votes on
 * leases do not wait for a turn. Thread-safe.
 */
final class StartQueue {
    static final int MAX_STARTING = 16;

    /** A member that is large or slow gives up its turn after this time, and goes on. */
    static final Duration TURN = Duration.ofSeconds(15);

    private final Ticker ticker;
    private final Consumer<ClusterName> wake;

    // Both guarded by this.
    private final Map<ClusterName, Long> startNanos = new HashMap<>();
    private final Set<ClusterName> waiting = new LinkedHashSet<>();

    /**
     * @param wake receives a member that should try again; must not block
     */
    StartQueue(Ticker ticker, Consumer<ClusterName> wake) {
        this.ticker = ticker;
        this.wake = wake;
    }

    /** Returns true if a member may start. Otherwise it should try again at its next probe. */
    synchronized boolean tryStart(ClusterName member) {
        long nowNanos = ticker.read();
        startNanos.values().removeIf(since -> nowNanos - since >= TURN.toNanos());
        if (startNanos.size() >= MAX_STARTING) {
            waiting.add(member);
            return false;
        }
        waiting.remove(member);
        startNanos.put(member, nowNanos);
        return true;
    }

    /**
     * Ends the turn or the wait of a member that has been listed, has failed a probe or has left.
     */
    void finish(ClusterName member) {
        Optional<ClusterName> next;
        synchronized (this) {
            waiting.remove(member);
            next =
                    startNanos.remove(member) == null
                            ? Optional.empty()
                            : waiting.stream().findFirst();
            next.ifPresent(waiting::remove);
        }
        next.ifPresent(wake);
    }
}
