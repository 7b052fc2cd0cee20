package dev.portolan.dns.plugin.forward;

import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.Services;
import dev.portolan.dns.plugin.Transport;
import dev.portolan.dns.plugin.dnstap.UpstreamTap;
import dev.portolan.dns.upstream.UpstreamOrder;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.ExtendedError;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import io.micrometer.core.instrument.Counter;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Forwards the queries for one zone, trying its healthy upstreams in turn. If all are marked down, it tries a random one unless fail-fast is set, because the health checks may be wrong.
 */
final class Forwarder {
    private static final Logger log = LoggerFactory.getLogger(Forwarder.class);
    private static final String NAME = "forward";

    /**
 * The time after which no further attempt starts.
 */
    private static final Duration DEADLINE = Duration.ofSeconds(5);

    private final ForwardSettings settings;
    private final RandomGenerator random;
    private final List<Upstream> upstreams = new ArrayList<>();
    private final UpstreamOrder order;
    private final AtomicInteger underWay = new AtomicInteger();
    private final Supplier<Optional<UpstreamTap>> tap;
    private final Counter allBroken;
    private final Counter rejected;

    /**
 * Creates a forwarder.
 * @param tap supplies the server block's observer of upstream exchanges, if it has one
 */
    Forwarder(ForwardSettings settings, Services services, Supplier<Optional<UpstreamTap>> tap) {
        this.settings = settings;
        this.tap = tap;
        this.random = services.random();
        this.order = new UpstreamOrder(settings.policy(), random);
        settings.upstreams()
                .forEach(destination ->
                        upstreams.add(new Upstream(destination, settings, services)));
        this.allBroken = services.registry().counter("coredns_forward_healthcheck_broken");
        this.rejected = services.registry().counter("coredns_forward_max_concurrent_rejects");
    }

    boolean covers(DomainName name) {
        return settings.names().contain(name);
    }

    /**
 * Returns true if the response matches the {@code next} or {@code next_on_nodata} option.
 */
    boolean handsOn(Reply reply) {
        ForwardSettings.Onward onward = settings.onward();
        boolean nothing =
                reply.code() == ResponseCode.NOERROR
                        && reply.answers().isEmpty()
                        && onward.nextOnNodata();
        return reply.error().isEmpty() && (nothing || onward.next().contains(reply.code()));
    }

    Reply forward(Request request) {
        int limit = settings.maxConcurrent();
        try {
            if (underWay.incrementAndGet() > limit && limit > 0) {
                rejected.increment();
                return Reply.failure(ResponseCode.REFUSED, NAME, "over max_concurrent of " + limit);
            }
            return ask(request);
        } finally {
            underWay.decrementAndGet();
        }
    }

    private Reply ask(Request request) {
        List<Upstream> healthy =
                upstreams.stream().filter(upstream -> !upstream.health().isDown()).toList();
        if (healthy.isEmpty()) {
            allBroken.increment();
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
 * Cycles through the upstreams until one gives an acceptable response, or the attempts or the time run out.
 */
    private Reply tryInOrder(Request request, List<Upstream> ordered) {
        Reply last = Reply.failure(ResponseCode.SERVFAIL, NAME, "timed out before any upstream was tried");
        long start = System.nanoTime();
        int most = settings.maxAttempts();
        for (int attempt = 0;
                (most == 0 || attempt < most) && System.nanoTime() - start < DEADLINE.toNanos();
                attempt++) {
            Upstream upstream = ordered.get(attempt % ordered.size());
            try {
                Reply reply = ask(request, upstream);
                boolean hasOthers = attempt + 1 < ordered.size();
                if (!hasOthers || !settings.onward().failover().contains(reply.code())) {
                    return reply;
                }
                last = reply;
            } catch (IOException e) {
                upstream.health().suspect();
                last =
                        Reply.failure(
                                ResponseCode.SERVFAIL,
                                ExtendedError.NETWORK_ERROR,
                                NAME,
                                upstream + ": " + e);
            }
        }
        return last;
    }

    private Reply ask(Request request, Upstream upstream) throws IOException {
        ForwardSettings.Connecting how = settings.connecting();
        boolean clientHasTcp = request.transport() != Transport.UDP;
        boolean tcp = how.forceTcp() || (clientHasTcp && !how.preferUdp());
        Reply reply = ask(request, upstream, tcp);
        return reply.truncated() && clientHasTcp && !tcp ? ask(request, upstream, true) : reply;
    }

    private Reply ask(Request request, Upstream upstream, boolean tcp) throws IOException {
        Optional<UpstreamTap> listener = tap.get();
        if (listener.isEmpty()) {
            return upstream.ask(request.query(), tcp);
        }
        long start = System.nanoTime();
        Optional<Reply> reply = Optional.empty();
        try {
            Reply given = upstream.ask(request.query(), tcp);
            reply = Optional.of(given);
            return given;
        } finally {
            listener.get().exchanged(request, upstream.peer(tcp), reply, System.nanoTime() - start);
        }
    }

    /**
 * Starts the thread that closes expired idle connections. Closing the result stops it and closes all upstreams.
 */
    AutoCloseable start() {
        Thread thread = Thread.ofVirtual().name("dns-forward").start(this::closeExpired);
        return () -> {
            thread.interrupt();
            upstreams.forEach(Upstream::close);
        };
    }

    private void closeExpired() {
        try {
            while (true) {
                Thread.sleep(settings.connecting().expire());
                upstreams.forEach(Upstream::closeExpired);
            }
        } catch (InterruptedException e) {
            log.debug("event=dns.forward.ended zone={}", settings.names().from());
        }
    }
}
