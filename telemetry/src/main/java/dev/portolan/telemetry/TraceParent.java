package dev.portolan.telemetry;

import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.Map;

/**
 * Converts between a context and the value of the {@code traceparent} header.
 *
 * @see <a href="https://www.w3.org/TR/trace-context/">W3C Trace Context</a>
 */
final class TraceParent {
    static final String HEADER = "traceparent";

    private static final TextMapGetter<String> GETTER =
            (value, key) -> key.equals(HEADER) ? value : null;

    private TraceParent() {}

    /** Returns the sender's context, or the root context if the value is missing or malformed. */
    static Context parse(@Nullable String value) {
        return W3CTraceContextPropagator.getInstance().extract(Context.root(), value, GETTER);
    }

    /** Returns the value for a context, or an empty string if it has no span. */
    static String of(Context context) {
        Map<String, String> headers = new HashMap<>();
        W3CTraceContextPropagator.getInstance()
                .inject(context, headers, (_, key, value) -> headers.put(key, value));
        return headers.getOrDefault(HEADER, "");
    }
}
