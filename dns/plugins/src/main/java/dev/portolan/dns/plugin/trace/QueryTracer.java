package dev.portolan.dns.plugin.trace;

import dev.portolan.dns.plugin.Request;

import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.context.Context;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.export.SpanExporter;

import java.util.Optional;

/**
 * The OpenTelemetry tracer of the {@code trace} plugin. Finished spans are exported in the
 * background, and dropped if the collector is unavailable. Thread-safe.
 */
final class QueryTracer implements AutoCloseable {
    /** The name that CoreDNS uses. */
    private static final String QUERY_SPAN_NAME = "servedns";

    private final boolean sharesClientSpan;
    private final SharedSpanIdGenerator idGenerator = new SharedSpanIdGenerator();
    private final SdkTracerProvider provider;
    private final Tracer tracer;

    QueryTracer(TraceSettings settings) {
        TraceSettings.ExportOptions export = settings.export();
        this.sharesClientSpan = settings.sharesClientSpan();
        Attributes service =
                Attributes.builder().put("service.name", settings.serviceName()).build();
        int batchSize = Math.min(export.maxBatchSize(), export.maxQueueSize());
        this.provider =
                SdkTracerProvider.builder()
                        .setIdGenerator(idGenerator)
                        .setResource(Resource.create(service))
                        .addSpanProcessor(
                                BatchSpanProcessor.builder(createExporter(settings))
                                        .setMaxQueueSize(export.maxQueueSize())
                                        .setMaxExportBatchSize(batchSize)
                                        .setScheduleDelay(export.batchInterval())
                                        .build())
                        .build();
        this.tracer = provider.get("dev.portolan.dns");
    }

    private static SpanExporter createExporter(TraceSettings settings) {
        return switch (settings.collector()) {
            case ZIPKIN -> new ZipkinFormat(settings.serviceName()).exporterTo(settings.url());
            case DATADOG ->
                    new JsonSpanExporter(
                            settings.url(),
                            "PUT",
                            new DatadogFormat(
                                    settings.serviceName(), settings.export().analyticsRate()));
            case OTLP ->
                    OtlpHttpSpanExporter.builder().setEndpoint(settings.url().toString()).build();
        };
    }

    /** Starts the span of a query, continuing the client's trace if its headers carry one. */
    Span startQuerySpan(Request request) {
        SpanBuilder span = tracer.spanBuilder(QUERY_SPAN_NAME).setSpanKind(SpanKind.SERVER);
        Optional<SpanContext> clientSpan =
                TraceHeaderParser.parse(request.connectionInfo().headers());
        if (clientSpan.isEmpty()) {
            return span.setNoParent().startSpan();
        }
        span.setParent(Context.root().with(Span.wrap(clientSpan.get())));
        return sharesClientSpan
                ? idGenerator.withSpanId(clientSpan.get().getSpanId(), span::startSpan)
                : span.startSpan();
    }

    /** Starts a child of the current span. */
    Span startChildSpan(String name) {
        return tracer.spanBuilder(name).startSpan();
    }

    /** Flushes the queued spans, with a timeout, and stops the exporter. */
    @Override
    public void close() {
        provider.close();
    }
}
