package dev.portolan.controller;

import dev.portolan.model.resource.Write;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The effects of one reconciliation, and its wish to run again. It replaces the key's earlier wish.
 *
 * @param writes made in order, and together if all succeed; if one conflicts or fails, the others
 *     are still made, and the key is retried
 * @param delay the longest time until the next reconciliation; empty to wait for a change
 * @param retry true to run again after a backoff, which doubles with each retry in a row
 */
public record ReconcileResult(List<Write> writes, Optional<Duration> delay, boolean retry) {
    public static final ReconcileResult DONE = write(List.of());
    public static final ReconcileResult RETRY =
            new ReconcileResult(List.of(), Optional.empty(), true);

    public ReconcileResult {
        writes = List.copyOf(writes);
    }

    public static ReconcileResult write(List<Write> writes) {
        return new ReconcileResult(writes, Optional.empty(), false);
    }

    /** Returns a result that runs the key again after a delay, or earlier if it changes. */
    public static ReconcileResult after(Duration delay) {
        return DONE.againAfter(delay);
    }

    public ReconcileResult againAfter(Duration newDelay) {
        return new ReconcileResult(writes, Optional.of(newDelay), retry);
    }

    ReconcileResult retried() {
        return new ReconcileResult(writes, delay, true);
    }
}
