package dev.portolan.dns.server;

import dev.portolan.dns.plugin.ClientMemory;
import dev.portolan.dns.plugin.DnsExchange;
import dev.portolan.dns.plugin.DnsTransport;
import dev.portolan.dns.plugin.PluginServices;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.WouldBlockSignal;
import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.ExtendedError;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.QueryDecoder;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ReplyEncoder;
import dev.portolan.dns.wire.ResponseCode;
import dev.portolan.dns.zone.AnswerRules;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/**
 * The transport-independent query processing of one listener: routing, running the plugin chain and
 * encoding. The router can be replaced at any time; a query in flight keeps the one it started
 * with. Thread-safe.
 */
final class QueryResponder {
    private static final Reply REFUSED =
            Reply.failure(ResponseCode.REFUSED, ExtendedError.NOT_AUTHORITATIVE, "", "");

    /** The maximum number of concurrent zone transfers. Each holds a list of all its records. */
    static final int MAX_TRANSFERS = 32;

    /** The reply to a query that may not wait, and to a transfer beyond the limit. */
    static final Reply OVERLOADED =
            Reply.failure(ResponseCode.REFUSED, "", "too many queries in flight");

    private final PluginServices services;
    private final Semaphore transfers = new Semaphore(MAX_TRANSFERS);
    private volatile ZoneRouter router;

    QueryResponder(ZoneRouter router, PluginServices services) {
        this.services = services;
        this.router = router;
    }

    /** Reserves the memory for a query to wait on a virtual thread. */
    Optional<ClientMemory.Reservation> tryBeginWait(RoutedQuery routed) {
        return services.queryMemory()
                .tryReserve(routed.connectionInfo().client().getAddress(), routed.query());
    }

    ClientMemory connectionMemory() {
        return services.connectionMemory();
    }

    void setRouter(ZoneRouter newRouter) {
        router = newRouter;
    }

    ZoneRouter router() {
        return router;
    }

    /**
     * A query that is decoded and routed, but not yet answered.
     *
     * @param refusal the reply to send if there is no route
     * @param options the EDNS options that the transport adds to the reply
     */
    record RoutedQuery(
            Query query,
            Request.ConnectionInfo connectionInfo,
            ZoneRouter router,
            Optional<ZoneRouter.Route> route,
            Reply refusal,
            List<EdnsOption> options) {
        RoutedQuery withoutLookups() {
            return new RoutedQuery(
                    query,
                    connectionInfo,
                    router,
                    route.map(found ->
                            new ZoneRouter.Route(
                                    found.chain(),
                                    found.request()
                                            .withResolver(Request.InternalResolver.REFUSE_ALL))),
                    refusal,
                    options);
        }

        RoutedQuery with(EdnsOption added) {
            List<EdnsOption> extended = new ArrayList<>(options);
            extended.add(added);
            return new RoutedQuery(query, connectionInfo, router, route, refusal, extended);
        }

        /**
         * Returns a copy that reflects the DNS cookie and rate limit checks: any rejection replaces
         * the route, and any server cookie is added to the reply.
         */
        RoutedQuery withVerdict(UdpGuard.Verdict verdict) {
            RoutedQuery allowed = verdict.rejection().map(this::refused).orElse(this);
            return verdict.cookie().map(allowed::with).orElse(allowed);
        }

        RoutedQuery refused(Reply reply) {
            return new RoutedQuery(query, connectionInfo, router, Optional.empty(), reply, options);
        }

        boolean mayBlock() {
            return route.isPresent() && route.get().chain().mayBlock(route.get().request());
        }

        /** Returns true for a routed AXFR or IXFR, whose response can span several messages. */
        boolean isTransfer() {
            return route.isPresent() && query.isTransfer();
        }
    }

    /**
     * Routes a decoded query. Returns empty if decoding failed; call {@link #encodeError} in that
     * case.
     */
    Optional<RoutedQuery> prepare(
            QueryDecoder.Result decoded,
            InetSocketAddress client,
            InetSocketAddress local,
            DnsTransport transport) {
        return prepare(decoded, client, local, transport, Request.HttpHeaders.NONE);
    }

    /** Routes a query that arrived with HTTP headers. */
    Optional<RoutedQuery> prepare(
            QueryDecoder.Result decoded,
            InetSocketAddress client,
            InetSocketAddress local,
            DnsTransport transport,
            Request.HttpHeaders headers) {
        if (!(decoded instanceof QueryDecoder.Result.Valid valid)) {
            return Optional.empty();
        }
        Query query = valid.query();
        ZoneRouter current = router;
        var connectionInfo =
                new Request.ConnectionInfo(client, local, transport, current.server(), headers);
        Optional<Reply> refusal = current.refusal(query);
        return Optional.of(
                new RoutedQuery(
                        query,
                        connectionInfo,
                        current,
                        refusal.isPresent()
                                ? Optional.empty()
                                : current.route(query, connectionInfo),
                        refusal.orElse(REFUSED),
                        List.of()));
    }

    /**
     * Encodes the error response to an invalid packet. Returns its length, or 0 if the packet gets
     * no response.
     */
    int encodeError(QueryDecoder.Result decoded, ReplyEncoder encoder) {
        return decoded instanceof QueryDecoder.Result.Invalid invalid
                ? encoder.encodeHeader(invalid)
                : 0;
    }

