package dev.portolan.dns.server;

import dev.portolan.dns.plugin.Exchange;
import dev.portolan.dns.plugin.MustWait;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.Transport;
import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.ExtendedError;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.QueryDecoder;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ReplyEncoder;
import dev.portolan.dns.wire.ResponseCode;
import dev.portolan.dns.zone.Rules;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/**
 * The transport-independent query processing of one listener: routing, running the plugin chain and encoding. The router can be replaced at any time; a query in flight keeps the one it started with. Thread-safe.
 */
final class Responder {
    private static final Reply REFUSED =
            Reply.failure(ResponseCode.REFUSED, ExtendedError.NOT_AUTHORITATIVE, "", "");

    /**
 * The maximum number of concurrent blocking queries, over all TCP, TLS, HTTPS or gRPC connections of the listener.
 */
    static final int MAX_WAITING = 2048;

    /**
 * The maximum number of concurrent zone transfers. Each holds a list of all its records.
 */
    static final int MAX_TRANSFERS = 32;

    /** The reply to a query beyond one of these limits. */
    static final Reply OVERLOADED =
            Reply.failure(ResponseCode.REFUSED, "", "too many queries in flight");

    private final WaitingQueries waiting = new WaitingQueries(MAX_WAITING);
    private final Semaphore transfers = new Semaphore(MAX_TRANSFERS);
    private volatile ZoneRouter router;

    Responder(ZoneRouter router) {
        this.router = router;
    }

    /**
 * Acquires one of {@link #MAX_WAITING} permits. If it returns true, the caller must call {@link #endWait}.
 */
    boolean tryBeginWait(InetSocketAddress client) {
        return waiting.tryBegin(client.getAddress());
    }

    void endWait(InetSocketAddress client) {
        waiting.end(client.getAddress());
    }

    void routeWith(ZoneRouter next) {
        router = next;
    }

    ZoneRouter router() {
        return router;
    }

    /**
 * A query that is decoded and routed, but not yet answered.
 * @param refusal the reply to send if there is no route
 * @param options the EDNS options that the transport adds to the reply
 */
    record Prepared(
            Query query,
            Request.Arrival arrival,
            ZoneRouter router,
            Optional<ZoneRouter.Route> route,
            Reply refusal,
            List<EdnsOption> options) {
        Prepared with(EdnsOption added) {
            List<EdnsOption> more = new ArrayList<>(options);
            more.add(added);
            return new Prepared(query, arrival, router, route, refusal, more);
        }

        /**
 * Returns a copy with the guard's rejection and cookie applied.
 */
        Prepared judged(UdpGuard.Verdict verdict) {
            Prepared allowed = verdict.instead().map(this::refused).orElse(this);
            return verdict.cookie().map(allowed::with).orElse(allowed);
        }

        Prepared refused(Reply reply) {
            return new Prepared(query, arrival, router, Optional.empty(), reply, options);
        }

        boolean mayBlock() {
            return route.isPresent() && route.get().block().mayBlock(route.get().request());
        }

        /**
 * Returns true for a routed AXFR or IXFR, whose response can span several messages.
 */
        boolean isTransfer() {
            return route.isPresent()
                    && (query.type() == RecordType.AXFR || query.type() == RecordType.IXFR);
        }
    }

    /**
 * Routes a decoded query. Returns empty if decoding failed; call {@link #unreadable} in that case.
 */
    Optional<Prepared> prepare(
            QueryDecoder.Result decoded,
            InetSocketAddress client,
            InetSocketAddress local,
            Transport transport) {
        return prepare(decoded, client, local, transport, Request.Headers.NONE);
    }

    /**
 * Routes a query that arrived with HTTP headers.
 */
    Optional<Prepared> prepare(
            QueryDecoder.Result decoded,
            InetSocketAddress client,
            InetSocketAddress local,
            Transport transport,
            Request.Headers headers) {
        if (!(decoded instanceof QueryDecoder.Result.Asked asked)) {
            return Optional.empty();
        }
        Query query = asked.query();
        ZoneRouter current = router;
        var arrival = new Request.Arrival(client, local, transport, current.server(), headers);
        Optional<Reply> refusal = current.refusal(query);
        return Optional.of(
                new Prepared(
                        query,
                        arrival,
                        current,
                        refusal.isPresent() ? Optional.empty() : current.route(query, arrival),
                        refusal.orElse(REFUSED),
                        List.of()));
    }

    /**
 * Encodes the error response to an invalid packet. Returns its length, or 0 if the packet gets no response.
 */
    int unreadable(QueryDecoder.Result decoded, ReplyEncoder encoder) {
        return decoded instanceof QueryDecoder.Result.Unreadable unreadable
                ? encoder.encodeHeader(unreadable)
                : 0;
    }

