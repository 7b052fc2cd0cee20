package dev.portolan.daemon.telemetry;

import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.placement.PlacementDecider;
import dev.portolan.model.placement.PlanCommitter;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.StoreException;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;

import java.time.Duration;
import java.util.Locale;

/**
 * The Prometheus metrics of a control node's loops, collected by decorating the interfaces that
 * they call. Thread-safe.
 *
 * <ul>
 *   <li>{@code portolan_events_total}: events by object kind, type and reason. Every move,
 *       eviction, fencing, promotion and deletion emits one.
 *   <li>{@code portolan_decision_seconds}: the duration of a scheduling decision.
 *   <li>{@code portolan_commit_seconds}: the time to commit a decision, by outcome.
 *   <li>{@code portolan_leading}: 1 on the leader.
 *   <li>{@code portolan_revision}: the latest revision that this node has applied.
 * </ul>
 */
public final class PlacementMetrics {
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

    private final MeterRegistry registry;
    private final Timer decisionTimer;

    public PlacementMetrics(MeterRegistry registry) {
        this.registry = registry;
        this.decisionTimer =
                Timer.builder("portolan.decision")
                        .description("Duration of one scheduling decision.")
                        .serviceLevelObjectives(BUCKETS)
                        .register(registry);
    }

    /** Registers the gauges for leadership and the store's revision. */
    public void registerGauges(Leadership leadership, ResourceStore store) {
        Gauge.builder(
                        "portolan.leading",
                        leadership,
                        source -> source.leaderTerm().isPresent() ? 1 : 0)
                .description("1 if this node is the leader of the control cluster, otherwise 0.")
                .register(registry);
        Gauge.builder("portolan.revision", store, source -> source.revision().value())
                .description("Latest store revision that this node has applied.")
                .register(registry);
    }

    /** Wraps a sink to count its events. */
    public EventSink counted(EventSink sink) {
        return (object, severity, reason, message) -> {
            registry.counter(
                            "portolan.events",
                            "kind",
                            object.content().kind(),
                            "type",
                            severity.name(),
                            "reason",
                            reason)
                    .increment();
            sink.record(object, severity, reason, message);
        };
    }

    /** Wraps a scheduler to time its decisions. */
    public PlacementDecider timed(PlacementDecider decider) {
        return (fleet, request, now) ->
                decisionTimer.record(() -> decider.decide(fleet, request, now));
    }

    /**
     * Wraps a committer to time its commits. The {@code outcome} label is the lower-case name of
     * the result's class or of the failure's reason.
     */
    public PlanCommitter timed(PlanCommitter committer) {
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
                sample.stop(registry.timer("portolan.commit", "outcome", outcome));
            }
        };
    }
}
