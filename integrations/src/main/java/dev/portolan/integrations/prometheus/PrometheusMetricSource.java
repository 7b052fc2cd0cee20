package dev.portolan.integrations.prometheus;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.metrics.MetricQuery;
import dev.portolan.model.metrics.MetricResult;
import dev.portolan.model.metrics.MetricSource;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceStore;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Evaluates tenants' queries on the PrometheusServers. Each namespace has a bounded queue of its
 * own, so its slow queries delay no other's. Thread-safe.
 */
public final class PrometheusMetricSource implements MetricSource {
    private static final int CONCURRENT_QUERIES = 4;
    private static final int QUEUED_QUERIES = 1_024;
    private static final int MAX_REASON_CHARACTERS = 300;

    private final ResourceStore store;

    /** An idle executor has no threads, and is then collected. */
    private final LoadingCache<Namespace, Executor> executors =
            CacheBuilder.newBuilder()
                    .weakValues()
                    .build(CacheLoader.from(PrometheusMetricSource::newExecutor));

    public PrometheusMetricSource(ResourceStore store) {
        this.store = store;
    }

    @Override
    public CompletableFuture<MetricResult> query(
            MetricQuery query, Namespace namespace, Optional<ClusterName> member) {
        var result = new CompletableFuture<MetricResult>();
        try {
            var _ =
                    result.completeAsync(
                            () -> evaluate(query, namespace, member),
                            executors.getUnchecked(namespace));
        } catch (RejectedExecutionException e) {
            result.complete(unavailable(query, "the namespace has too many queries"));
        }
        return result.completeOnTimeout(
                unavailable(query, "the namespace's queries take too long"),
                TIMEOUT.toMillis(),
                TimeUnit.MILLISECONDS);
    }

    private MetricResult evaluate(
            MetricQuery query, Namespace namespace, Optional<ClusterName> member) {
        try {
            PrometheusClient client =
                    PrometheusClient.find(store, query.server())
                            .orElseThrow(() ->
                                    new IOException(
                                            "it does not exist; an administrator must create it"));
            String memberLabel = client.server().memberLabel();
            Map<String, String> scope = new HashMap<>();
            member.ifPresent(name -> scope.put(memberLabel, name.value()));
            scope.put(client.server().namespaceLabel(), namespace.name());
            List<MetricResult.Sample> samples =
                    client.query(ScopedPromQl.of(query, scope)).stream()
                            .map(series -> sampleOf(series, memberLabel))
                            .toList();
            return samples.stream().noneMatch(MetricResult.Sample::isNumber)
                    ? unavailable(
                            query,
                            "the query has no value for "
                                    + MessageText.pairs(scope)
                                    + ": "
                                    + query.expression())
                    : new MetricResult.Samples(samples);
        } catch (IOException | RuntimeException e) {
            return unavailable(query, String.valueOf(e.getMessage()));
        }
    }

    private static MetricResult.Sample sampleOf(JsonNode series, String memberLabel) {
        JsonNode labels = series.path("metric");
        return new MetricResult.Sample(
                labels.path(memberLabel).asText(),
                labels.path("pod").asText(),
                PrometheusClient.valueOf(series.path("value")));
    }

    private static MetricResult unavailable(MetricQuery query, String reason) {
        return new MetricResult.Unavailable(
                MessageText.abbreviate(
                        "PrometheusServer " + query.server() + ": " + reason,
                        MAX_REASON_CHARACTERS));
    }

    private static Executor newExecutor() {
        var executor =
                new ThreadPoolExecutor(
                        CONCURRENT_QUERIES,
                        CONCURRENT_QUERIES,
                        1,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(QUEUED_QUERIES),
                        Thread.ofVirtual().name("promql").factory());
        executor.allowCoreThreadTimeOut(true);
        return executor;
    }
}
