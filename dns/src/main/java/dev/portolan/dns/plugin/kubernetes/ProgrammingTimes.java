package dev.portolan.dns.plugin.kubernetes;

import dev.portolan.discovery.ServiceName;
import dev.portolan.dns.kubernetes.ClusterFeed;
import dev.portolan.dns.kubernetes.KubernetesSource;
import dev.portolan.dns.plugin.Services;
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
 * Forwards watch events to a {@link ClusterFeed} and measures DNS programming latency: the time from a change to a headless service's pods until DNS reflects it. Kubernetes writes the start time to an annotation on the EndpointSlices of services with a selector.
 */
final class ProgrammingTimes implements KubernetesSource.Listener {
    private static final String CHANGED = "endpoints.kubernetes.io/last-change-trigger-time";
    private static final String SERVICE = "kubernetes.io/service-name";

    /**
 * Histogram buckets that start at 1 ms and double.
 */
    private static final Duration[] BUCKETS =
            IntStream.range(0, 20)
                    .mapToObj(i -> Duration.ofMillis(1L << i))
                    .toArray(Duration[]::new);

    private final ClusterFeed feed;
    private final InstantSource clock;
    private final Timer headless;

    ProgrammingTimes(ClusterFeed feed, Services services) {
        this.feed = feed;
        this.clock = services.clock();
        this.headless =
                Timer.builder("coredns_kubernetes_dns_programming_duration")
                        .description("Time from an endpoint change until DNS responses reflect it.")
                        .tag("service_kind", "headless_with_selector")
                        .serviceLevelObjectives(BUCKETS)
                        .register(services.registry());
    }

    @Override
    public void present(ResourceType type, Document object) {
        boolean isChange = feed.isSynced();
        feed.present(type, object);
        if (isChange && type.equals(ResourceType.ENDPOINT_SLICES)) {
            measure(object);
        }
    }

    @Override
    public void gone(ResourceKey key) {
        feed.gone(key);
    }

    @Override
    public void synced() {
        feed.synced();
    }

    private void measure(Document slice) {
        String changed = slice.text("metadata", "annotations", CHANGED);
        String service = slice.text("metadata", "labels", SERVICE);
        if (changed.isEmpty()
                || !feed.index().isHeadless(new ServiceName(slice.namespace(), service))) {
            return;
        }
        try {
            headless.record(Duration.between(Instant.parse(changed), clock.instant()));
        } catch (DateTimeParseException e) {
            // Kubernetes did not write this malformed annotation, so there is nothing to measure.
            return;
        }
    }
}
