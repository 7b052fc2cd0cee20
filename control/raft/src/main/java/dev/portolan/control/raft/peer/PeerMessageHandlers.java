package dev.portolan.control.raft.peer;

import dev.portolan.control.raft.wire.WireFormatException;
import dev.portolan.model.control.NodeName;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** The registry of request handlers and one-way listeners, by message kind. Thread-safe. */
final class PeerMessageHandlers {
    private final Map<Integer, RequestRoute> requestRoutes = new ConcurrentHashMap<>();
    private final Map<Integer, OneWayRoute> oneWayRoutes = new ConcurrentHashMap<>();

    private final Predicate<NodeName> isMember;
    private volatile Consumer<NodeName> partialMessageListener = sender -> {};

    /** A handler, which throws {@link WireFormatException} for an invalid request. */
    record RequestRoute(MessageKind kind, Function<byte[], CompletableFuture<byte[]>> handler) {}

    /** A listener, which throws {@link WireFormatException} for an invalid message. */
    record OneWayRoute(MessageKind kind, BiConsumer<NodeName, byte[]> listener) {}

    /**
     * @param isMember selects the nodes whose requests are served
     */
    PeerMessageHandlers(Predicate<NodeName> isMember) {
        this.isMember = isMember;
    }

    boolean servesRequestsOf(NodeName node) {
        return isMember.test(node);
    }

    void addRequestHandler(MessageKind kind, Function<byte[], CompletableFuture<byte[]>> handler) {
        if (requestRoutes.put(kind.code(), new RequestRoute(kind, handler)) != null) {
            throw new IllegalStateException("two handlers for messages of kind " + kind.code());
        }
    }

    void addOneWayListener(MessageKind kind, BiConsumer<NodeName, byte[]> listener) {
        if (oneWayRoutes.put(kind.code(), new OneWayRoute(kind, listener)) != null) {
            throw new IllegalStateException(
                    "two listeners for one-way messages of kind " + kind.code());
        }
    }

    void setPartialMessageListener(Consumer<NodeName> listener) {
        partialMessageListener = listener;
    }

    /** Reports that part of a large message has arrived. */
    void notifyPartialMessage(NodeName sender) {
        partialMessageListener.accept(sender);
    }

    /**
     * Returns the route for a one-way message.
     *
     * @throws WireFormatException if its kind is unknown or it is too large
     */
    OneWayRoute oneWayRoute(FrameHeader header) {
        OneWayRoute route = oneWayRoutes.get(header.kind());
        if (route == null) {
            throw new WireFormatException("unknown one-way message kind " + header.kind());
        }
        checkSize(header, route.kind().name() + " notice", route.kind().maxRequestBytes());
        return route;
    }

    /**
     * Returns the route for a request.
     *
     * @throws WireFormatException if its kind is unknown or it is too large
     */
    RequestRoute requestRoute(FrameHeader request) {
        RequestRoute route = requestRoutes.get(request.kind());
        if (route == null) {
            throw new WireFormatException("unknown request kind " + request.kind());
        }
        checkSize(request, route.kind().name() + " request", route.kind().maxRequestBytes());
        return route;
    }

    /** Throws {@link WireFormatException} if the payload exceeds {@code maxBytes}. */
    static void checkSize(FrameHeader header, String description, int maxBytes) {
        if (header.length() > maxBytes) {
            throw new WireFormatException(
                    description
                            + " of "
                            + header.length()
                            + " bytes exceeds the limit of "
                            + maxBytes);
        }
    }
}
