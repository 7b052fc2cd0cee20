package dev.portolan.daemon.node;

import dev.portolan.config.PortolanConfig;
import dev.portolan.control.engines.ControlNode;
import dev.portolan.control.store.QuotaEnforcer;
import dev.portolan.control.store.state.StorageUsage;
import dev.portolan.model.resource.ResourceStore;

/** Wires the {@code storage} settings to the store. */
final class StorageQuotas {
    private StorageQuotas() {}

    static QuotaEnforcer enforce(
            PortolanConfig.Storage limits, ControlNode control, ResourceStore store) {
        return new QuotaEnforcer(
                store, control::state, amount(limits.namespace()), amount(limits.total()));
    }

    private static StorageUsage.Amount amount(PortolanConfig.StorageLimit limit) {
        return new StorageUsage.Amount(limit.objects(), (long) limit.megabytes() << 20);
    }
}
