package dev.portolan.dns.plugin.trace;

import dev.portolan.dns.plugin.Request;

import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.TraceFlags;
import io.opentelemetry.api.trace.TraceState;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Extracts the client's span context from HTTP headers: W3C Trace Context if present, and otherwise Zipkin's B3.
 * @see <a href="https://www.w3.org/TR/trace-context/">Trace Context</a>
 * @see <a href="https://github.com/openzipkin/b3-propagation">B3</a>
 */
final class ClientSpan {
    private static final Pattern TRACE_PARENT =
            Pattern.compile("[0-9a-f]{2}-([0-9a-f]{32})-([0-9a-f]{16})-[0-9a-f]([0-9a-f])(-.*)?");
    private static final Pattern TRACE_ID = Pattern.compile("[0-9a-f]{16}([0-9a-f]{16})?");
    private static final Pattern SPAN_ID = Pattern.compile("[0-9a-f]{16}");

    private ClientSpan() {}

    /**
 * Returns the span context, or empty if the headers are missing or malformed.
 */
    static Optional<SpanContext> of(Request.Headers headers) {
        Optional<SpanContext> span = headers.first("traceparent").flatMap(ClientSpan::traceParent);
        return (span.isPresent() ? span : b3(headers)).filter(SpanContext::isValid);
    }

    private static Optional<SpanContext> traceParent(String header) {
        Matcher parts = TRACE_PARENT.matcher(header);
        return parts.matches()
                ? Optional.of(
                        span(
                                parts.group(1),
                                parts.group(2),
                                (Character.digit(parts.group(3).charAt(0), 16) & 1) != 0))
                : Optional.empty();
    }

    private static Optional<SpanContext> b3(Request.Headers headers) {
        Optional<String> trace =
                headers.first("x-b3-traceid").filter(id -> TRACE_ID.matcher(id).matches());
        Optional<String> span =
                headers.first("x-b3-spanid").filter(id -> SPAN_ID.matcher(id).matches());
        boolean wanted = !headers.first("x-b3-sampled").orElse("1").equals("0");
        return trace.isEmpty() || span.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        span(
                                "0".repeat(32 - trace.get().length()) + trace.get(),
                                span.get(),
                                wanted));
    }

    private static SpanContext span(String trace, String span, boolean wanted) {
        return SpanContext.createFromRemoteParent(
                trace,
                span,
                wanted ? TraceFlags.getSampled() : TraceFlags.getDefault(),
                TraceState.getDefault());
    }
}
