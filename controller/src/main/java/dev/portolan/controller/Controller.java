package dev.portolan.controller;

import dev.portolan.model.control.Term;
import dev.portolan.model.resource.ResourceKey;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.time.Duration;
import java.util.function.Function;

/**
 * A named {@link Reconciler}, with the limits under which it runs.
 *
 * @param name the label of its metrics and log lines
 * @param reconcilers creates a reconciler for each term, and after each expired watch
 * @param subject returns the object that a key stands for. Its namespace pays for the work, and it
 *     gets the event of a failure.
 * @param partition returns the group of a key, such as its member. Each group has workers of its
 *     own, so a slow one delays no other.
 * @param batchDelay the time from a change to its reconciliation, in which further changes join it
 * @param maxBackoff the longest time between two retries
 */
@RecordBuilder
public record Controller<K>(
        String name,
        Function<Term, Reconciler<K>> reconcilers,
        Function<K, ResourceKey> subject,
        Function<K, ?> partition,
        Concurrency concurrency,
        Duration batchDelay,
        Duration maxBackoff)
        implements ControllerBuilder.With<K> {
    private static final Duration DEFAULT_MAX_BACKOFF = Duration.ofMinutes(2);

    /**
     * The number of reconciliations that may run at once in a partition, and in one of its
     * namespaces.
     */
    public record Concurrency(int total, int perNamespace) {
        /**
         * Four, and one for each namespace, so that a namespace with a backlog delays only itself.
         */
        public static final Concurrency PER_NAMESPACE = new Concurrency(4, 1);

        /** One for each key, for work that waits for members and must not wait for other keys. */
        public static final Concurrency PER_KEY =
                new Concurrency(Integer.MAX_VALUE, Integer.MAX_VALUE);

        /** Returns a limit of which one namespace may use three quarters. */
        public static Concurrency shared(int total) {
            return new Concurrency(total, Math.max(1, total * 3 / 4));
        }
    }

    /** Returns a controller of objects, which reconciles each change at once. */
    public static Controller<ResourceKey> of(
            String name,
            Concurrency concurrency,
            Function<Term, Reconciler<ResourceKey>> reconcilers) {
        return of(name, concurrency, Function.identity(), reconcilers);
    }

    /** Returns a controller of other keys, which reconciles each change at once. */
    public static <K> Controller<K> of(
            String name,
            Concurrency concurrency,
            Function<K, ResourceKey> subject,
            Function<Term, Reconciler<K>> reconcilers) {
        return new Controller<>(
                name,
                reconcilers,
                subject,
                _ -> name,
                concurrency,
                Duration.ZERO,
                DEFAULT_MAX_BACKOFF);
    }

    public Controller<K> partitionedBy(Function<K, ?> group) {
        return withPartition(group);
    }
}
