package dev.portolan.dns.server;

import dev.portolan.dns.plugin.MustWait;
import dev.portolan.dns.plugin.Transport;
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

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The query processing shared by DNS over HTTPS and gRPC. Answers on the calling event loop, and moves queries that may block to virtual threads.
 */
final class HttpAnswers {
    /** The largest query, as over UDP. Every open stream may buffer one. */
    static final int MAX_QUERY_BYTES = 4096;

    /** The most bytes of replies that a connection may leave unread. */
    private static final int MAX_UNSENT_BYTES = 1 << 20;

    private final Map<HttpConnection, Integer> unsentBytes = new ConcurrentHashMap<>();
    private final Responder responder;
    private final Encoders encoders;

    HttpAnswers(Responder responder, Encoders encoders) {
        this.responder = responder;
        this.encoders = encoders;
    }

    /**
 * The outcome of a query.
 */
    sealed interface Answer {
        /**
 * An encoded response and the reply that it encodes.
 */
        record Message(Buffer bytes, Reply reply) implements Answer {}

        /**
 * A plugin dropped the query.
 */
        record Silence() implements Answer {}

        /**
 * The request did not contain a valid DNS query.
 */
        record Unreadable() implements Answer {}
    }

    /**
 * Answers a query. The future never fails, and completes on the calling event loop.
 */
    Future<Answer> answer(byte[] query, HttpConnection connection, MultiMap headers) {
        long received = System.nanoTime();
        Optional<Responder.Prepared> readable =
                responder.prepare(
                        QueryDecoder.decode(query, query.length),
                        address(connection.remoteAddress()),
                        address(connection.localAddress()),
                        Transport.TCP,
                        name -> Optional.ofNullable(headers.get(name)));
        if (readable.isEmpty()) {
            return Future.succeededFuture(new Answer.Unreadable());
        }
        Responder.Prepared prepared = readable.get();
        if (!prepared.mayBlock()) {
            try {
                return Future.succeededFuture(answer(prepared, query.length, received));
            } catch (MustWait e) {
                return answerLater(prepared, query.length, received);
            }
        }
        return answerLater(prepared, query.length, received);
    }

    /**
     * Writes a reply, unless the connection has too many unread ones. Runs on its event loop.
     *
     * @param write ends the response; completes when the bytes have left or never will
     * @return false if nothing was written
     */
    boolean trySend(
            HttpConnection connection, Answer.Message message, Supplier<Future<Void>> write) {
        if (unsentBytes.getOrDefault(connection, 0) > MAX_UNSENT_BYTES) {
            return false;
        }
        int bytes = message.bytes().length();
        Future<Void> sent = write.get();
        unsentBytes.merge(connection, bytes, Integer::sum);
        sent.onComplete(_ ->
                unsentBytes.computeIfPresent(
                        connection, (_, all) -> all == bytes ? null : all - bytes));
        return true;
    }

    private Future<Answer> answerLater(
            Responder.Prepared prepared, int requestBytes, long received) {
        Context context = Objects.requireNonNull(Vertx.currentContext(), "not on an event loop");
        // The limit on streams is not enough: a client can reset a stream while its query waits.
        if (!responder.tryBeginWait(prepared.arrival().client())) {
            return Future.succeededFuture(
                    answer(prepared.refused(Responder.OVERLOADED), requestBytes, received));
        }
        Promise<Answer> later = Promise.promise();
        Thread.startVirtualThread(() -> {
            try {
                Answer answer = answer(prepared, requestBytes, received);
                context.runOnContext(loop -> later.complete(answer));
            } finally {
                responder.endWait(prepared.arrival().client());
            }
        });
        return later.future();
    }

    private Answer answer(Responder.Prepared prepared, int requestBytes, long received) {
        Reply reply = responder.serve(prepared);
        ReplyEncoder encoder = encoders.take();
        try {
            int length =
                    responder.encode(
                            prepared, reply, requestBytes, received, Transport.TCP, encoder);
            return length == 0
                    ? new Answer.Silence()
                    : new Answer.Message(
                            Buffer.buffer(length).appendBytes(encoder.buffer(), 0, length), reply);
        } finally {
            encoders.giveBack(encoder);
        }
    }

    private static InetSocketAddress address(SocketAddress address) {
        return new InetSocketAddress(InetAddress.ofLiteral(address.hostAddress()), address.port());
    }
}
