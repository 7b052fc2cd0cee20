package dev.portolan.daemon.node;

import dev.portolan.config.PortolanConfig;
import dev.portolan.control.engines.ControlNode;
import dev.portolan.control.store.QuotaStore;
import dev.portolan.control.store.state.StorageUsage;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;

/** Wires the {@code storage} settings to the store, and publishes the store's size as metrics. */
final class StorageQuotas {
    private StorageQuotas() {}

    static QuotaStore enforce(
            PortolanConfig.Storage limits, ControlNode control, MeterRegistry registry) {
        Gauge.builder(
                        "portolan.store.objects",
                        control,
                        node -> node.state().usage().total().objects())
                .description("Objects that count against storage.total.objects.")
                .register(registry);
        Gauge.builder("portolan.store.bytes", control, node -> node.state().usage().total().bytes())
                .description("Bytes that count against storage.total.megabytes.")
                .register(registry);
        return new QuotaStore(
                control.store(),
                control::state,
                amount(limits.namespace()),
                amount(limits.total()));
    }

    private static StorageUsage.Amount amount(PortolanConfig.StorageLimit limit) {
        return new StorageUsage.Amount(limit.objects(), (long) limit.megabytes() << 20);
    }
}
