package dev.portolan.telemetry;

import dev.portolan.control.engines.ControlNode;
import dev.portolan.control.store.state.FederationState;
import dev.portolan.model.resource.StoreException;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;

/**
 * The gauges of leadership and quorum. A background thread probes the quorum with a linearizable
 * read, which means the same on every engine; a scrape never waits for it. Thread-safe.
 */
final class ControlMetrics implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ControlMetrics.class);
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(5);

    /** The time without a quorum after which the local state is stale. Elections are shorter. */
    private static final Duration STALE_AFTER = Duration.ofSeconds(30);

    private final ControlNode control;
    private final InstantSource clock;
    private final Runnable afterProbe;
    private final Thread thread = Thread.ofVirtual().name("quorum-probe").unstarted(this::run);

    // Written by the probe thread.
    private volatile boolean hasQuorum;
    private volatile Instant confirmedAt = Instant.EPOCH;
    private volatile int nodes;

    private ControlMetrics(ControlNode control, InstantSource clock, Runnable afterProbe) {
        this.control = control;
        this.clock = clock;
        this.afterProbe = afterProbe;
    }

    /**
     * Registers the gauges, and probes until closed. {@code afterProbe} is for periodic cleanup.
     */
    static ControlMetrics start(
            MeterRegistry registry, ControlNode control, InstantSource clock, Runnable afterProbe) {
        var metrics = new ControlMetrics(control, clock, afterProbe);
        Gauge.builder(
                        "portolan.leading",
                        () -> control.leadership().leaderTerm().isPresent() ? 1 : 0)
                .description("1 if this node is the leader of the control cluster, otherwise 0.")
                .register(registry);
        Gauge.builder("portolan.term", () -> control.state().term().value())
                .description("Term of the latest leader that this node knows.")
                .register(registry);
        Gauge.builder("portolan.revision", () -> control.state().revision().value())
                .description("Latest store revision that this node has applied.")
                .register(registry);
        Gauge.builder("portolan.quorum", () -> metrics.hasQuorum ? 1 : 0)
                .description("1 if this node's last linearizable read succeeded, otherwise 0.")
                .register(registry);
        Gauge.builder("portolan.control.nodes", () -> metrics.nodes)
                .description("Nodes that belong to the control cluster.")
                .register(registry);
        metrics.thread.start();
        return metrics;
    }

    /** Returns the local state, unless it is stale and would contradict that of the other nodes. */
    Optional<FederationState> currentState() {
        return clock.instant().isBefore(confirmedAt.plus(STALE_AFTER))
                ? Optional.of(control.state())
                : Optional.empty();
    }

    private void run() {
        try {
            while (true) {
                probe();
                afterProbe.run();
                Thread.sleep(PROBE_INTERVAL);
            }
        } catch (InterruptedException e) {
            LOG.debug("event=quorum-probe-stopped");
        }
    }

    private void probe() {
        hasQuorum = control.store().hasQuorum();
        if (hasQuorum) {
            confirmedAt = clock.instant();
            try {
                nodes = control.cluster().nodes().nodes().size();
            } catch (StoreException e) {
                LOG.debug("event=node-count-stale reason=\"{}\"", e.getMessage());
            }
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
