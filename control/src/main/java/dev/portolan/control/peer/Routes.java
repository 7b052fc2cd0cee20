package dev.portolan.control.peer;

import dev.portolan.model.control.NodeName;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/**
 * The registry of request handlers and one-way listeners, by message kind. Thread-safe.
 */
final class Routes {
    private final Map<Integer, Route> byCode = new ConcurrentHashMap<>();
    private final Map<Integer, Ear> ears = new ConcurrentHashMap<>();

    private volatile Consumer<NodeName> patience = sender -> {};

    /**
 * A handler, which throws {@link MalformedException} for an invalid request.
 */
    record Route(
            MessageKind kind, BiFunction<NodeName, byte[], CompletableFuture<byte[]>> handler) {}

    /**
 * A listener, which throws {@link MalformedException} for an invalid message.
 */
    record Ear(MessageKind kind, BiConsumer<NodeName, byte[]> listener) {}

    void add(MessageKind kind, BiFunction<NodeName, byte[], CompletableFuture<byte[]>> handler) {
        if (byCode.put(kind.code(), new Route(kind, handler)) != null) {
            throw new IllegalStateException("two handlers for messages of kind " + kind.code());
        }
    }

    void listen(MessageKind kind, BiConsumer<NodeName, byte[]> listener) {
        if (ears.put(kind.code(), new Ear(kind, listener)) != null) {
            throw new IllegalStateException("two listeners for one-way messages of kind " + kind.code());
        }
    }

    void whileArriving(Consumer<NodeName> listener) {
        patience = listener;
    }

    /**
 * Reports that part of a large message has arrived.
 */
    void arriving(NodeName sender) {
        patience.accept(sender);
    }

    /**
 * Returns the route for a one-way message.
 * @throws MalformedException if its kind is unknown or it is too large
 */
    Ear earFor(FrameHeader notice) {
        Ear ear = ears.get(notice.kind());
        if (ear == null) {
            throw new MalformedException("unknown one-way message kind " + notice.kind());
        }
        bound(notice, ear.kind().name() + " notice", ear.kind().largestRequest());
        return ear;
    }

    /**
 * Returns the route for a request.
 * @throws MalformedException if its kind is unknown or it is too large
 */
    Route of(FrameHeader request) {
        Route route = byCode.get(request.kind());
        if (route == null) {
            throw new MalformedException("unknown request kind " + request.kind());
        }
        bound(request, route.kind().name() + " request", route.kind().largestRequest());
        return route;
    }

    /**
 * Throws {@link MalformedException} if the payload exceeds {@code maxBytes}.
 */
    static void bound(FrameHeader header, String what, int largest) {
        if (header.length() > largest) {
            throw new MalformedException(
                    what + " of " + header.length() + " bytes exceeds the limit of " + largest);
        }
    }
}
