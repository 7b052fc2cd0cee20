package dev.portolan.dns.server;

import dev.portolan.dns.plugin.ClientMemory;
import dev.portolan.dns.plugin.DnsTransport;
import dev.portolan.dns.plugin.WouldBlockSignal;
import dev.portolan.dns.wire.QueryDecoder;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ReplyEncoder;

import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.MultiMap;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.SocketAddress;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The query processing shared by DNS over HTTPS and gRPC. Answers on the calling event loop, and
 * moves queries that may block to virtual threads.
 */
final class HttpQueryResponder {
    private static final Logger log = LoggerFactory.getLogger(HttpQueryResponder.class);

    /**
     * The maximum query size, the same as over UDP. It bounds memory, because every open HTTP
     * stream may buffer a query.
     */
    static final int MAX_QUERY_BYTES = 4096;

    private final QueryResponder responder;
    private final EncoderPool encoders;

    HttpQueryResponder(QueryResponder responder, EncoderPool encoders) {
        this.responder = responder;
        this.encoders = encoders;
    }

    /** The outcome of a query. */
    sealed interface Result {
        /** An encoded response and the reply that it encodes. */
        record Message(Buffer bytes, Reply reply) implements Result {}

        /** A plugin dropped the query, or its reply could not be encoded. */
        record NoResponse() implements Result {}

        /** The request did not contain a valid DNS query. */
        record InvalidQuery() implements Result {}
    }

    /** Answers a query. The future never fails, and completes on the calling event loop. */
    Future<Result> answer(byte[] query, HttpConnection connection, MultiMap headers) {
        long receivedNanos = System.nanoTime();
        Optional<QueryResponder.RoutedQuery> maybeRouted =
                responder.prepare(
                        QueryDecoder.decode(query, query.length),
                        address(connection.remoteAddress()),
                        address(connection.localAddress()),
                        DnsTransport.TCP,
                        name -> Optional.ofNullable(headers.get(name)));
        if (maybeRouted.isEmpty()) {
            return Future.succeededFuture(new Result.InvalidQuery());
        }
        QueryResponder.RoutedQuery routed = maybeRouted.get();
        // A query that may not wait is still answered if its name is local.
        boolean mayBlock = routed.mayBlock();
        Optional<Future<Result>> waiting =
                mayBlock ? tryAnswerAsync(routed, query.length, receivedNanos) : Optional.empty();
        try {
            return waiting.orElseGet(
                    () -> Future.succeededFuture(answer(routed, query.length, receivedNanos)));
        } catch (WouldBlockSignal e) {
            waiting =
                    mayBlock
                            ? Optional.empty()
                            : tryAnswerAsync(routed, query.length, receivedNanos);
            return waiting.orElseGet(() ->
                    Future.succeededFuture(
                            answer(
                                    routed.refused(QueryResponder.OVERLOADED),
                                    query.length,
                                    receivedNanos)));
        }
    }

    /**
     * Writes a reply, unless the client has too many unread ones. Must run on the connection's
     * event loop.
     *
     * @param write sends the response; its future completes when the write succeeds or fails
     * @return false if nothing was written
     */
    boolean trySend(
            HttpConnection connection, Result.Message message, Supplier<Future<Void>> write) {
        // The reply exists once as a buffer, and once in the connection's queue.
        Optional<ClientMemory.Reservation> memory =
                responder
                        .connectionMemory()
                        .tryReserve(
                                address(connection.remoteAddress()).getAddress(),
                                2L * message.bytes().length());
        // The write of a cancelled gRPC call throws.
        memory.ifPresent(held ->
                Future.succeededFuture().compose(_ -> write.get()).onComplete(_ -> held.close()));
        return memory.isPresent();
    }

    private Optional<Future<Result>> tryAnswerAsync(
            QueryResponder.RoutedQuery routed, int requestBytes, long receivedNanos) {
        Context context = Objects.requireNonNull(Vertx.currentContext(), "not on an event loop");
        // The HTTP/2 stream limit does not bound blocking queries: a client can reset a stream and
        // open another while the query still waits.
        return responder
                .tryBeginWait(routed)
                .map(memory -> {
                    Promise<Result> promise = Promise.promise();
                    Thread.startVirtualThread(() -> {
                        try (memory) {
                            Result result = answer(routed, requestBytes, receivedNanos);
                            context.runOnContext(loop -> promise.complete(result));
                        }
                    });
                    return promise.future();
                });
    }

    private Result answer(QueryResponder.RoutedQuery routed, int requestBytes, long receivedNanos) {
        Reply reply = responder.serve(routed);
        ReplyEncoder encoder = encoders.acquire();
        try {
            int length =
                    responder.encode(
                            routed, reply, requestBytes, receivedNanos, DnsTransport.TCP, encoder);
            return length == 0
                    ? new Result.NoResponse()
                    : new Result.Message(
                            Buffer.buffer(length).appendBytes(encoder.buffer(), 0, length), reply);
        } catch (RuntimeException e) {
            log.error("event=dns-http-encode-failed", e);
            return new Result.NoResponse();
        } finally {
            encoders.release(encoder);
        }
    }

    static InetSocketAddress address(SocketAddress address) {
        return new InetSocketAddress(InetAddress.ofLiteral(address.hostAddress()), address.port());
    }
}
