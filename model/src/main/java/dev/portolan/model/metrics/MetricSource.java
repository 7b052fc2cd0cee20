package dev.portolan.model.metrics;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Namespace;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The port through which control loops evaluate tenants' queries. Thread-safe. */
@FunctionalInterface
public interface MetricSource {
    MetricSource NONE =
            (_, _, _) ->
                    CompletableFuture.completedFuture(
                            new MetricResult.Unavailable("there is no server"));

    /** The time within which a query completes. */
    Duration TIMEOUT = Duration.ofSeconds(8);

    /**
     * Starts a query that sees only the series of one namespace. It does not block, and the result
     * never completes exceptionally.
     *
     * @param member present to see only the series of that member
     */
    CompletableFuture<MetricResult> query(
            MetricQuery query, Namespace namespace, Optional<ClusterName> member);
}
