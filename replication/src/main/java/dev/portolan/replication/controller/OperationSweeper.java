package dev.portolan.replication.controller;

import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.Write;
import dev.portolan.model.volume.RecoveryOperation;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Deletes finished RecoveryOperations that are old, or beyond the newest of their namespace. A move
 * or restore with a chosen name stays: a tool that applies it again would repeat it. The key has
 * only a namespace.
 */
record OperationSweeper(ReplicationControllers.Ports ports) implements Reconciler<ResourceKey> {
    private static final Duration MAX_AGE = Duration.ofDays(30);
    private static final int MAX_FINISHED = 250;

    private record Finished(StoredObject stored, Instant expiry) {}

    @Override
    public List<ResourceType> types() {
        return List.of(ResourceType.RECOVERY_OPERATIONS);
    }

    @Override
    public void observe(WatchEvent event, Consumer<ResourceKey> enqueue) {
        ResourceKey key = event.object().key();
        if (event.type() != WatchEvent.Type.DELETED
                && event.object().content().has("status", "completionTime")) {
            enqueue.accept(new ResourceKey(key.type(), key.namespace(), ""));
        }
    }

    @Override
    public ReconcileResult reconcile(ResourceKey key) {
        Instant now = ports.clock().instant();
        List<Finished> finished =
                ports.list(key.type(), key.namespace()).stream()
                        .flatMap(stored -> ifExpiring(stored).stream())
                        .sorted(Comparator.comparing(Finished::expiry))
                        .toList();
        List<Write> deletes = new ArrayList<>();
        for (Finished oldest : finished) {
            if (finished.size() - deletes.size() <= MAX_FINISHED && oldest.expiry().isAfter(now)) {
                return ReconcileResult.write(deletes)
                        .againAfter(Duration.between(now, oldest.expiry()));
            }
            deletes.add(Write.delete(oldest.stored().key(), oldest.stored().revision()));
        }
        return ReconcileResult.write(deletes);
    }

    private static Optional<Finished> ifExpiring(StoredObject stored) {
        return ObjectFields.tryRead(stored.content(), RecoveryOperation::read)
                .filter(operation ->
                        (operation.concernsBackups()
                                        || stored.content().has("metadata", "generateName"))
                                && ObjectFields.finalizers(stored.content()).isEmpty())
                .flatMap(operation -> operation.status().completionTime())
                .map(time -> new Finished(stored, time.plus(MAX_AGE)));
    }
}
