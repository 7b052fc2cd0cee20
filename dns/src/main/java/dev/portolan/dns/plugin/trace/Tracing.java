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
 * The OpenTelemetry tracer of the {@code trace} plugin. Finished spans are exported in the background, and dropped if the collector is unavailable. Thread-safe.
 */
final class Tracing implements AutoCloseable {
    /**
 * The name that CoreDNS uses.
 */
    private static final String WHOLE = "servedns";

    private final boolean shared;
    private final SharedIds ids = new SharedIds();
    private final SdkTracerProvider provider;
    private final Tracer tracer;

    Tracing(TraceSettings settings) {
        TraceSettings.Sending sending = settings.sending();
        this.shared = settings.shared();
        this.provider =
                SdkTracerProvider.builder()
                        .setIdGenerator(ids)
                        .setResource(
                                Resource.create(
                                        Attributes.builder()
                                                .put("service.name", settings.service())
                                                .build()))
                        .addSpanProcessor(
                                BatchSpanProcessor.builder(exporter(settings))
                                        .setMaxQueueSize(sending.waiting())
                                        .setMaxExportBatchSize(
                                                Math.min(sending.batch(), sending.waiting()))
                                        .setScheduleDelay(sending.interval())
                                        .build())
                        .build();
        this.tracer = provider.get("dev.portolan.dns");
    }

    private static SpanExporter exporter(TraceSettings settings) {
        return switch (settings.collector()) {
            case ZIPKIN ->
                    new JsonSpanExporter(
                            settings.url(), "POST", new ZipkinFormat(settings.service()));
            case DATADOG ->
                    new JsonSpanExporter(
                            settings.url(),
                            "PUT",
                            new DatadogFormat(settings.service(), settings.sending().analyzed()));
            case OTLP ->
                    OtlpHttpSpanExporter.builder().setEndpoint(settings.url().toString()).build();
        };
    }

    /**
 * Starts the span of a query, continuing the client's trace if its headers carry one.
 */
    Span begin(Request request) {
        SpanBuilder span = tracer.spanBuilder(WHOLE).setSpanKind(SpanKind.SERVER);
        Optional<SpanContext> client = ClientSpan.of(request.arrival().headers());
        if (client.isEmpty()) {
            return span.setNoParent().startSpan();
        }
        span.setParent(Context.root().with(Span.wrap(client.get())));
        return shared ? ids.with(client.get().getSpanId(), span::startSpan) : span.startSpan();
    }

    /**
 * Starts a child of the current span.
 */
    Span beginWithin(String name) {
        return tracer.spanBuilder(name).startSpan();
    }

    /**
 * Flushes the queued spans, with a timeout, and stops the exporter.
 */
    @Override
    public void close() {
        provider.close();
    }
}
