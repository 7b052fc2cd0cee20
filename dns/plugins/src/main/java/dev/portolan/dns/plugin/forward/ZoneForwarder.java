package dev.portolan.dns.plugin.forward;

import dev.portolan.dns.plugin.ClientMemory;
import dev.portolan.dns.plugin.DnsTransport;
import dev.portolan.dns.plugin.PeriodicPluginTask;
import dev.portolan.dns.plugin.PluginServices;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.dnstap.UpstreamObserver;
import dev.portolan.dns.upstream.MismatchedResponseException;
import dev.portolan.dns.upstream.UpstreamOrder;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.ExtendedError;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import io.micrometer.core.instrument.Counter;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Forwards the queries for one zone, trying its healthy upstreams in turn. If all are marked down,
 * it tries a random one unless fail-fast is set, because the health checks may be wrong.
 */
final class ZoneForwarder {
    private static final String NAME = "forward";

    /** The time after which no further attempt starts. */
    private static final Duration TOTAL_TIMEOUT = Duration.ofSeconds(5);

    private static final Reply NOT_TRIED =
            Reply.failure(ResponseCode.SERVFAIL, NAME, "timed out before any upstream was tried");

    /** The session and the buffers of one connection. */
    private static final int TLS_BYTES = 64 << 10;

    private final ForwardSettings settings;
    private final ClientMemory memory;
    private final int tlsBytes;
    private final RandomGenerator random;
    private final List<ForwardUpstream> upstreams = new ArrayList<>();
    private final UpstreamOrder order;
    private final AtomicInteger inFlight = new AtomicInteger();
    private final Supplier<Optional<UpstreamObserver>> observer;
    private final Counter allUpstreamsDown;
    private final Counter rejected;

    /**
     * Creates a forwarder.
     *
     * @param observer supplies the server block's observer of upstream exchanges, if it has one
     */
    ZoneForwarder(
            ForwardSettings settings,
            PluginServices services,
            Supplier<Optional<UpstreamObserver>> observer) {
        this.settings = settings;
        this.observer = observer;
        this.memory = services.queryMemory();
        this.tlsBytes =
                settings.upstreams().stream().anyMatch(upstream -> upstream.protocol().isSecure())
                        ? TLS_BYTES
                        : 0;
        this.random = services.random();
        this.order = new UpstreamOrder(settings.policy(), random);
        settings.upstreams()
                .forEach(upstreamAddress ->
                        upstreams.add(new ForwardUpstream(upstreamAddress, settings, services)));
        this.allUpstreamsDown = services.registry().counter("coredns_forward_healthcheck_broken");
        this.rejected = services.registry().counter("coredns_forward_max_concurrent_rejects");
    }

    boolean covers(DomainName name) {
        return settings.names().contains(name);
    }

    /** Returns true if the response matches the {@code next} or {@code next_on_nodata} option. */
    boolean shouldTryNextForwarder(Reply reply) {
        ForwardSettings.FailoverRules rules = settings.failoverRules();
        boolean nextForNodata =
                reply.code() == ResponseCode.NOERROR
                        && reply.answers().isEmpty()
                        && rules.nextOnNodata();
        return reply.error().isEmpty()
                && (nextForNodata || rules.nextCodes().contains(reply.code()));
    }

    Reply forward(Request request) {
        int limit = settings.maxConcurrent();
        try {
            if (inFlight.incrementAndGet() > limit && limit > 0) {
                rejected.increment();
                return Reply.failure(ResponseCode.REFUSED, NAME, "over max_concurrent of " + limit);
            }
            Optional<ClientMemory.Reservation> tls =
                    memory.tryReserve(request.client().getAddress(), tlsBytes);
            if (tls.isEmpty()) {
                return Reply.failure(ResponseCode.REFUSED, NAME, "too many queries in flight");
            }
            try (var _ = tls.get()) {
                return forwardToHealthy(request);
            }
        } finally {
            inFlight.decrementAndGet();
        }
    }

    private Reply forwardToHealthy(Request request) {
        List<ForwardUpstream> healthy = new ArrayList<>(upstreams);
        healthy.removeIf(upstream -> upstream.health().isDown());
        if (healthy.isEmpty()) {
            allUpstreamsDown.increment();
            if (settings.failFast()) {
                return Reply.failure(
                        ResponseCode.SERVFAIL,
                        ExtendedError.NO_REACHABLE_AUTHORITY,
                        NAME,
                        "all upstreams are down");
            }
            healthy = List.of(upstreams.get(random.nextInt(upstreams.size())));
        }
        return tryInOrder(request, order.of(healthy));
    }

    /**
     * Cycles through the upstreams until one gives an acceptable response, or the attempts or the
     * time run out.
     */
    private Reply tryInOrder(Request request, List<ForwardUpstream> ordered) {
        Reply lastResponse = NOT_TRIED;
        long startNanos = System.nanoTime();
        int maxAttempts = settings.maxAttempts();
        for (int attempt = 0;
                (maxAttempts == 0 || attempt < maxAttempts)
                        && System.nanoTime() - startNanos < TOTAL_TIMEOUT.toNanos();
                attempt++) {
            ForwardUpstream upstream = ordered.get(attempt % ordered.size());
            try {
                Reply reply = queryUpstream(request, upstream);
                boolean hasUntriedUpstreams = attempt + 1 < ordered.size();
                if (!hasUntriedUpstreams
                        || !settings.failoverRules().failoverCodes().contains(reply.code())) {
                    return reply;
                }
                lastResponse = reply;
            } catch (MismatchedResponseException e) {
                // FORMERR makes a client retry without EDNS, and is never cached.
                lastResponse =
                        Reply.failure(ResponseCode.FORMERR, NAME, upstream + ": " + e.getMessage());
            } catch (IOException e) {
                upstream.health().onQueryFailed();
                lastResponse =
                        Reply.failure(
                                ResponseCode.SERVFAIL,
                                ExtendedError.NETWORK_ERROR,
                                NAME,
                                upstream + ": " + e);
            }
        }
        return lastResponse;
    }

    private Reply queryUpstream(Request request, ForwardUpstream upstream) throws IOException {
        ForwardSettings.ConnectionSettings connection = settings.connection();
        boolean clientUsesTcp = request.transport() != DnsTransport.UDP;
        boolean tcp = connection.forceTcp() || (clientUsesTcp && !connection.preferUdp());
        Reply reply = exchangeAndReport(request, upstream, tcp);
        return reply.truncated() && connection.preferUdp() && !tcp
                ? exchangeAndReport(request, upstream, true)
                : reply;
    }

    private Reply exchangeAndReport(Request request, ForwardUpstream upstream, boolean tcp)
            throws IOException {
        Optional<UpstreamObserver> listener = observer.get();
        if (listener.isEmpty()) {
            return upstream.resolve(request.query(), tcp);
        }
        long startNanos = System.nanoTime();
        Optional<Reply> reply = Optional.empty();
        try {
            Reply response = upstream.resolve(request.query(), tcp);
            reply = Optional.of(response);
            return response;
        } finally {
            listener.get()
                    .onUpstreamExchange(
                            request, upstream.peer(tcp), reply, System.nanoTime() - startNanos);
        }
    }

    /**
     * Starts the thread that closes expired idle connections. Closing the result stops it and
     * closes all upstreams.
     */
    AutoCloseable start() {
        var reaper =
                PeriodicPluginTask.every(
                        settings.connection().idleTimeout(),
                        "dns-forward",
                        () -> upstreams.forEach(ForwardUpstream::closeExpired));
        return () -> {
            reaper.close();
            upstreams.forEach(ForwardUpstream::close);
        };
    }
}
