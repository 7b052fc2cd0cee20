package dev.portolan.benchmarks.dns;

import dev.portolan.benchmarks.LoadGenerator;
import dev.portolan.control.store.InMemoryStore;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Write;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.locks.LockSupport;

/**
 * A generator of 1,000 endpoint writes per second to the store behind a DNS server. Every twentieth
 * write updates {@link #PROBE_SERVICE} with an address that encodes the current time, so that a
 * client can measure the propagation delay.
 */
final class EndpointChurn {
    static final int PER_SECOND = 1_000;
    static final String PROBE_SERVICE = SyntheticServices.serviceName(0);

    private static final int PROBE_EVERY = 20;
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final long TICK_NANOS = 100_000;
    private static final int TICK_MASK = 0xffffff;

    private EndpointChurn() {}

    /** Starts a daemon thread that writes to the store whenever the file exists. */
    static void runWhileFileExists(Path file, InMemoryStore store) {
        Thread.ofPlatform().name("changes").daemon().start(() -> run(file, store));
    }

    private static void run(Path file, InMemoryStore store) {
        long dueNanos = System.nanoTime();
        for (long number = 0; ; number++) {
            while (number % PROBE_EVERY == 0 && !Files.exists(file)) {
                LockSupport.parkNanos(POLL_INTERVAL.toNanos());
                dueNanos = System.nanoTime();
            }
            dueNanos += SECOND.toNanos() / PER_SECOND;
            LoadGenerator.sleepUntil(dueNanos);
            store.write(change(number));
        }
    }

    /**
     * Returns the write with a sequence number. Successive passes over the services add and remove
     * an endpoint, so that no write is a no-op.
     */
    static Write.Update change(long number) {
        boolean isProbe = number % PROBE_EVERY == 0;
        long position = number - Math.ceilDiv(number, PROBE_EVERY);
        int services = SyntheticServices.SERVICES - 1;
        String service =
                isProbe
                        ? PROBE_SERVICE
                        : SyntheticServices.serviceName((int) (1 + position % services));
        ResourceKey key =
                new ResourceKey(
                        ResourceType.MEMBER_SERVICES, new Namespace("bench"), service + ".m0");
        String secondEndpoint =
                position / services % 2 == 1
                        ? ""
                        : ", {\"address\": \"10.140.0.2\", \"ready\": true}";
        String gateway = isProbe ? addressOf(nowTicks()) : "127.20.0.10";
        String manifest =
                """
                {"apiVersion": "internal.portolan.dev/v1alpha1", "kind": "MemberService",
                 "metadata": {"namespace": "bench", "name": "%s"},
                 "spec": {"service": "%s", "cluster": "m0", "headless": false,
                   "ports": [{"name": "http", "protocol": "TCP", "port": 80}],
                   "clusterIps": ["10.40.0.9"], "gatewayAddresses": ["%s"],
                   "endpoints": [{"address": "10.140.0.1", "ready": true}%s]}}
                """
                        .formatted(key.name(), service, gateway, secondEndpoint);
        return new Write.Update(key, Document.parse(manifest), Optional.empty());
    }

    /**
     * Returns a 24-bit timestamp in ticks of 0.1 ms, comparable between processes on this machine.
     */
    private static int nowTicks() {
        return (int) (System.nanoTime() / TICK_NANOS) & TICK_MASK;
    }

    private static String addressOf(int ticks) {
        return "10." + (ticks >> 16) + "." + ((ticks >> 8) & 0xff) + "." + (ticks & 0xff);
    }

    /**
     * Returns the age of the timestamp in an IPv4 address, or empty if the address encodes none.
     */
    static OptionalLong ageNanos(byte[] address) {
        if (address[0] != 10) {
            return OptionalLong.empty();
        }
        int ticks = ((address[1] & 0xff) << 16) | ((address[2] & 0xff) << 8) | (address[3] & 0xff);
        return OptionalLong.of(((nowTicks() - ticks) & TICK_MASK) * TICK_NANOS);
    }
}
