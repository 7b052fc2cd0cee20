package dev.portolan.daemon.telemetry;

import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.volume.ProtectedApplication;
import dev.portolan.model.volume.ReplicaStatus;
import dev.portolan.model.volume.ReplicationPolicy;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * The Prometheus metrics {@code portolan_dr_*} of protected applications. Every node derives them
 * from its local copy of the store, so the lag keeps growing while agents or the leader are silent.
 */
public final class RecoveryMetrics implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RecoveryMetrics.class);
    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(5);

    private enum Metric {
        PROTECTED("protected", "1 if enough members hold a complete copy, otherwise 0."),
        LAG("lag.seconds", "Age of a replica's newest snapshot, as last written to the status."),
        RPO_TARGET("rpo.target.seconds", "Recovery point objective of the application's policy."),
        RECOVERY("last.recovery.seconds", "Duration of the last failover or planned move."),
        DRILL_TIMESTAMP("last.drill.timestamp.seconds", "Unix time at which the last drill ended."),
        DRILL_PASSED("last.drill.passed", "1 if the last drill's copy became ready, otherwise 0."),
        DRILL("last.drill.seconds", "Time until the last drill's copy was ready."),
        DRILL_DATA_AGE(
                "last.drill.data.age.seconds", "Age of the data that the last drill restored."),
        LOSS(
                "last.recovery.max.loss.seconds",
                "Upper bound of the writes lost in the last recovery.");

        private final String suffix;
        private final String description;

        Metric(String suffix, String description) {
            this.suffix = suffix;
            this.description = description;
        }
    }

    private record Sample(Metric metric, Tags tags, double value) {}

    private final ResourceStore store;
    private final InstantSource clock;
    private final Map<Metric, MultiGauge> gauges = new EnumMap<>(Metric.class);
    private final Thread thread = Thread.ofVirtual().name("recovery-metrics").unstarted(this::run);

    private RecoveryMetrics(MeterRegistry registry, ResourceStore store, InstantSource clock) {
        this.store = store;
        this.clock = clock;
        for (Metric metric : Metric.values()) {
            gauges.put(
                    metric,
                    MultiGauge.builder("portolan.dr." + metric.suffix)
                            .description(metric.description)
                            .register(registry));
        }
    }

    /** Registers the gauges, and refreshes them in the background until closed. */
    public static RecoveryMetrics start(
            MeterRegistry registry, ResourceStore store, InstantSource clock) {
        var metrics = new RecoveryMetrics(registry, store, clock);
        metrics.thread.start();
        return metrics;
    }

    private void run() {
        try {
            while (true) {
                try {
                    refresh();
                } catch (StoreException e) {
                    LOG.debug("event=recovery-metrics-stale reason=\"{}\"", e.getMessage());
                }
                Thread.sleep(REFRESH_INTERVAL);
            }
        } catch (InterruptedException e) {
            LOG.debug("event=recovery-metrics-stopped");
        }
    }

    private void refresh() {
        List<Sample> samples = new ArrayList<>();
        for (StoredObject stored :
                store.list(
                                ResourceType.PROTECTED_APPLICATIONS,
                                Namespace.NONE,
                                ReadConsistency.LOCAL)
                        .items()) {
            try {
                samples.addAll(samplesOf(ProtectedApplication.read(stored.content())));
            } catch (DocumentException e) {
                LOG.debug(
                        "event=unreadable object=\"{}\" reason=\"{}\"",
                        stored.key(),
                        e.getMessage());
            }
        }
        gauges.forEach((metric, gauge) ->
                gauge.register(
                        samples.stream()
                                .filter(sample -> sample.metric() == metric)
                                .<MultiGauge.Row<?>>map(
                                        sample -> MultiGauge.Row.of(sample.tags(), sample.value()))
                                .toList(),
                        true));
    }

    private List<Sample> samplesOf(ProtectedApplication application) {
        ProtectedApplication.Status status = application.status();
        Tags tags =
                Tags.of(
                        "namespace",
                        application.namespace().name(),
                        "application",
                        application.name());
        List<Sample> samples = new ArrayList<>();
        samples.add(new Sample(Metric.PROTECTED, tags, status.phase().equals("Protected") ? 1 : 0));
        for (ReplicaStatus replica : status.replicas()) {
            replica.cutTime()
                    .ifPresent(time ->
                            samples.add(
                                    new Sample(
                                            Metric.LAG,
                                            tags.and("member", replica.member().value()),
                                            seconds(Duration.between(time, clock.instant())))));
        }
        store.get(
                        ResourceKey.of(
                                ResourceType.REPLICATION_POLICIES, application.spec().policyRef()),
                        ReadConsistency.LOCAL)
                .map(policy -> ReplicationPolicy.read(policy.content()).spec().rpoDuration())
                .ifPresent(rpo -> samples.add(new Sample(Metric.RPO_TARGET, tags, seconds(rpo))));
        status.lastRecovery()
                .ifPresent(recovery -> {
                    Tags typed = tags.and("type", recovery.type().name());
                    samples.add(
                            new Sample(
                                    Metric.RECOVERY, typed, recovery.durationSeconds().orElse(0L)));
                    samples.add(
                            new Sample(Metric.LOSS, typed, recovery.maxLossSeconds().orElse(0L)));
                });
        status.lastDrill()
                .ifPresent(drill -> {
                    samples.add(
                            new Sample(
                                    Metric.DRILL_TIMESTAMP,
                                    tags,
                                    (double) drill.time().getEpochSecond()));
                    samples.add(new Sample(Metric.DRILL_PASSED, tags, drill.passed() ? 1 : 0));
                    if (drill.passed()) {
                        samples.add(
                                new Sample(Metric.DRILL, tags, (double) drill.durationSeconds()));
                        samples.add(
                                new Sample(
                                        Metric.DRILL_DATA_AGE,
                                        tags,
                                        drill.dataAgeSeconds().orElse(0L)));
                    }
                });
        return samples;
    }

    private static double seconds(Duration duration) {
        return Math.max(0, duration.toMillis()) / 1000.0;
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
