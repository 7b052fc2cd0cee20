package dev.portolan.dns.plugin.grpc;

import dev.portolan.dns.upstream.ForwardZone;
import dev.portolan.dns.upstream.UpstreamOrder;
import dev.portolan.dns.upstream.UpstreamTls;
import dev.portolan.dns.wire.DomainName;

import io.vertx.core.net.SocketAddress;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The options of the {@code grpc} directive.
 *
 * @param names the zones to forward, with their exceptions
 * @param fallthrough the zones in which NXDOMAIN passes the query to the next plugin
 * @param tls the TLS settings, or empty for plaintext
 * @param maxConnections the connection limit per upstream
 * @param healthInterval the interval between probes of a failed upstream
 * @param maxFails the number of consecutive failed probes that marks an upstream as down, or 0 to
 *     disable probing
 */
record GrpcPluginSettings(
        List<ForwardZone> names,
        List<Destination> upstreams,
        UpstreamOrder.Policy policy,
        List<DomainName> fallthrough,
        Optional<UpstreamTls> tls,
        int maxConnections,
        Duration healthInterval,
        int maxFails) {
    /**
     * The address of an upstream.
     *
     * @param label the metric label, such as {@code 192.0.2.1:53}
     * @param address the socket address; the upstream's certificate must match its host name
     */
    record Destination(String label, SocketAddress address) {}

    GrpcPluginSettings {
        names = List.copyOf(names);
        upstreams = List.copyOf(upstreams);
        fallthrough = List.copyOf(fallthrough);
    }
}
