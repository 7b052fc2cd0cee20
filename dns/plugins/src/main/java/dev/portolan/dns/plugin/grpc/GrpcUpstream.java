package dev.portolan.dns.plugin.grpc;

import dev.portolan.dns.plugin.PluginServices;
import dev.portolan.dns.plugin.RequestTimer;
import dev.portolan.dns.upstream.UpstreamHealth;
import dev.portolan.dns.upstream.UpstreamQuery;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.HeaderFlags;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;

import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * One upstream resolver of the {@code grpc} plugin, with its health check and metrics. Blocking and
 * thread-safe.
 */
final class GrpcUpstream implements AutoCloseable {
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

    private final GrpcPluginSettings.Destination destination;
    private final DnsGrpcClient client;
    private final RandomGenerator random;
    private final MeterRegistry registry;
    private final Counter requests;
    private final Timer durations;
    private final UpstreamHealth health;

    GrpcUpstream(
            GrpcPluginSettings.Destination destination,
            GrpcPluginSettings settings,
            DnsGrpcClient client,
            PluginServices services) {
        this.destination = destination;
        this.client = client;
        this.random = services.random();
        this.registry = services.registry();
        String to = destination.label();
        this.requests = registry.counter("coredns_grpc_requests", "to", to);
        this.durations =
                RequestTimer.builder("coredns_grpc_request_duration")
                        .tags("to", to)
                        .register(registry);
        Query probe =
                Query.of(DomainName.ROOT, RecordType.NS)
                        .withFlag(HeaderFlags.RECURSION_DESIRED, true);
        this.health =
                new UpstreamHealth(
                        settings.healthInterval(),
                        settings.maxFails(),
                        () -> exchange(probe, PROBE_TIMEOUT),
                        registry.counter("coredns_grpc_healthcheck_failures", "to", to));
    }

    UpstreamHealth health() {
        return health;
    }

    /**
     * Sends a query and records its metrics.
     *
     * @throws IOException if no valid response arrives in time
     */
    Reply resolve(Query query, Duration timeout) throws IOException {
        long startNanos = System.nanoTime();
        requests.increment();
        Reply reply = exchange(query, timeout);
        durations.record(System.nanoTime() - startNanos, TimeUnit.NANOSECONDS);
        registry.counter(
                        "coredns_grpc_responses",
                        "to",
                        destination.label(),
                        "rcode",
                        ResponseCode.name(reply.code()))
                .increment();
        return reply;
    }

    /** Sends a query, and maps the gRPC status NOT_FOUND to NXDOMAIN. */
    private Reply exchange(Query query, Duration timeout) throws IOException {
        UpstreamQuery upstreamQuery = UpstreamQuery.of(query, random.nextInt(0x10000));
        Optional<byte[]> response =
                client.exchange(destination.address(), upstreamQuery.bytes(), timeout);
        return response.isPresent()
                ? upstreamQuery.parseResponse(
                        response.get(), response.get().length, GrpcPlugin.NAME)
                : Reply.empty(ResponseCode.NXDOMAIN, 0, GrpcPlugin.NAME, "");
    }

    @Override
    public void close() {
        health.close();
    }

    @Override
    public String toString() {
        return destination.label();
    }
}
