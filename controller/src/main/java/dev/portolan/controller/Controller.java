package dev.portolan.controller;

import dev.portolan.model.control.Term;
import dev.portolan.model.resource.ResourceKey;

import java.time.Duration;
import java.util.function.Function;

/**
 * A named {@link Reconciler}, with the limits under which it runs.
 *
 * @param name the label of its metrics and log lines
 * @param reconcilers creates a reconciler for each term, and after each expired watch
 * @param subject returns the object that a key stands for. Its namespace pays for the work, and it
 *     gets the event of a failure.
 * @param batchDelay the time from a change to its reconciliation, in which further changes join it
 * @param maxBackoff the longest time between two retries
 */
public record Controller<K>(
        String name,
        Function<Term, Reconciler<K>> reconcilers,
        Function<K, ResourceKey> subject,
        Concurrency concurrency,
        Duration batchDelay,
        Duration maxBackoff) {
    private static final Duration DEFAULT_MAX_BACKOFF = Duration.ofMinutes(2);

    /** The number of reconciliations that may run at once. */
    public enum Concurrency {
        /**
         * Four, and one for each namespace, so that a namespace with a backlog delays only itself.
         */
        PER_NAMESPACE(4, 1),

        /** One for each key, for work that waits for members and must not wait for other keys. */
        PER_KEY(Integer.MAX_VALUE, Integer.MAX_VALUE);

        final int total;
        final int perNamespace;

        Concurrency(int total, int perNamespace) {
            this.total = total;
            this.perNamespace = perNamespace;
        }
    }

    /** Returns a controller of objects, which reconciles each change at once. */
    public static Controller<ResourceKey> of(
            String name,
            Concurrency concurrency,
            Function<Term, Reconciler<ResourceKey>> reconcilers) {
        return new Controller<>(
                name,
                reconcilers,
                Function.identity(),
                concurrency,
                Duration.ZERO,
                DEFAULT_MAX_BACKOFF);
    }

    public Controller<K> withBatchDelay(Duration delay) {
        return new Controller<>(name, reconcilers, subject, concurrency, delay, maxBackoff);
    }

    public Controller<K> withMaxBackoff(Duration backoff) {
        return new Controller<>(name, reconcilers, subject, concurrency, batchDelay, backoff);
    }
}
