package dev.portolan.dns.plugin.grpc;

import dev.portolan.dns.plugin.RequestTimer;
import dev.portolan.dns.plugin.Services;
import dev.portolan.dns.upstream.Question;
import dev.portolan.dns.upstream.UpstreamHealth;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Flags;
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
 * One upstream resolver of the {@code grpc} plugin, with its health check and metrics. Blocking and thread-safe.
 */
final class GrpcUpstream implements AutoCloseable {
    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(1);

    private final GrpcSettings.Destination destination;
    private final GrpcCalls calls;
    private final RandomGenerator random;
    private final MeterRegistry registry;
    private final Counter requests;
    private final Timer durations;
    private final UpstreamHealth health;

    GrpcUpstream(
            GrpcSettings.Destination destination,
            GrpcSettings settings,
            GrpcCalls calls,
            Services services) {
        this.destination = destination;
        this.calls = calls;
        this.random = services.random();
        this.registry = services.registry();
        String to = destination.label();
        this.requests = registry.counter("coredns_grpc_requests", "to", to);
        this.durations =
                RequestTimer.builder("coredns_grpc_request_duration")
                        .tags("to", to)
                        .register(registry);
        Query root = Query.of(DomainName.ROOT, RecordType.NS).with(Flags.RECURSION_DESIRED, true);
        this.health =
                new UpstreamHealth(
                        settings.healthInterval(),
                        settings.maxFails(),
                        () -> exchange(root, PROBE_TIMEOUT),
                        registry.counter("coredns_grpc_healthcheck_failures", "to", to));
    }

    UpstreamHealth health() {
        return health;
    }

    /**
 * Sends a query and records its metrics.
 * @throws IOException if no valid response arrives in time
 */
    Reply ask(Query query, Duration timeout) throws IOException {
        long start = System.nanoTime();
        requests.increment();
        Reply reply = exchange(query, timeout);
        durations.record(System.nanoTime() - start, TimeUnit.NANOSECONDS);
        registry.counter(
                        "coredns_grpc_responses",
                        "to",
                        destination.label(),
                        "rcode",
                        ResponseCode.name(reply.code()))
                .increment();
        return reply;
    }

    /**
 * Sends a query, and maps the gRPC status NOT_FOUND to NXDOMAIN.
 */
    private Reply exchange(Query query, Duration timeout) throws IOException {
        Question question = Question.of(query, random.nextInt(0x10000));
        Optional<byte[]> answer = calls.ask(destination.address(), question.bytes(), timeout);
        return answer.isPresent()
                ? question.read(answer.get(), answer.get().length, GrpcPlugin.NAME)
                : Reply.bare(ResponseCode.NXDOMAIN, 0, GrpcPlugin.NAME, "");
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
