package dev.portolan.dns.plugin.trace;

import io.opentelemetry.sdk.trace.IdGenerator;

import java.util.function.Supplier;

/**
 * A random ID generator that can be made to reuse a client's span ID. Zipkin merges client and
 * server spans with the same ID ({@code client_server}). Thread-safe.
 */
final class SharedSpanIdGenerator implements IdGenerator {
    private final IdGenerator random = IdGenerator.random();
    private final ThreadLocal<String> spanIdOverride = new ThreadLocal<>();

    /** Runs an action during which spans started on this thread get the given ID. */
    <T> T withSpanId(String id, Supplier<T> action) {
        spanIdOverride.set(id);
        try {
            return action.get();
        } finally {
            spanIdOverride.remove();
        }
    }

    @Override
    public String generateSpanId() {
        String override = spanIdOverride.get();
        return override == null ? random.generateSpanId() : override;
    }

    @Override
    public String generateTraceId() {
        return random.generateTraceId();
    }
}
