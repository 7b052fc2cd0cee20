package dev.portolan.chaos.tenants;

import static dev.portolan.chaos.tenants.SharedFederation.VICTIM;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The well-behaved tenant. Five times a second it updates a ConfigMap, then creates a Deployment,
 * waits for its Placement and deletes it. It never retries. Write latency is measured from the time
 * the round was due, to avoid coordinated omission.
 */
final class MeasuringTenant {
    static final Duration INTERVAL = Duration.ofMillis(200);
    private static final Logger LOG = LoggerFactory.getLogger(MeasuringTenant.class);
    private static final String PLACEMENTS =
            "/apis/" + TenantObject.PORTOLAN + "/namespaces/" + VICTIM + "/placements";

    private final TenantClient client;
    private final Consumer<String> findings;
    private int round;
    private double slowWriteMillis = Double.POSITIVE_INFINITY;

    record PhaseLatencies(
            int samples,
            double writeP50Millis,
            double writeP99Millis,
            double placementP50Millis,
            double placementP99Millis,
            double longestRoundMillis) {
        @Override
        public String toString() {
            return String.format(
                    Locale.ROOT,
                    "%d samples; write p50 %.1f, p99 %.1f ms; placement p50 %.1f, p99 %.1f ms;"
                            + " longest round %.0f ms",
                    samples,
                    writeP50Millis,
                    writeP99Millis,
                    placementP50Millis,
                    placementP99Millis,
                    longestRoundMillis);
        }
    }

    MeasuringTenant(TenantClient client, Consumer<String> findings) {
        this.client = client;
        this.findings = findings;
    }

    /** Logs slow writes from now on, so that they appear beside the attack that caused them. */
    void logWritesSlowerThan(double millis) {
        slowWriteMillis = millis;
    }

    PhaseLatencies measure(Duration duration) throws InterruptedException {
        List<Long> writes = new ArrayList<>();
        List<Long> placements = new ArrayList<>();
        List<Long> rounds = new ArrayList<>();
        long startNanos = System.nanoTime();
        for (long dueNanos = startNanos;
                System.nanoTime() - startNanos < duration.toNanos();
                dueNanos += INTERVAL.toNanos()) {
            TimeUnit.NANOSECONDS.sleep(dueNanos - System.nanoTime());
            round++;
            long beganNanos = System.nanoTime();
            try {
                client.merge(TenantObject.configMap(VICTIM, "counter", Integer.toString(round)))
                        .expect(200);
                writes.add(System.nanoTime() - dueNanos);
                if (writes.getLast() / 1e6 > slowWriteMillis) {
                    LOG.info("event=slow-write millis={}", writes.getLast() / 1_000_000);
                }
                placements.add(measurePlacementNanos());
                rounds.add(System.nanoTime() - beganNanos);
            } catch (IOException | RuntimeException e) {
                findings.accept("a request of the other tenant failed: " + e);
            }
        }
        return new PhaseLatencies(
                placements.size(),
                quantileMillis(writes, 0.5),
                quantileMillis(writes, 0.99),
                quantileMillis(placements, 0.5),
                quantileMillis(placements, 0.99),
                quantileMillis(rounds, 1));
    }

    private long measurePlacementNanos() throws IOException, InterruptedException {
        var deployment = TenantObject.deployment(VICTIM, "web-" + round, "2", "10m");
        String placement = deployment.name() + "-deployment";
        long startNanos = System.nanoTime();
        String revision =
                client.create(deployment).expect(201).json().text("metadata", "resourceVersion");
        client.watchUntil(PLACEMENTS, revision, placement);
        long nanos = System.nanoTime() - startNanos;
        client.get(PLACEMENTS + "/" + placement)
                .expect(200)
                .expectBodyContains("\"reason\":\"Placed\"");
        client.delete(deployment.path()).expect(200);
        return nanos;
    }

    private static double quantileMillis(List<Long> nanos, double quantile) {
        return nanos.isEmpty()
                ? Double.NaN
                : nanos.stream().sorted().toList().get((int) Math.ceil(quantile * nanos.size()) - 1)
                        / 1e6;
    }
}
