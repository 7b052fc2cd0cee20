package dev.portolan.dns.plugin.loop;

import dev.portolan.dns.plugin.Handler;
import dev.portolan.dns.plugin.Metadata;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.Transport;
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
 * The {@code loop} plugin: sends a probe query for a random name down the plugin chain at startup. If the probe comes back to this server more than twice, there is a forwarding loop.
 */
final class LoopPlugin implements Plugin {
    private static final Logger log = LoggerFactory.getLogger(LoopPlugin.class);
    private static final int TOLERATED = 2;
    private static final int ATTEMPTS = 15;
    private static final InetSocketAddress HERE =
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    private final DomainName zone;
    private final Query probe;
    private final Duration pause;
    private final AtomicInteger seen = new AtomicInteger();
    private volatile boolean over;
    private volatile Handler rest =
            request -> Reply.failure(ResponseCode.SERVFAIL, "loop", "the plugin chain is not initialized");

    /**
 * Creates the plugin.
 * @param name the random name to query
 * @param pause the delay between attempts to reach an upstream
 */
    LoopPlugin(DomainName zone, DomainName name, Duration pause) {
        this.zone = zone;
        this.probe = Query.of(name, RecordType.HINFO);
        this.pause = pause;
    }

    @Override
    public String name() {
        return "loop";
    }

    @Override
    public void follow(Handler next) {
        rest = next;
    }

    /**
 * Returns true once a loop has been detected. The state is never reset.
 */
    boolean isLooping() {
        return seen.get() > TOLERATED;
    }

    @Override
    public Reply serve(Request request, Handler next) {
        if (request.query().type() != RecordType.HINFO
                || over
                || !request.query().name().equals(probe.name())) {
            return next.handle(request);
        }
        int times = seen.incrementAndGet();
        if (times == TOLERATED + 1) {
            log.error(
                    "plugin/loop: Seen \"HINFO IN {}\" to {} more than twice, loop detected: the"
                            + " server block of {} is refused until its Corefile changes",
                    probe.name(),
                    request.server(),
                    zone);
        }
        return times > TOLERATED
                ? Reply.failure(ResponseCode.REFUSED, name(), "forwarding loop detected")
                : next.handle(request);
    }

    /**
 * Starts probing in the background. Closing the result cancels the remaining attempts.
 */
    AutoCloseable start() {
        Thread thread = Thread.ofVirtual().name("dns-loop").start(this::ask);
        return thread::interrupt;
    }

    private void ask() {
        var arrival = new Request.Arrival(HERE, HERE, Transport.UDP, "");
        var request = new Request(probe, arrival, zone, new Metadata(), 0, Request.Whole.NOTHING);
        try {
            int code = ResponseCode.SERVFAIL;
            for (int i = 0; i < ATTEMPTS && code == ResponseCode.SERVFAIL && !isLooping(); i++) {
                code = rest.handle(request).code();
                Thread.sleep(pause);
            }
            over = true;
        } catch (InterruptedException e) {
            log.debug("event=dns.loop.stopped zone={}", zone);
        }
    }
}
