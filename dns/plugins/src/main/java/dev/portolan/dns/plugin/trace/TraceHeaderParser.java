package dev.portolan.dns.plugin.trace;

import dev.portolan.dns.plugin.Request;

import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Extracts the client's span context from HTTP headers: W3C Trace Context if present, and otherwise
 * Zipkin's B3.
 *
 * @see <a href="https://www.w3.org/TR/trace-context/">Trace Context</a>
 * @see <a href="https://github.com/openzipkin/b3-propagation">B3</a>
 */
final class TraceHeaderParser {
    private static final Pattern TRACE_PARENT =
            Pattern.compile("[0-9a-f]{2}-([0-9a-f]{32})-([0-9a-f]{16})-[0-9a-f]([0-9a-f])(-.*)?");
    private static final Pattern TRACE_ID = Pattern.compile("[0-9a-f]{16}([0-9a-f]{16})?");
    private static final Pattern SPAN_ID = Pattern.compile("[0-9a-f]{16}");

    private TraceHeaderParser() {}

    /** Returns the span context, or empty if the headers are missing or malformed. */
    static Optional<SpanContext> parse(Request.HttpHeaders headers) {
        Optional<SpanContext> span =
                headers.first("traceparent").flatMap(TraceHeaderParser::parseTraceParent);
        return (span.isPresent() ? span : parseB3(headers)).filter(SpanContext::isValid);
    }

    private static Optional<SpanContext> parseTraceParent(String header) {
        Matcher matcher = TRACE_PARENT.matcher(header);
        return matcher.matches()
                ? Optional.of(
                        remoteContext(
                                matcher.group(1),
                                matcher.group(2),
                                (Character.digit(matcher.group(3).charAt(0), 16) & 1) != 0))
                : Optional.empty();
    }

    private static Optional<SpanContext> parseB3(Request.HttpHeaders headers) {
        Optional<String> traceId =
                headers.first("x-b3-traceid").filter(id -> TRACE_ID.matcher(id).matches());
        Optional<String> spanId =
                headers.first("x-b3-spanid").filter(id -> SPAN_ID.matcher(id).matches());
        boolean sampled = !headers.first("x-b3-sampled").orElse("1").equals("0");
        return traceId.isEmpty() || spanId.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        remoteContext(
                                "0".repeat(32 - traceId.get().length()) + traceId.get(),
                                spanId.get(),
                                sampled));
    }

    private static SpanContext remoteContext(String traceId, String spanId, boolean sampled) {
        return SpanContext.createFromRemoteParent(
                traceId,
                spanId,
                sampled ? TraceFlags.getSampled() : TraceFlags.getDefault(),
                TraceState.getDefault());
    }
}
