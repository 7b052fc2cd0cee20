package dev.portolan.dns.plugin.trace;

import dev.portolan.dns.plugin.Request;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanContext;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapPropagator;
import io.opentelemetry.extension.trace.propagation.B3Propagator;

import org.jspecify.annotations.Nullable;

import java.util.Locale;
import java.util.Optional;

/**
 * Extracts the client's span context from HTTP headers: W3C Trace Context if present, and otherwise
 * Zipkin's B3.
 *
 * @see <a href="https://www.w3.org/TR/trace-context/">Trace Context</a>
 * @see <a href="https://github.com/openzipkin/b3-propagation">B3</a>
 */
final class TraceHeaderParser {
    /** The last propagator that finds valid headers wins. */
    private static final TextMapPropagator PROPAGATORS =
            TextMapPropagator.composite(
                    B3Propagator.injectingMultiHeaders(), W3CTraceContextPropagator.getInstance());

    private TraceHeaderParser() {}

    /** Returns the span context, or empty if the headers are missing or malformed. */
    static Optional<SpanContext> parse(Request.HttpHeaders headers) {
        Context context = PROPAGATORS.extract(Context.root(), headers, TraceHeaderParser::header);
        return Optional.of(Span.fromContext(context).getSpanContext()).filter(SpanContext::isValid);
    }

    private static @Nullable String header(Request.@Nullable HttpHeaders headers, String key) {
        String name = key.toLowerCase(Locale.ROOT);
        // A B3 client that omits this header leaves the decision to the server, which has
        // already chosen to trace the query.
        String fallback = name.equals("x-b3-sampled") ? "1" : null;
        return headers == null ? null : headers.first(name).orElse(fallback);
    }
}
