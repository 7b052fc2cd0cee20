package dev.portolan.dns.plugin.trace;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.sdk.trace.data.SpanData;

import java.util.Collection;
import java.util.concurrent.TimeUnit;

/**
 * Encodes spans in Zipkin's JSON format.
 *
 * @see <a href="https://zipkin.io/zipkin-api/">Zipkin API, version 2</a>
 */
record ZipkinFormat(String serviceName) implements SpanFormat {
    @Override
    public JsonNode encode(Collection<SpanData> spans) {
        var payload = JsonNodeFactory.instance.arrayNode();
        spans.forEach(span -> payload.add(encode(span)));
        return payload;
    }

    private ObjectNode encode(SpanData span) {
        ObjectNode node = JsonNodeFactory.instance.objectNode();
        node.put("traceId", span.getTraceId()).put("id", span.getSpanId());
        SpanContext parent = span.getParentSpanContext();
        boolean isShared = parent.getSpanId().equals(span.getSpanId());
        if (isShared) {
            node.put("shared", true);
        } else if (parent.isValid()) {
            node.put("parentId", parent.getSpanId());
        }
        if (span.getKind() == SpanKind.SERVER) {
            node.put("kind", "SERVER");
        }
        long startMicros = TimeUnit.NANOSECONDS.toMicros(span.getStartEpochNanos());
        long endMicros = TimeUnit.NANOSECONDS.toMicros(span.getEndEpochNanos());
        // Zipkin treats a duration of zero as unknown.
        node.put("name", span.getName())
                .put("timestamp", startMicros)
                .put("duration", Math.max(1, endMicros - startMicros));
        node.putObject("localEndpoint").put("serviceName", serviceName);
        ObjectNode tags = node.putObject("tags");
        span.getAttributes().forEach((key, value) -> tags.put(key.getKey(), value.toString()));
        if (span.getStatus().getStatusCode() == StatusCode.ERROR) {
            tags.put("error", span.getStatus().getDescription());
        }
        return node;
    }
}
