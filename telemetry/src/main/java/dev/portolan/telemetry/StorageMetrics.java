package dev.portolan.telemetry;

import dev.portolan.config.PortolanConfig;
import dev.portolan.control.store.state.FederationState;
import dev.portolan.control.store.state.StorageUsage;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.telemetry.GaugeSamples.Family;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;

import java.util.Map;
import java.util.function.Supplier;

/**
 * The gauges {@code portolan_store_*} that compare the store's size with its limits. Thread-safe.
 */
record StorageMetrics(Supplier<FederationState> states, PortolanConfig.Storage limits)
        implements MultiCollector {
    private static final int FULLEST_NAMESPACES = 10;

    private static final Family OBJECTS =
            new Family(
                    "portolan_store_objects", "Objects that count against storage.total.objects.");
    private static final Family BYTES =
            new Family("portolan_store_bytes", "Bytes that count against storage.total.megabytes.");
    private static final Family OBJECT_LIMIT =
            new Family("portolan_store_limit_objects", "Value of storage.total.objects.");
    private static final Family BYTE_LIMIT =
            new Family("portolan_store_limit_bytes", "Value of storage.total.megabytes, in bytes.");
    private static final Family NAMESPACE_USAGE =
            new Family(
                    "portolan_store_namespace_usage_ratio",
                    "Used share of the nearer storage.namespace limit, for the fullest"
                            + " namespaces.");

    @Override
    public MetricSnapshots collect() {
        FederationState state = states.get();
        var samples = new GaugeSamples();
        samples.add(OBJECTS, Labels.EMPTY, (double) state.usage().total().objects());
        samples.add(BYTES, Labels.EMPTY, (double) state.usage().total().bytes());
        samples.add(OBJECT_LIMIT, Labels.EMPTY, limits.total().objects());
        samples.add(BYTE_LIMIT, Labels.EMPTY, bytes(limits.total()));
        state.list(ResourceType.NAMESPACES, Namespace.NONE).stream()
                .map(stored -> new Namespace(stored.key().name()))
                .filter(namespace -> !namespace.equals(Namespace.SYSTEM))
                .map(namespace ->
                        Map.entry(namespace.name(), usedShare(state.usage().in(namespace))))
                .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                .limit(FULLEST_NAMESPACES)
                .forEach(usage ->
                        samples.add(
                                NAMESPACE_USAGE,
                                Labels.of("namespace", usage.getKey()),
                                usage.getValue()));
        return samples.toSnapshots();
    }

    private double usedShare(StorageUsage.Amount used) {
        return Math.max(
                (double) used.objects() / limits.namespace().objects(),
                used.bytes() / bytes(limits.namespace()));
    }

    private static double bytes(PortolanConfig.StorageLimit limit) {
        return limit.megabytes() * 1024.0 * 1024.0;
    }
}
