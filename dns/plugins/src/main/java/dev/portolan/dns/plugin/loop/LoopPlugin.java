package dev.portolan.dns.plugin.loop;

import dev.portolan.dns.plugin.DnsTransport;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.QueryMetadata;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The {@code loop} plugin: sends a probe query for a random name down the plugin chain at startup.
 * If the probe comes back to this server more than twice, there is a forwarding loop.
 */
final class LoopPlugin implements Plugin {
    private static final Logger log = LoggerFactory.getLogger(LoopPlugin.class);
    private static final int MAX_PROBES_SEEN = 2;
    private static final int MAX_ATTEMPTS = 15;
    private static final InetSocketAddress LOOPBACK =
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    private final DomainName zone;
    private final Query probe;
    private final Duration retryInterval;
    private final AtomicInteger probesSeen = new AtomicInteger();
    private volatile boolean probingDone;
    private volatile QueryHandler downstream =
            request ->
                    Reply.failure(
                            ResponseCode.SERVFAIL, "loop", "the plugin chain is not initialized");

    /**
     * Creates the plugin.
     *
     * @param probeName the random name to query
     * @param retryInterval the delay between attempts to reach an upstream
     */
    LoopPlugin(DomainName zone, DomainName probeName, Duration retryInterval) {
        this.zone = zone;
        this.probe = Query.of(probeName, RecordType.HINFO);
        this.retryInterval = retryInterval;
    }

    @Override
    public String name() {
        return "loop";
    }

    @Override
    public void setNext(QueryHandler next) {
        downstream = next;
    }

    /** Returns true once a loop has been detected. The state is never reset. */
    boolean isLooping() {
        return probesSeen.get() > MAX_PROBES_SEEN;
    }

    @Override
    public Reply serve(Request request, QueryHandler next) {
        if (request.query().type() != RecordType.HINFO
                || probingDone
                || !request.query().name().equals(probe.name())) {
            return next.handle(request);
        }
        int count = probesSeen.incrementAndGet();
        if (count == MAX_PROBES_SEEN + 1) {
            log.error(
                    "plugin/loop: Seen \"HINFO IN {}\" to {} more than twice, loop detected: the"
                            + " server block of {} is refused until its Corefile changes",
                    probe.name(),
                    request.server(),
                    zone);
        }
        return count > MAX_PROBES_SEEN
                ? Reply.failure(ResponseCode.REFUSED, name(), "forwarding loop detected")
                : next.handle(request);
    }

    /** Starts probing in the background. Closing the result cancels the remaining attempts. */
    AutoCloseable start() {
        Thread thread = Thread.ofVirtual().name("dns-loop").start(this::sendProbes);
        return thread::interrupt;
    }

    private void sendProbes() {
        var connectionInfo = new Request.ConnectionInfo(LOOPBACK, LOOPBACK, DnsTransport.UDP, "");
        var request =
                new Request(
                        probe,
                        connectionInfo,
                        zone,
                        new QueryMetadata(),
                        0,
                        Request.InternalResolver.REFUSE_ALL);
        try {
            int code = ResponseCode.SERVFAIL;
            for (int i = 0;
                    i < MAX_ATTEMPTS && code == ResponseCode.SERVFAIL && !isLooping();
                    i++) {
                code = downstream.handle(request).code();
                Thread.sleep(retryInterval);
            }
            probingDone = true;
        } catch (InterruptedException e) {
            log.debug("event=dns-loop-stopped zone={}", zone);
        }
    }
}
