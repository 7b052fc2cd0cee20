package dev.portolan.daemon.telemetry;

import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.placement.PlanCommitter;
import dev.portolan.model.resource.StoreException;

import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.common.AttributesBuilder;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;

import java.net.URI;
import java.time.Duration;
import java.util.List;

/**
 * OpenTelemetry tracing of scheduling decisions. Each commit attempt produces a span named {@code
 * place}, with the workload, policy, clusters and reason as attributes. Each verdict stored in the
 * Placement becomes a {@code cluster} event with its filter result or scores.
 *
 * <p>Spans are exported in the background by OTLP over HTTP, and dropped if the collector is
 * unreachable. Thread-safe.
 *
 * @see <a href="https://opentelemetry.io/docs/specs/otlp/">OTLP</a>
 */
public final class PlacementTraces implements AutoCloseable {
    private static final Duration EXPORT_TIMEOUT = Duration.ofSeconds(5);

    private final SdkTracerProvider provider;
    private final Tracer tracer;

    private PlacementTraces(SpanExporter exporter, String nodeName) {
        this.provider =
                SdkTracerProvider.builder()
                        .setResource(
                                Resource.create(
                                        Attributes.builder()
                                                .put("service.name", "portolan")
                                                .put("service.instance.id", nodeName)
                                                .build()))
                        .addSpanProcessor(BatchSpanProcessor.builder(exporter).build())
                        .build();
        this.tracer = provider.get("dev.portolan.placement");
    }

    /**
     * Starts exporting to a collector.
     *
     * @param collector a URL such as {@code http://HOST:4318/v1/traces}
     * @param nodeName this node's name, reported as {@code service.instance.id}
     */
    public static PlacementTraces exportingTo(URI collector, String nodeName) {
        return new PlacementTraces(
                OtlpHttpSpanExporter.builder()
                        .setEndpoint(collector.toString())
                        .setTimeout(EXPORT_TIMEOUT)
                        .build(),
                nodeName);
    }

    /** Wraps a committer to record a span for each commit. */
    public PlanCommitter traced(PlanCommitter committer) {
        return commit -> {
            Placement placement = Placement.read(commit.placement());
            Span span =
                    tracer.spanBuilder("place").setAllAttributes(attributes(placement)).startSpan();
            placement.status().verdicts().forEach(verdict -> addVerdictEvent(span, verdict));
            try {
                PlanCommitter.Outcome outcome = committer.commit(commit);
                if (outcome instanceof PlanCommitter.Committed committed) {
                    span.setAttribute("portolan.revision", committed.revision().value());
                } else {
                    span.setStatus(StatusCode.ERROR, outcome.toString());
                }
                return outcome;
            } catch (StoreException e) {
                span.setStatus(StatusCode.ERROR, String.valueOf(e.getMessage()));
                throw e;
            } finally {
                span.end();
            }
        };
    }

    /** Flushes the pending spans, waiting for a bounded time. */
    @Override
    public void close() {
        provider.close();
    }

    private static Attributes attributes(Placement placement) {
        return Attributes.builder()
                .put("k8s.namespace.name", placement.namespace().name())
                .put("portolan.workload", placement.workload().toString())
                .put("portolan.policy", placement.spec().policy())
                .put("portolan.replicas", placement.spec().replicas())
                .put("portolan.unplaced", placement.status().unplaced())
                .put("portolan.based_on", placement.spec().basedOn().value())
                .put("portolan.reason", placement.status().reason())
                .put(
                        "portolan.clusters",
                        toArray(
                                placement.spec().clusters().stream()
                                        .map(share -> share.cluster() + "=" + share.replicas())
                                        .toList()))
                .build();
    }

    private static void addVerdictEvent(Span span, PlacementVerdict verdict) {
        AttributesBuilder attributes =
                Attributes.builder()
                        .put("portolan.cluster", verdict.cluster().value())
                        .put("portolan.replicas", verdict.replicas())
                        .put("portolan.fits", verdict.fits())
                        .put("portolan.reason", verdict.reason());
        if (verdict.refusedBy().isEmpty()) {
            attributes.put("portolan.total", verdict.total());
            verdict.scores()
                    .forEach(score ->
                            attributes.put("portolan.score." + score.name(), score.value()));
        } else {
            attributes.put("portolan.refused_by", verdict.refusedBy());
        }
        span.addEvent("cluster", attributes.build());
    }

    private static String[] toArray(List<String> values) {
        return values.toArray(String[]::new);
    }
}
