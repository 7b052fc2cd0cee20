package dev.portolan.dns.plugin.forward;

import dev.portolan.dns.upstream.ForwardedNames;
import dev.portolan.dns.upstream.UpstreamOrder;
import dev.portolan.dns.wire.DomainName;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

import javax.net.ssl.SSLSocketFactory;

/**
 * The options of a {@code forward} directive.
 * @param upstreams the upstreams in Corefile order
 * @param maxAttempts the maximum number of attempts per query, or 0 to retry until the deadline
 * @param maxConcurrent the maximum number of queries in flight, or 0 for no limit
 * @param failFast whether to answer SERVFAIL without trying an upstream when all are down
 */
record ForwardSettings(
        ForwardedNames names,
        List<Destination> upstreams,
        UpstreamOrder.Policy policy,
        Connecting connecting,
        HealthCheck healthCheck,
        int maxAttempts,
        int maxConcurrent,
        boolean failFast,
        Onward onward) {

    /**
 * The transport and connection pool options.
 * @param forceTcp whether to use TCP even for UDP clients
 * @param preferUdp whether to try UDP first even for TCP clients
 * @param readTimeout the time to wait for one response
 * @param expire the idle time after which a connection is closed
 * @param maxAge the maximum lifetime of a connection, or zero for no limit
 * @param maxIdle the maximum number of idle connections per upstream and transport, or 0 for no limit
 * @param source the local address to bind, or empty to let the kernel choose
 * @param tls the TLS socket factory, or empty if TLS is not configured
 * @param post whether DNS over HTTPS uses POST instead of GET
 */
    record Connecting(
            boolean forceTcp,
            boolean preferUdp,
            Duration readTimeout,
            Duration expire,
            Duration maxAge,
            int maxIdle,
            Optional<InetAddress> source,
            Optional<SSLSocketFactory> tls,
            boolean post) {}

    /**
 * The options for probing an upstream after a failed query.
 * @param recursionDesired whether probes set the RD flag
 * @param name the name whose NS records a probe requests
 * @param maxFails the number of consecutive failed probes that marks an upstream as down, or 0 to disable probing
 */
    record HealthCheck(
            Duration interval, boolean recursionDesired, DomainName name, int maxFails) {}

    /**
 * The responses after which a query is sent to another server.
 * @param failover the response codes that move on to the next upstream
 * @param next the response codes that move on to the next {@code forward} directive
 * @param nextOnNodata whether NODATA also moves on to the next directive
 */
    record Onward(Set<Integer> failover, Set<Integer> next, boolean nextOnNodata) {
        Onward {
            failover = Set.copyOf(failover);
            next = Set.copyOf(next);
        }
    }

    ForwardSettings {
        upstreams = List.copyOf(upstreams);
    }
}
