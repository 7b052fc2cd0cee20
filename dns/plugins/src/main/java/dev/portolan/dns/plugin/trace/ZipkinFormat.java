package dev.portolan.dns.plugin.trace;

import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SpanExporter;

import zipkin2.Endpoint;
import zipkin2.Span;
import zipkin2.codec.SpanBytesEncoder;

import java.net.URI;
import java.util.Collection;
import java.util.concurrent.TimeUnit;

/**
 * Converts spans to Zipkin's model, and encodes them with Zipkin's JSON codec.
 *
 * @see <a href="https://zipkin.io/zipkin-api/">Zipkin API, version 2</a>
 */
public record ZipkinFormat(String serviceName) implements SpanFormat {
    /** Returns an exporter that posts spans in this format. It drops a batch that fails. */
    public SpanExporter exporterTo(URI url) {
        return new JsonSpanExporter(url, "POST", this);
    }

    @Override
    public byte[] encode(Collection<SpanData> spans) {
        return SpanBytesEncoder.JSON_V2.encodeList(spans.stream().map(this::convert).toList());
    }

    private Span convert(SpanData span) {
        long startMicros = TimeUnit.NANOSECONDS.toMicros(span.getStartEpochNanos());
        long endMicros = TimeUnit.NANOSECONDS.toMicros(span.getEndEpochNanos());
        Span.Builder result =
                Span.newBuilder()
                        .traceId(span.getTraceId())
                        .id(span.getSpanId())
                        .name(span.getName())
                        .timestamp(startMicros)
                        .duration(Math.max(1, endMicros - startMicros)) // zero means unknown
                        .localEndpoint(Endpoint.newBuilder().serviceName(serviceName).build());
        SpanContext parent = span.getParentSpanContext();
        if (parent.getSpanId().equals(span.getSpanId())) {
            result.shared(true);
        } else if (parent.isValid()) {
            result.parentId(parent.getSpanId());
        }
        if (span.getKind() == SpanKind.SERVER) {
            result.kind(Span.Kind.SERVER);
        } else if (span.getKind() == SpanKind.CLIENT) {
            result.kind(Span.Kind.CLIENT);
        }
        span.getEvents()
                .forEach(event ->
                        result.addAnnotation(
                                TimeUnit.NANOSECONDS.toMicros(event.getEpochNanos()),
                                event.getName() + " " + event.getAttributes().asMap()));
        span.getAttributes().forEach((key, value) -> result.putTag(key.getKey(), value.toString()));
        if (span.getStatus().getStatusCode() == StatusCode.ERROR) {
            result.putTag("error", span.getStatus().getDescription());
        }
        return result.build();
    }
}
