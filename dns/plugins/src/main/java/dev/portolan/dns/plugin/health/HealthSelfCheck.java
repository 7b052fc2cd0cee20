package dev.portolan.dns.plugin.health;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.portolan.dns.plugin.PeriodicPluginTask;
import dev.portolan.dns.plugin.ServerContext.HttpEndpoint;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.time.Duration;
import java.util.stream.IntStream;

/**
 * Requests this process's own {@code /health} endpoint once a second and records the latency, which
 * rises under overload.
 */
final class HealthSelfCheck {
    private static final Logger log = LoggerFactory.getLogger(HealthSelfCheck.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);
    private static final int TIMEOUT_MILLIS = 5_000;

    /** Histogram buckets from 0.25 ms to 2.5 s, in powers of ten. */
    private static final Duration[] BUCKETS =
            IntStream.range(0, 5)
                    .mapToObj(i -> Duration.ofNanos(250_000L * (long) Math.pow(10, i)))
                    .toArray(Duration[]::new);

    private final InetSocketAddress target;
    private final String path;
    private final Timer duration;
    private final Counter failures;

    HealthSelfCheck(HttpEndpoint endpoint, MeterRegistry registry) {
        InetAddress address = endpoint.address().getAddress();
        InetAddress host = address.isAnyLocalAddress() ? InetAddress.getLoopbackAddress() : address;
        this.target = new InetSocketAddress(host, endpoint.address().getPort());
        this.path = endpoint.path();
        this.duration =
                Timer.builder("coredns_health_request_duration")
                        .description(
                                "Latency of the process's requests to its own health endpoint.")
                        .serviceLevelObjectives(BUCKETS)
                        .register(registry);
        this.failures =
                Counter.builder("coredns_health_request_failures")
                        .description("Failed requests of the process to its own health endpoint.")
                        .register(registry);
    }

    AutoCloseable start() {
        return PeriodicPluginTask.every(INTERVAL, "dns-health", this::check);
    }

    private void check() {
        long startNanos = System.nanoTime();
        if (!probe()) {
            failures.increment();
        }
        duration.record(Duration.ofNanos(System.nanoTime() - startNanos));
    }

    /** Uses a plain socket, because an HTTP client costs a small JVM up to 16 MiB of memory. */
    private boolean probe() {
        try (var socket = new Socket()) {
            socket.connect(target, TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write(("GET " + path + " HTTP/1.0\r\n\r\n").getBytes(UTF_8));
            var response = new String(socket.getInputStream().readAllBytes(), UTF_8);
            if (!response.startsWith("HTTP/1.1 200 ")) {
                throw new ProtocolException(response.lines().findFirst().orElse("no response"));
            }
            return true;
        } catch (IOException e) {
            log.warn("event=dns-health-check-failed address={} detail={}", target, e.toString());
            return false;
        }
    }
}
