package dev.portolan.telemetry;

import dev.portolan.model.control.EventSink;
import dev.portolan.model.placement.PlacementDecider;
import dev.portolan.model.placement.PlanCommitter;
import dev.portolan.model.resource.StoreException;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;

import java.time.Duration;
import java.util.HashSet;
import java.util.Locale;
import java.util.Set;

/** The metrics of events, scheduling decisions and their commits. Thread-safe. */
final class PlacementMetrics {
    /** Histogram buckets, from a typical decision to the first one in a large federation. */
    private static final Duration[] BUCKETS = {
        Duration.ofNanos(100_000),
        Duration.ofNanos(250_000),
        Duration.ofNanos(500_000),
        Duration.ofMillis(1),
        Duration.ofMillis(5),
        Duration.ofMillis(25),
        Duration.ofMillis(100)
    };

    /** The number of kinds that get their own series. CRDs can add any number of kinds. */
    static final int MAX_KINDS = 50;

    private final Set<String> namedKinds = new HashSet<>(); // guarded by this
    private final MeterRegistry registry;
    private final Timer decisionTimer;

    PlacementMetrics(MeterRegistry registry) {
        this.registry = registry;
        this.decisionTimer =
                Timer.builder("portolan.decision")
                        .description("Duration of one scheduling decision.")
                        .serviceLevelObjectives(BUCKETS)
                        .register(registry);
    }

    /** Wraps a sink to count its events. */
    EventSink counted(EventSink sink) {
        return (object, severity, reason, message) -> {
            Counter.builder("portolan.events")
                    .description("Kubernetes events that the loops have recorded.")
                    .tag("kind", kindLabel(object.content().kind()))
                    .tag("type", severity.name())
                    .tag("reason", reason)
                    .register(registry)
                    .increment();
            sink.record(object, severity, reason, message);
        };
    }

    private synchronized String kindLabel(String kind) {
        if (namedKinds.size() < MAX_KINDS) {
            namedKinds.add(kind);
        }
        return namedKinds.contains(kind) ? kind : "(other)";
    }

    /** Wraps a scheduler to time its decisions. */
    PlacementDecider timed(PlacementDecider decider) {
        return (fleet, request, now) ->
                decisionTimer.record(() -> decider.decide(fleet, request, now));
    }

    /**
     * Wraps a committer to time its commits. The {@code outcome} label is the lower-case name of
     * the result's class or of the failure's reason.
     */
    PlanCommitter timed(PlanCommitter committer) {
        return commit -> {
            Timer.Sample sample = Timer.start(registry);
            String outcome = "failed";
            try {
                PlanCommitter.Outcome result = committer.commit(commit);
                outcome = result.getClass().getSimpleName().toLowerCase(Locale.ROOT);
                return result;
            } catch (StoreException e) {
                outcome = e.reason().name().toLowerCase(Locale.ROOT);
                throw e;
            } finally {
                sample.stop(
                        LatencyTimers.builder(
                                        "portolan.commit", "Time to commit a scheduling decision.")
                                .tag("outcome", outcome)
                                .register(registry));
            }
        };
    }
}
