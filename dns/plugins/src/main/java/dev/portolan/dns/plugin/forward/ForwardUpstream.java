package dev.portolan.dns.plugin.forward;

import com.google.common.collect.Maps;

import dev.portolan.dns.plugin.PluginServices;
import dev.portolan.dns.plugin.RequestTimer;
import dev.portolan.dns.plugin.dnstap.UpstreamObserver;
import dev.portolan.dns.upstream.UpstreamHealth;
import dev.portolan.dns.upstream.UpstreamQuery;
import dev.portolan.dns.wire.HeaderFlags;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * The client for one upstream resolver, with its connection pools, health check and metrics.
 * Ephemeral source ports and random message IDs make responses hard to spoof (RFC 5452). After a
 * failed query, the upstream is probed until it responds.
 *
 * <p>Blocking and thread-safe.
 */
final class ForwardUpstream implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ForwardUpstream.class);
    private static final String NAME = "forward";
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

    /** A transport, with its value for the {@code proto} metric label. */
    private enum UpstreamTransport {
        UDP("udp"),
        TCP("tcp"),
        TLS("tcp-tls"),
        HTTPS("https");

        private final String metricLabel;

        UpstreamTransport(String metricLabel) {
            this.metricLabel = metricLabel;
        }
    }

    /** The connection pool of one transport, with its hit and miss counters. */
    private record MeteredPool(UpstreamConnectionPool idle, Counter reused, Counter opened) {}

    private final UpstreamAddress address;
    private final ForwardSettings.ConnectionSettings connectionSettings;
    private final RandomGenerator random;
    private final MeterRegistry registry;
    private final Tags tags;
    private final UpstreamHealth health;
    private final Map<UpstreamTransport, MeteredPool> pools;
    private final Map<Integer, Timer> timersByRcode = new ConcurrentHashMap<>();

    ForwardUpstream(UpstreamAddress address, ForwardSettings settings, PluginServices services) {
        this.address = address;
        this.connectionSettings = settings.connection();
        this.random = services.random();
        this.registry = services.registry();
        this.tags = Tags.of("proxy_name", NAME, "to", address.toString());
        this.pools = Maps.toMap(List.of(UpstreamTransport.values()), this::createPool);
        ForwardSettings.HealthCheck check = settings.healthCheck();
        var upstreamQuery =
                Query.of(check.name(), RecordType.NS)
                        .withFlag(HeaderFlags.RECURSION_DESIRED, check.recursionDesired());
        this.health =
                new UpstreamHealth(
                        check.interval(),
                        check.maxFails(),
                        () -> exchange(upstreamQuery, connectionSettings.forceTcp(), PROBE_TIMEOUT),
                        registry.counter("coredns_proxy_healthcheck_failures", tags));
    }

    private MeteredPool createPool(UpstreamTransport transport) {
        Tags poolTags = tags.and("proto", transport.metricLabel);
        return new MeteredPool(
                new UpstreamConnectionPool(
                        connectionSettings.idleTimeout(),
                        connectionSettings.maxAge(),
                        connectionSettings.maxIdle()),
                registry.counter("coredns_proxy_conn_cache_hits", poolTags),
                registry.counter("coredns_proxy_conn_cache_misses", poolTags));
    }

    /** Returns the address and effective transport to report to an {@link UpstreamObserver}. */
    UpstreamObserver.Peer peer(boolean tcp) {
        return new UpstreamObserver.Peer(
                address.socketAddress(), tcp || address.protocol().isSecure());
    }

    UpstreamHealth health() {
        return health;
    }

    /**
     * Sends a query and records its latency.
     *
     * @param tcp whether to use TCP instead of UDP; ignored for TLS and HTTPS upstreams
     * @throws IOException if no valid response arrives in time
     */
    Reply resolve(Query query, boolean tcp) throws IOException {
        long startNanos = System.nanoTime();
        Reply reply = exchange(query, tcp, connectionSettings.readTimeout());
        timersByRcode
                .computeIfAbsent(reply.code(), this::registerTimer)
                .record(System.nanoTime() - startNanos, TimeUnit.NANOSECONDS);
        return reply;
    }

    private Timer registerTimer(int code) {
        return RequestTimer.builder("coredns_proxy_request_duration")
                .tags(tags.and("rcode", ResponseCode.name(code)))
                .register(registry);
    }

    private Reply exchange(Query query, boolean tcp, Duration timeout) throws IOException {
        UpstreamTransport transport =
                switch (address.protocol()) {
                    case DNS -> tcp ? UpstreamTransport.TCP : UpstreamTransport.UDP;
                    case TLS -> UpstreamTransport.TLS;
                    case HTTPS -> UpstreamTransport.HTTPS;
                };
        UpstreamQuery upstreamQuery = UpstreamQuery.of(query, random.nextInt(0x10000));
        MeteredPool pool = poolFor(transport);
        while (true) {
            Optional<UpstreamConnectionPool.PooledConnection> idle = pool.idle().take();
            if (idle.isEmpty()) {
                pool.opened().increment();
                return exchange(upstreamQuery, pool, open(transport, timeout), timeout);
            }
            pool.reused().increment();
            try {
                return exchange(upstreamQuery, pool, idle.get(), timeout);
            } catch (EOFException | SocketException e) {
                // The upstream may have closed the idle connection. Retry without counting a
                // failure.
                log.trace("event=dns-forward-closed-by-upstream to={}", address, e);
            }
        }
    }

    private MeteredPool poolFor(UpstreamTransport transport) {
        return Objects.requireNonNull(pools.get(transport));
    }

    private static Reply exchange(
            UpstreamQuery upstreamQuery,
            MeteredPool pool,
            UpstreamConnectionPool.PooledConnection pooled,
            Duration timeout)
            throws IOException {
        boolean succeeded = false;
        try {
            Reply reply = pooled.connection().exchange(upstreamQuery, timeout, NAME);
            succeeded = true;
            return reply;
        } finally {
            if (succeeded) {
                pool.idle().release(pooled);
            } else {
                UpstreamConnectionPool.discard(pooled);
            }
        }
    }

    private UpstreamConnectionPool.PooledConnection open(
            UpstreamTransport transport, Duration timeout) throws IOException {
        Optional<InetAddress> sourceAddress = connectionSettings.sourceAddress();
        var source =
                sourceAddress.isPresent()
                        ? new InetSocketAddress(sourceAddress.get(), 0)
                        : new InetSocketAddress(0);
        var dialer = new UpstreamDialer(source, connectionSettings.tls());
        UpstreamConnection connection =
                switch (transport) {
                    case UDP -> UdpUpstreamConnection.open(address.socketAddress(), source);
                    case TCP, TLS -> new TcpUpstreamConnection(dialer.dial(address, timeout));
                    case HTTPS ->
                            new HttpsUpstreamConnection(
                                    dialer.dial(address, timeout),
                                    address.tlsPeerName(),
                                    connectionSettings.usePost());
                };
        return UpstreamConnectionPool.PooledConnection.fresh(connection);
    }

    void closeExpired() {
        pools.values().forEach(pool -> pool.idle().closeExpired());
    }

    @Override
    public void close() {
        health.close();
        pools.values().forEach(pool -> pool.idle().close());
    }

    @Override
    public String toString() {
        return address.toString();
    }
}