    /**
 * Serves the query and encodes the reply into the encoder's buffer.
 * @param received the {@link System#nanoTime} at which the query arrived
 * @return the length of the response; 0 for none
 * @throws MustWait if the query would block an I/O thread
 */
    int answer(
            Prepared prepared,
            int requestBytes,
            long received,
            Transport transport,
            ReplyEncoder encoder) {
        return encode(prepared, serve(prepared), requestBytes, received, transport, encoder);
    }

    /**
 * Runs the plugin chain and adds the transport's EDNS options to the reply.
 * @throws MustWait if the query would block an I/O thread
 */
    Reply serve(Prepared prepared) {
        Reply reply =
                prepared.route().isEmpty() ? prepared.refusal() : serve(prepared.route().get());
        for (EdnsOption option : prepared.options()) {
            reply = reply.with(option);
        }
        return reply;
    }

    private static Reply serve(ZoneRouter.Route route) {
        return route.block().serve(route.request());
    }

    /**
 * Encodes a reply and notifies the observing plugins. Returns its length, or 0 if the query is dropped.
 */
    int encode(
            Prepared prepared,
            Reply reply,
            int requestBytes,
            long received,
            Transport transport,
            ReplyEncoder encoder) {
        if (reply.delivery() == Reply.Delivery.NOBODY) {
            return 0;
        }
        if (prepared.route().isEmpty()) {
            return refuse(prepared, reply, requestBytes, received, encoder);
        }
        ZoneRouter.Route route = prepared.route().get();
        Query query = route.request().query();
        int limit = transport == Transport.UDP ? query.udpLimit() : ReplyEncoder.MAX_MESSAGE;
        int length =
                route.block().rules() == Rules.RFC && !reply.answers().isEmpty()
                        ? encoder.encodeEssentials(query, reply, limit)
                        : encoder.encode(query, reply, limit);
        if (route.block().hasObservers()) {
            long nanos = System.nanoTime() - received;
            route.block()
                    .observe(new Exchange(route.request(), reply, requestBytes, length, nanos));
        }
        return length;
    }

    /**
 * A callback that sends the message in the encoder's buffer.
 */
    @FunctionalInterface
    interface Output {
        void write(int length) throws IOException;
    }

    /**
 * Sends a zone transfer over TCP, split into as many messages as needed (RFC 5936 §2.2).
 */
    void transfer(
            Prepared prepared, int requestBytes, long received, ReplyEncoder encoder, Output output)
            throws IOException {
        ZoneRouter.Route route = prepared.route().orElseThrow();
        Reply reply = serve(route);
        // A refusal takes no permit, so unauthorized clients cannot exhaust them.
        boolean isZone = reply.answers().size() > 1;
        boolean hasPlace = isZone && transfers.tryAcquire();
        if (isZone && !hasPlace) {
            reply = OVERLOADED;
        }
        try {
            sendInParts(route, reply, requestBytes, received, encoder, output);
        } finally {
            if (hasPlace) {
                transfers.release();
            }
        }
    }

    private static void sendInParts(
            ZoneRouter.Route route,
            Reply reply,
            int requestBytes,
            long received,
            ReplyEncoder encoder,
            Output output)
            throws IOException {
        Query query = route.request().query();
        if (reply.delivery() == Reply.Delivery.NOBODY) {
            return;
        }
        int answers = reply.answers().size();
        int sent = 0;
        int bytes = 0;
        Reply part = reply;
        do {
            int length =
                    answers == 0
                            ? encoder.encode(query, part, ReplyEncoder.MAX_MESSAGE)
                            : encoder.encodePart(query, part, sent);
            if (encoder.answerCount() == 0 && answers > 0) {
                throw new IOException("a record does not fit into a DNS message");
            }
            output.write(length);
            bytes += length;
            sent += encoder.answerCount();
            if (sent < answers && part.seal().isPresent()) {
                part = part.with(part.seal().get().following(encoder.buffer(), length));
            }
        } while (sent < answers);
        if (route.block().hasObservers()) {
            long nanos = System.nanoTime() - received;
            route.block().observe(new Exchange(route.request(), reply, requestBytes, bytes, nanos));
        }
    }

    private static int refuse(
            Prepared prepared, Reply reply, int requestBytes, long received, ReplyEncoder encoder) {
        int length = encoder.encode(prepared.query(), reply, prepared.query().udpLimit());
        prepared.router()
                .observeDropped(
                        prepared.query(),
                        prepared.arrival(),
                        reply,
                        requestBytes,
                        length,
                        System.nanoTime() - received);
        return length;
    }
}
