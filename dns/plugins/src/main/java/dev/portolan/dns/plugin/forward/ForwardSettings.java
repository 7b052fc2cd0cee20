package dev.portolan.dns.plugin.forward;

import dev.portolan.dns.upstream.ForwardZone;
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
 *
 * @param upstreams the upstreams in Corefile order
 * @param maxAttempts the maximum number of attempts per query, or 0 to retry until the deadline
 * @param maxConcurrent the maximum number of queries in flight, or 0 for no limit
 * @param failFast whether to answer SERVFAIL without trying an upstream when all are down
 */
record ForwardSettings(
        ForwardZone names,
        List<UpstreamAddress> upstreams,
        UpstreamOrder.Policy policy,
        ConnectionSettings connection,
        HealthCheck healthCheck,
        int maxAttempts,
        int maxConcurrent,
        boolean failFast,
        FailoverRules failoverRules) {

    /**
     * The transport and connection pool options.
     *
     * @param forceTcp whether to use TCP even for UDP clients
     * @param preferUdp whether to try UDP first even for TCP clients
     * @param readTimeout the time to wait for one response
     * @param idleTimeout the idle time after which a connection is closed
     * @param maxAge the maximum lifetime of a connection, or zero for no limit
     * @param maxIdle the maximum number of idle connections per upstream and transport, or 0 for no
     *     limit
     * @param sourceAddress the local address to bind, or empty to let the kernel choose
     * @param tls the TLS socket factory, or empty if TLS is not configured
     * @param usePost whether DNS over HTTPS uses POST instead of GET
     */
    record ConnectionSettings(
            boolean forceTcp,
            boolean preferUdp,
            Duration readTimeout,
            Duration idleTimeout,
            Duration maxAge,
            int maxIdle,
            Optional<InetAddress> sourceAddress,
            Optional<SSLSocketFactory> tls,
            boolean usePost) {}

    /**
     * The options for probing an upstream after a failed query.
     *
     * @param recursionDesired whether probes set the RD flag
     * @param name the name whose NS records a probe requests
     * @param maxFails the number of consecutive failed probes that marks an upstream as down, or 0
     *     to disable probing
     */
    record HealthCheck(
            Duration interval, boolean recursionDesired, DomainName name, int maxFails) {}

    /**
     * The responses after which a query is sent to another server.
     *
     * @param failoverCodes the response codes that move on to the next upstream
     * @param nextCodes the response codes that move on to the next {@code forward} directive
     * @param nextOnNodata whether NODATA also moves on to the next directive
     */
    record FailoverRules(Set<Integer> failoverCodes, Set<Integer> nextCodes, boolean nextOnNodata) {
        FailoverRules {
            failoverCodes = Set.copyOf(failoverCodes);
            nextCodes = Set.copyOf(nextCodes);
        }
    }

    ForwardSettings {
        upstreams = List.copyOf(upstreams);
    }
}
