package dev.portolan.integrations.vault;

import dev.portolan.controller.Controller;
import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/**
 * Checks on every node that Vault would let it start again. A running node needs nothing from
 * Vault, so an expired token would otherwise show only at the next restart.
 */
public final class VaultProbe implements Reconciler<ResourceKey> {
    private static final Logger LOG = LoggerFactory.getLogger(VaultProbe.class);
    private static final Duration INTERVAL = Duration.ofSeconds(30);

    /** A request to Vault that throws if it fails. */
    @FunctionalInterface
    public interface Check {
        void run() throws IOException;
    }

    private final Check check;
    private volatile boolean healthy = true;

    private VaultProbe(Check check) {
        this.check = check;
    }

    /** Returns the controller, and registers the gauge {@code portolan_vault_healthy}. */
    public static Controller<ResourceKey> of(Check check, MeterRegistry registry) {
        var probe = new VaultProbe(check);
        Gauge.builder("portolan.vault.healthy", () -> probe.healthy ? 1 : 0)
                .description("1 while Vault accepts this node's token, and decrypts its key file.")
                .register(registry);
        return Controller.of("vault-probe", Controller.Concurrency.PER_KEY, _ -> probe);
    }

    @Override
    public List<ResourceStore.Subscription> subscribe(Consumer<ResourceKey> enqueue) {
        enqueue.accept(ResourceKey.of(ResourceType.NAMESPACES, Namespace.SYSTEM.name()));
        return List.of();
    }

    @Override
    public ReconcileResult reconcile(ResourceKey key) {
        try {
            check.run();
            healthy = true;
        } catch (IOException | RuntimeException e) {
            LOG.warn("event=vault-unavailable reason=\"{}\"", e.getMessage());
            healthy = false;
        }
        return ReconcileResult.after(INTERVAL);
    }
}
