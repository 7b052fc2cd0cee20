package dev.portolan.dns.plugin.forward;

import dev.portolan.dns.plugin.RequestTimer;
import dev.portolan.dns.plugin.Services;
import dev.portolan.dns.plugin.dnstap.UpstreamTap;
import dev.portolan.dns.upstream.Question;
import dev.portolan.dns.upstream.UpstreamHealth;
import dev.portolan.dns.wire.Flags;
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
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * The client for one upstream resolver, with its connection pools, health check and metrics. Ephemeral source ports and random message IDs make responses hard to spoof (RFC 5452). After a failed query, the upstream is probed until it responds.
 * 
 * <p>Blocking and thread-safe.
 */
final class Upstream implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(Upstream.class);
    private static final String NAME = "forward";
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

    /**
 * A transport, with its value for the {@code proto} metric label.
 */
    private enum Way {
        UDP("udp"),
        TCP("tcp"),
        TLS("tcp-tls"),
        HTTPS("https");

        private final String label;

        Way(String label) {
            this.label = label;
        }
    }

    /**
 * The connection pool of one transport, with its hit and miss counters.
 */
    private record Connections(ConnectionPool idle, Counter reused, Counter opened) {}

    private final Destination destination;
    private final ForwardSettings.Connecting connecting;
    private final RandomGenerator random;
    private final MeterRegistry registry;
    private final Tags tags;
    private final UpstreamHealth health;
    private final Map<Way, Connections> connections;
    private final Map<Integer, Timer> durations = new ConcurrentHashMap<>();

    Upstream(Destination destination, ForwardSettings settings, Services services) {
        this.destination = destination;
        this.connecting = settings.connecting();
        this.random = services.random();
        this.registry = services.registry();
        this.tags = Tags.of("proxy_name", NAME, "to", destination.toString());
        this.connections =
                Map.of(
                        Way.UDP, connections(Way.UDP),
                        Way.TCP, connections(Way.TCP),
                        Way.TLS, connections(Way.TLS),
                        Way.HTTPS, connections(Way.HTTPS));
        ForwardSettings.HealthCheck check = settings.healthCheck();
        var question =
                Query.of(check.name(), RecordType.NS)
                        .with(Flags.RECURSION_DESIRED, check.recursionDesired());
        this.health =
                new UpstreamHealth(
                        check.interval(),
                        check.maxFails(),
                        () -> exchange(question, connecting.forceTcp(), PROBE_TIMEOUT),
                        registry.counter("coredns_proxy_healthcheck_failures", tags));
    }

    private Connections connections(Way way) {
        Tags both = tags.and("proto", way.label);
        return new Connections(
                new ConnectionPool(connecting.expire(), connecting.maxAge(), connecting.maxIdle()),
                registry.counter("coredns_proxy_conn_cache_hits", both),
                registry.counter("coredns_proxy_conn_cache_misses", both));
    }

    /**
 * Returns the address and effective transport to report to an {@link UpstreamTap}.
 */
    UpstreamTap.Peer peer(boolean tcp) {
        return new UpstreamTap.Peer(
                destination.socketAddress(), tcp || destination.protocol().isSecure());
    }

    UpstreamHealth health() {
        return health;
    }

    /**
 * Sends a query and records its latency.
 * @param tcp whether to use TCP instead of UDP; ignored for TLS and HTTPS upstreams
 * @throws IOException if no valid response arrives in time
 */
    Reply ask(Query query, boolean tcp) throws IOException {
        long start = System.nanoTime();
        Reply reply = exchange(query, tcp, connecting.readTimeout());
        durations
                .computeIfAbsent(reply.code(), this::duration)
                .record(System.nanoTime() - start, TimeUnit.NANOSECONDS);
        return reply;
    }

    private Timer duration(int code) {
        return RequestTimer.builder("coredns_proxy_request_duration")
                .tags(tags.and("rcode", ResponseCode.name(code)))
                .register(registry);
    }

    private Reply exchange(Query query, boolean tcp, Duration timeout) throws IOException {
        Way way =
                switch (destination.protocol()) {
                    case DNS -> tcp ? Way.TCP : Way.UDP;
                    case TLS -> Way.TLS;
                    case HTTPS -> Way.HTTPS;
                };
        Question question = Question.of(query, random.nextInt(0x10000));
        Connections known = known(way);
        while (true) {
            Optional<ConnectionPool.Pooled> idle = known.idle().take();
            if (idle.isEmpty()) {
                known.opened().increment();
                return exchange(question, known, open(way, timeout), timeout);
            }
            known.reused().increment();
            try {
                return exchange(question, known, idle.get(), timeout);
            } catch (EOFException | SocketException e) {
                // The upstream may have closed the idle connection. Retry without counting a
                // failure.
                log.trace("event=dns.forward.closed-by-upstream to={}", destination, e);
            }
        }
    }

    private Connections known(Way way) {
        return Objects.requireNonNull(connections.get(way));
    }

    private static Reply exchange(
            Question question, Connections known, ConnectionPool.Pooled pooled, Duration timeout)
            throws IOException {
        boolean whole = false;
        try {
            Reply reply = pooled.connection().ask(question, timeout, NAME);
            whole = true;
            return reply;
        } finally {
            if (whole) {
                known.idle().giveBack(pooled);
            } else {
                ConnectionPool.discard(pooled);
            }
        }
    }

    private ConnectionPool.Pooled open(Way way, Duration timeout) throws IOException {
        Optional<InetAddress> from = connecting.source();
        var source =
                from.isPresent() ? new InetSocketAddress(from.get(), 0) : new InetSocketAddress(0);
        var dialer = new Dialer(source, connecting.tls());
        Connection connection =
                switch (way) {
                    case UDP -> UdpConnection.open(destination.socketAddress(), source);
                    case TCP, TLS -> new StreamConnection(dialer.dial(destination, timeout));
                    case HTTPS ->
                            new HttpsConnection(
                                    dialer.dial(destination, timeout),
                                    destination.peer(),
                                    connecting.post());
                };
        return ConnectionPool.Pooled.fresh(connection);
    }

    void closeExpired() {
        connections.values().forEach(known -> known.idle().closeExpired());
    }

    @Override
    public void close() {
        health.close();
        connections.values().forEach(known -> known.idle().close());
    }

    @Override
    public String toString() {
        return destination.toString();
    }
}
