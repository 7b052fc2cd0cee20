package dev.portolan.dns.plugin.kubernetes;

import dev.portolan.discovery.service.ServiceName;
import dev.portolan.dns.kubernetes.ClusterIndexUpdater;
import dev.portolan.dns.kubernetes.KubernetesSource;
import dev.portolan.dns.plugin.PluginServices;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import io.micrometer.core.instrument.Timer;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeParseException;
import java.util.stream.IntStream;

/**
 * Forwards watch events to a {@link ClusterIndexUpdater} and measures DNS programming latency: the
 * time from a change to a headless service's pods until DNS reflects it. Kubernetes writes the
 * start time to an annotation on the EndpointSlices of services with a selector.
 */
final class ProgrammingLatencyRecorder implements KubernetesSource.Listener {
    private static final String TRIGGER_TIME_ANNOTATION =
            "endpoints.kubernetes.io/last-change-trigger-time";
    private static final String SERVICE_NAME_LABEL = "kubernetes.io/service-name";

    /** Histogram buckets that start at 1 ms and double. */
    private static final Duration[] BUCKETS =
            IntStream.range(0, 20)
                    .mapToObj(i -> Duration.ofMillis(1L << i))
                    .toArray(Duration[]::new);

    private final ClusterIndexUpdater updater;
    private final InstantSource clock;
    private final Timer headlessLatency;

    ProgrammingLatencyRecorder(ClusterIndexUpdater updater, PluginServices services) {
        this.updater = updater;
        this.clock = services.clock();
        this.headlessLatency =
                Timer.builder("coredns_kubernetes_dns_programming_duration")
                        .description("Time from an endpoint change until DNS responses reflect it.")
                        .tag("service_kind", "headless_with_selector")
                        .serviceLevelObjectives(BUCKETS)
                        .register(services.registry());
    }

    @Override
    public void onUpsert(ResourceType type, Document object) {
        boolean afterInitialSync = updater.isSynced();
        updater.onUpsert(type, object);
        if (afterInitialSync && type.equals(ResourceType.ENDPOINT_SLICES)) {
            recordLatency(object);
        }
    }

    @Override
    public void onDelete(ResourceKey key) {
        updater.onDelete(key);
    }

    @Override
    public void onSynced() {
        updater.onSynced();
    }

    private void recordLatency(Document slice) {
        String triggerTime = slice.text("metadata", "annotations", TRIGGER_TIME_ANNOTATION);
        String service = slice.text("metadata", "labels", SERVICE_NAME_LABEL);
        if (triggerTime.isEmpty()
                || !updater.index().isHeadless(new ServiceName(slice.namespace(), service))) {
            return;
        }
        try {
            headlessLatency.record(Duration.between(Instant.parse(triggerTime), clock.instant()));
        } catch (DateTimeParseException e) {
            // Kubernetes did not write this malformed annotation, so there is nothing to measure.
            return;
        }
    }
}
