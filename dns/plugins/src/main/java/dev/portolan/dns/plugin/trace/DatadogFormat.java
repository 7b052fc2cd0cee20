package dev.portolan.dns.plugin.trace;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.sdk.trace.data.SpanData;

import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Encodes spans for the Datadog agent, grouped by trace. Datadog IDs have 64 bits, so the upper
 * half of a trace ID travels in a tag.
 *
 * @param analyticsRate the fraction of traces to analyze, from 0 to 1
 * @see <a href="https://docs.datadoghq.com/tracing/guide/send_traces_to_agent_by_api/">Datadog</a>
 */
record DatadogFormat(String serviceName, double analyticsRate) implements SpanFormat {
    private static final int HEX_DIGITS_PER_ID = 16;

    @Override
    public byte[] encode(Collection<SpanData> spans) {
        ArrayNode payload = JsonNodeFactory.instance.arrayNode();
        Map<String, ArrayNode> traces = new LinkedHashMap<>();
        for (SpanData span : spans) {
            traces.computeIfAbsent(span.getTraceId(), id -> payload.addArray()).add(encode(span));
        }
        return payload.toString().getBytes(StandardCharsets.UTF_8);
    }

    private ObjectNode encode(SpanData span) {
        ObjectNode node = JsonNodeFactory.instance.objectNode();
        SpanContext parent = span.getParentSpanContext();
        boolean isLocalRoot = !parent.isValid() || parent.isRemote();
        String traceId = span.getTraceId();
        node.put("trace_id", parseHexId(traceId.substring(HEX_DIGITS_PER_ID)))
                .put("span_id", parseHexId(span.getSpanId()))
                .put(
                        "parent_id",
                        parent.isValid() ? parseHexId(parent.getSpanId()) : BigInteger.ZERO)
                .put("name", span.getName())
                .put("resource", span.getName())
                .put("service", serviceName)
                .put("type", "dns")
                .put("start", span.getStartEpochNanos())
                .put("duration", Math.max(1, span.getEndEpochNanos() - span.getStartEpochNanos()))
                .put("error", span.getStatus().getStatusCode() == StatusCode.ERROR ? 1 : 0);
        ObjectNode meta = node.putObject("meta");
        span.getAttributes().forEach((key, value) -> meta.put(key.getKey(), value.toString()));
        if (span.getStatus().getStatusCode() == StatusCode.ERROR) {
            meta.put("error.message", span.getStatus().getDescription());
        }
        if (isLocalRoot) {
            meta.put("_dd.p.tid", traceId.substring(0, HEX_DIGITS_PER_ID));
            ObjectNode metrics = node.putObject("metrics").put("_sampling_priority_v1", 1);
            if (analyticsRate > 0) {
                metrics.put("_dd1.sr.eausr", analyticsRate);
            }
        }
        return node;
    }

    private static BigInteger parseHexId(String id) {
        return new BigInteger(id, 16);
    }
}
