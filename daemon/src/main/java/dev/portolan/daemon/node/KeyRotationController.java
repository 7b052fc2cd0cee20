package dev.portolan.daemon.node;

import dev.portolan.control.store.encryption.EncryptionStatus;
import dev.portolan.control.store.encryption.KeyRotation;
import dev.portolan.controller.Controller;
import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** Runs the {@link KeyRotation} on every node. It polls, because a key file has no watch. */
record KeyRotationController(KeyRotation rotation) implements Reconciler<ResourceKey> {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    static Controller<ResourceKey> of(KeyRotation rotation) {
        return Controller.of(
                        "key-rotation",
                        Controller.Concurrency.PER_KEY,
                        _ -> new KeyRotationController(rotation))
                .withMaxBackoff(INTERVAL);
    }

    @Override
    public List<ResourceStore.Subscription> subscribe(Consumer<ResourceKey> enqueue) {
        enqueue.accept(EncryptionStatus.KEY);
        return List.of();
    }

    @Override
    public ReconcileResult reconcile(ResourceKey key) {
        rotation.step();
        return ReconcileResult.after(INTERVAL);
    }
}