    /**
     * Serves the query and encodes the reply into the encoder's buffer.
     *
     * @param receivedNanos the {@link System#nanoTime} at which the query arrived
     * @return the length of the response; 0 for none
     * @throws WouldBlockSignal if the query would block an I/O thread
     */
    int answer(
            RoutedQuery routed,
            int requestBytes,
            long receivedNanos,
            DnsTransport transport,
            ReplyEncoder encoder) {
        return encode(routed, serve(routed), requestBytes, receivedNanos, transport, encoder);
    }

    /**
     * Runs the plugin chain and adds the transport's EDNS options to the reply.
     *
     * @throws WouldBlockSignal if the query would block an I/O thread
     */
    Reply serve(RoutedQuery routed) {
        Reply reply = routed.route().isEmpty() ? routed.refusal() : serve(routed.route().get());
        for (EdnsOption option : routed.options()) {
            reply = reply.with(option);
        }
        return reply;
    }

    private static Reply serve(ZoneRouter.Route route) {
        return route.chain().serve(route.request());
    }

    /**
     * Encodes a reply and notifies the observing plugins. Returns its length, or 0 if the query is
     * dropped.
     */
    int encode(
            RoutedQuery routed,
            Reply reply,
            int requestBytes,
            long receivedNanos,
            DnsTransport transport,
            ReplyEncoder encoder) {
        if (reply.audience() == Reply.Audience.NONE) {
            return 0;
        }
        if (routed.route().isEmpty()) {
            return refuse(routed, reply, requestBytes, receivedNanos, encoder);
        }
        ZoneRouter.Route route = routed.route().get();
        Query query = route.request().query();
        int limit =
                transport == DnsTransport.UDP ? query.udpLimit() : ReplyEncoder.MAX_MESSAGE_BYTES;
        int length =
                route.chain().rules() == AnswerRules.RFC && !reply.answers().isEmpty()
                        ? encoder.encodeWithOptionalAdditional(query, reply, limit)
                        : encoder.encode(query, reply, limit);
        if (route.chain().hasObservers()) {
            long durationNanos = System.nanoTime() - receivedNanos;
            route.chain()
                    .observe(
                            new DnsExchange(
                                    route.request(), reply, requestBytes, length, durationNanos));
        }
        return length;
    }

    /** A callback that sends the message in the encoder's buffer. */
    @FunctionalInterface
    interface Output {
        void write(int length) throws IOException;
    }

    /** Sends a zone transfer over TCP, split into as many messages as needed (RFC 5936 §2.2). */
    void transfer(
            RoutedQuery routed,
            int requestBytes,
            long receivedNanos,
            ReplyEncoder encoder,
            Output output)
            throws IOException {
        ZoneRouter.Route route = routed.route().orElseThrow();
        Reply reply = serve(route);
        // Only a reply with zone data takes a transfer permit. A refusal or a lone SOA takes none,
        // so unauthorized clients cannot exhaust the permits.
        boolean isZone = reply.answers().size() > 1;
        boolean hasPermit = isZone && transfers.tryAcquire();
        if (isZone && !hasPermit) {
            reply = OVERLOADED;
        }
        try {
            sendInParts(route, reply, requestBytes, receivedNanos, encoder, output);
        } finally {
            if (hasPermit) {
                transfers.release();
            }
        }
    }

    private static void sendInParts(
            ZoneRouter.Route route,
            Reply reply,
            int requestBytes,
            long receivedNanos,
            ReplyEncoder encoder,
            Output output)
            throws IOException {
        Query query = route.request().query();
        if (reply.audience() == Reply.Audience.NONE) {
            return;
        }
        int answers = reply.answers().size();
        int sent = 0;
        int bytes = 0;
        Reply part = reply;
        do {
            int length =
                    answers == 0
                            ? encoder.encode(query, part, ReplyEncoder.MAX_MESSAGE_BYTES)
                            : encoder.encodeTransferPart(query, part, sent);
            if (encoder.answerCount() == 0 && answers > 0) {
                throw new IOException("a record does not fit into a DNS message");
            }
            output.write(length);
            bytes += length;
            sent += encoder.answerCount();
            if (sent < answers && part.signer().isPresent()) {
                part = part.with(part.signer().get().forNextMessage(encoder.buffer(), length));
            }
        } while (sent < answers);
        if (route.chain().hasObservers()) {
            long durationNanos = System.nanoTime() - receivedNanos;
            route.chain()
                    .observe(
                            new DnsExchange(
                                    route.request(), reply, requestBytes, bytes, durationNanos));
        }
    }

    private static int refuse(
            RoutedQuery routed,
            Reply reply,
            int requestBytes,
            long receivedNanos,
            ReplyEncoder encoder) {
        int length = encoder.encode(routed.query(), reply, routed.query().udpLimit());
        routed.router()
                .observeDropped(
                        routed.query(),
                        routed.connectionInfo(),
                        reply,
                        requestBytes,
                        length,
                        System.nanoTime() - receivedNanos);
        return length;
    }
}
