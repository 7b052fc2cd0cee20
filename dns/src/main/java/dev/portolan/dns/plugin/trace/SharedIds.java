package dev.portolan.dns.plugin.trace;

import io.opentelemetry.sdk.trace.IdGenerator;

import java.util.function.Supplier;

/**
 * A random ID generator that can be made to reuse a client's span ID. Zipkin merges client and server spans with the same ID ({@code client_server}). Thread-safe.
 */
final class SharedIds implements IdGenerator {
    private final IdGenerator random = IdGenerator.random();
    private final ThreadLocal<String> next = new ThreadLocal<>();

    /**
 * Runs an action during which spans started on this thread get the given ID.
 */
    <T> T with(String id, Supplier<T> making) {
        next.set(id);
        try {
            return making.get();
        } finally {
            next.remove();
        }
    }

    @Override
    public String generateSpanId() {
        String given = next.get();
        return given == null ? random.generateSpanId() : given;
    }

    @Override
    public String generateTraceId() {
        return random.generateTraceId();
    }
}
