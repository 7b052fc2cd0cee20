package dev.portolan.dns.plugin.grpc;

import dev.portolan.dns.plugin.Handler;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.Services;
import dev.portolan.dns.upstream.UpstreamOrder;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.ExtendedError;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * The {@code grpc} plugin. Tries the healthy upstreams in turn until one responds. If all are marked down, it tries them anyway, because the health checks may be wrong.
 */
final class GrpcPlugin implements Plugin {
    static final String NAME = "grpc";

    /**
 * The time limit for all attempts of one query.
 */
    private static final Duration DEADLINE = Duration.ofSeconds(5);

    private static final Duration ATTEMPT = Duration.ofSeconds(2);

    private final GrpcSettings settings;
    private final UpstreamOrder order;
    private final GrpcCalls calls;
    private final List<GrpcUpstream> upstreams;

    GrpcPlugin(GrpcSettings settings, Services services) {
        this.settings = settings;
        this.order = new UpstreamOrder(settings.policy(), services.random());
        this.calls = new GrpcCalls(settings.tls(), settings.connections());
        this.upstreams =
                settings.upstreams().stream()
                        .map(upstream -> new GrpcUpstream(upstream, settings, calls, services))
                        .toList();
    }

    /**
 * Starts the gRPC client. Closing the result stops the client and the health checks.
 */
    AutoCloseable start() {
        calls.start();
        return () -> {
            upstreams.forEach(GrpcUpstream::close);
            calls.close();
        };
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public boolean mayBlock() {
        return true;
    }

    @Override
    public Reply serve(Request request, Handler next) {
        DomainName name = request.query().name();
        if (settings.names().stream().noneMatch(names -> names.contain(name))) {
            return next.handle(request);
        }
        Reply reply = ask(request);
        boolean handsOn =
                reply.code() == ResponseCode.NXDOMAIN
                        && settings.fallthrough().stream().anyMatch(name::isWithin);
        return handsOn ? next.handle(request) : reply;
    }

    private Reply ask(Request request) {
        List<GrpcUpstream> healthy =
                upstreams.stream().filter(upstream -> !upstream.health().isDown()).toList();
        Reply last = Reply.failure(ResponseCode.SERVFAIL, NAME, "timed out before any upstream was tried");
        long start = System.nanoTime();
        for (GrpcUpstream upstream : order.of(healthy.isEmpty() ? upstreams : healthy)) {
            Duration left = DEADLINE.minusNanos(System.nanoTime() - start);
            if (!left.isPositive()) {
                break;
            }
            try {
                return upstream.ask(request.query(), left.compareTo(ATTEMPT) < 0 ? left : ATTEMPT);
            } catch (IOException e) {
                upstream.health().suspect();
                last =
                        Reply.failure(
                                ResponseCode.SERVFAIL,
                                ExtendedError.NETWORK_ERROR,
                                NAME,
                                upstream + ": " + e.getMessage());
            }
        }
        return last;
    }
}
