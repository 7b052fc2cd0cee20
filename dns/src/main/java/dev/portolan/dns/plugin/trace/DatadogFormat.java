package dev.portolan.dns.plugin.trace;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.sdk.trace.data.SpanData;

import java.math.BigInteger;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Encodes spans for the Datadog agent, grouped by trace. Datadog IDs have 64 bits, so the upper half of a trace ID travels in a tag.
 * @param analyzed the fraction of traces to analyze, from 0 to 1
 * @see <a href="https://docs.datadoghq.com/tracing/guide/send_traces_to_agent_by_api/">Datadog</a>
 */
record DatadogFormat(String service, double analyzed) implements SpanFormat {
    private static final int HALF_OF_TRACE_ID = 16;

    @Override
    public JsonNode of(Collection<SpanData> spans) {
        ArrayNode all = JsonNodeFactory.instance.arrayNode();
        Map<String, ArrayNode> traces = new LinkedHashMap<>();
        for (SpanData span : spans) {
            traces.computeIfAbsent(span.getTraceId(), id -> all.addArray()).add(of(span));
        }
        return all;
    }

    private ObjectNode of(SpanData span) {
        ObjectNode node = JsonNodeFactory.instance.objectNode();
        SpanContext parent = span.getParentSpanContext();
        boolean isFirst = !parent.isValid() || parent.isRemote();
        String traceId = span.getTraceId();
        node.put("trace_id", number(traceId.substring(HALF_OF_TRACE_ID)))
                .put("span_id", number(span.getSpanId()))
                .put("parent_id", parent.isValid() ? number(parent.getSpanId()) : BigInteger.ZERO)
                .put("name", span.getName())
                .put("resource", span.getName())
                .put("service", service)
                .put("type", "dns")
                .put("start", span.getStartEpochNanos())
                .put("duration", Math.max(1, span.getEndEpochNanos() - span.getStartEpochNanos()))
                .put("error", span.getStatus().getStatusCode() == StatusCode.ERROR ? 1 : 0);
        ObjectNode meta = node.putObject("meta");
        span.getAttributes().forEach((key, value) -> meta.put(key.getKey(), value.toString()));
        if (span.getStatus().getStatusCode() == StatusCode.ERROR) {
            meta.put("error.message", span.getStatus().getDescription());
        }
        if (isFirst) {
            meta.put("_dd.p.tid", traceId.substring(0, HALF_OF_TRACE_ID));
            ObjectNode metrics = node.putObject("metrics").put("_sampling_priority_v1", 1);
            if (analyzed > 0) {
                metrics.put("_dd1.sr.eausr", analyzed);
            }
        }
        return node;
    }

    private static BigInteger number(String id) {
        return new BigInteger(id, 16);
    }
}
