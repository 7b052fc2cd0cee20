package dev.portolan.dns.plugin.grpc;

import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginServices;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.upstream.UpstreamOrder;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.ExtendedError;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * The {@code grpc} plugin. Tries the healthy upstreams in turn until one responds. If all are
 * marked down, it tries them anyway, because the health checks may be wrong.
 */
final class GrpcPlugin implements Plugin {
    static final String NAME = "grpc";

    /** The time limit for all attempts of one query. */
    private static final Duration TOTAL_TIMEOUT = Duration.ofSeconds(5);

    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(2);

    private final GrpcPluginSettings settings;
    private final UpstreamOrder order;
    private final DnsGrpcClient client;
    private final List<GrpcUpstream> upstreams;

    GrpcPlugin(GrpcPluginSettings settings, PluginServices services) {
        this.settings = settings;
        this.order = new UpstreamOrder(settings.policy(), services.random());
        this.client = new DnsGrpcClient(settings.tls(), settings.maxConnections());
        this.upstreams =
                settings.upstreams().stream()
                        .map(upstream -> new GrpcUpstream(upstream, settings, client, services))
                        .toList();
    }

    /** Starts the gRPC client. Closing the result stops the client and the health checks. */
    AutoCloseable start() {
        client.start();
        return () -> {
            upstreams.forEach(GrpcUpstream::close);
            client.close();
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
    public Reply serve(Request request, QueryHandler next) {
        DomainName name = request.query().name();
        if (settings.names().stream().noneMatch(names -> names.contains(name))) {
            return next.handle(request);
        }
        Reply reply = forward(request);
        boolean fallsThrough =
                reply.code() == ResponseCode.NXDOMAIN
                        && settings.fallthrough().stream().anyMatch(name::isWithin);
        return fallsThrough ? next.handle(request) : reply;
    }

    private Reply forward(Request request) {
        List<GrpcUpstream> healthy =
                upstreams.stream().filter(upstream -> !upstream.health().isDown()).toList();
        Reply lastFailure =
                Reply.failure(
                        ResponseCode.SERVFAIL, NAME, "timed out before any upstream was tried");
        long startNanos = System.nanoTime();
        for (GrpcUpstream upstream : order.of(healthy.isEmpty() ? upstreams : healthy)) {
            Duration remaining = TOTAL_TIMEOUT.minusNanos(System.nanoTime() - startNanos);
            if (!remaining.isPositive()) {
                break;
            }
            try {
                return upstream.resolve(
                        request.query(),
                        remaining.compareTo(ATTEMPT_TIMEOUT) < 0 ? remaining : ATTEMPT_TIMEOUT);
            } catch (IOException e) {
                upstream.health().onQueryFailed();
                lastFailure =
                        Reply.failure(
                                ResponseCode.SERVFAIL,
                                ExtendedError.NETWORK_ERROR,
                                NAME,
                                upstream + ": " + e.getMessage());
            }
        }
        return lastFailure;
    }
}
