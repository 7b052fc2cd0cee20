package dev.portolan.control.raft.peer;

import dev.portolan.control.raft.wire.WireFormatException;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/** The in-flight requests of one connection, by request ID. Thread-safe. */
final class PendingCalls {
    private final Map<Long, Call<?>> calls = new ConcurrentHashMap<>();
    private final AtomicLong ids = new AtomicLong();

    /**
     * A request that awaits its reply.
     *
     * @param decoder decodes the reply's payload
     */
    record Call<T>(
            long id, MessageKind kind, Function<byte[], T> decoder, CompletableFuture<T> reply) {
        /**
         * Decodes the reply and completes the call.
         *
         * @throws WireFormatException if the reply is invalid, which also fails the call
         */
        void complete(byte[] payload) {
            try {
                reply.complete(decoder.apply(payload));
            } catch (WireFormatException e) {
                reply.completeExceptionally(e);
                throw e;
            }
        }

        void fail(Throwable error) {
            reply.completeExceptionally(error);
        }
    }

    /** Registers a new call. It is removed when its future completes, normally or not. */
    <T> Call<T> register(MessageKind kind, Function<byte[], T> decoder) {
        Call<T> call = new Call<>(ids.incrementAndGet(), kind, decoder, new CompletableFuture<>());
        calls.put(call.id(), call);
        var _ = call.reply().whenComplete((reply, error) -> calls.remove(call.id()));
        return call;
    }

    /** Returns the call, or null if it has already completed or timed out. */
    @Nullable Call<?> find(long id) {
        return calls.get(id);
    }

    void failAll(Throwable error) {
        calls.values().forEach(call -> call.fail(error));
    }
}
