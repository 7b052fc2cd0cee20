package dev.portolan.control.store.state;

import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Applies {@link StoreCommand.Transact} atomically: all preconditions are checked before the first
 * write.
 */
final class TransactionHandler {
    private TransactionHandler() {}

    static StateTransition apply(FederationState state, StoreCommand.Transact transact) {
        // The writes have distinct keys, so no write affects another's precondition.
        List<Optional<StoredObject>> currentObjects = new ArrayList<>(transact.writes().size());
        for (Write write : transact.writes()) {
            Optional<StoredObject> actual = state.get(write.key());
            currentObjects.add(actual);
            Optional<WriteOutcome> refusal = checkPrecondition(state, write, actual);
            if (refusal.isPresent()) {
                return new StateTransition(
                        state, new StoreResult.WriteResult(refusal.get()), List.of());
            }
        }
        FederationState next = state;
        List<StoredObject> objects = new ArrayList<>(currentObjects.size());
        List<WatchEvent> events = new ArrayList<>(currentObjects.size());
        for (int i = 0; i < currentObjects.size(); i++) {
            Write write = transact.writes().get(i);
            // An earlier write of the transaction may have changed a Removal.
            Optional<StoredObject> before =
                    write.key().type().equals(ResourceType.REMOVALS)
                            ? next.get(write.key())
                            : currentObjects.get(i);
            Optional<FederationState.Change> change = applyWrite(next, write, before, events);
            if (change.isPresent()) {
                next = change.get().next();
                events.add(change.get().event());
                objects.add(change.get().event().object());
            } else {
                objects.add(before.orElseThrow());
            }
        }
        return new StateTransition(
                next,
                new StoreResult.WriteResult(new WriteOutcome.Written(next.revision(), objects)),
                events);
    }

    private static Optional<WriteOutcome> checkPrecondition(
            FederationState state, Write write, Optional<StoredObject> actual) {
        return switch (write) {
            case Write.Create create ->
                    actual.isPresent()
                            ? Optional.of(new WriteOutcome.AlreadyExists(actual.get()))
                            : checkParents(state, create);
            case Write.Update update -> checkRevision(write.key(), actual, update.expected());
            case Write.Delete delete -> checkRevision(write.key(), actual, delete.expected());
        };
    }

    private static Optional<WriteOutcome> checkParents(FederationState state, Write.Create create) {
        for (Map.Entry<ResourceKey, Revision> parent : create.parents().entrySet()) {
            ResourceKey key = parent.getKey();
            Optional<WriteOutcome> refusal =
                    checkRevision(key, state.get(key), Optional.of(parent.getValue()));
            if (refusal.isPresent()) {
                return refusal;
            }
        }
        return Optional.empty();
    }

    private static Optional<WriteOutcome> checkRevision(
            ResourceKey key, Optional<StoredObject> actual, Optional<Revision> expected) {
        if (actual.isEmpty()) {
            return Optional.of(new WriteOutcome.NotFound(key));
        }
        return expected.filter(revision -> !revision.equals(actual.get().revision()))
                .map(revision -> new WriteOutcome.Conflict(actual.get(), revision));
    }

    /** Applies one write. Returns empty for an update that changes nothing. */
    private static Optional<FederationState.Change> applyWrite(
            FederationState state,
            Write write,
            Optional<StoredObject> before,
            List<WatchEvent> events) {
        return switch (write) {
            case Write.Create create ->
                    Optional.of(state.put(create.key(), before, create.content()));
            case Write.Update update ->
                    before.orElseThrow().content().isSameJson(update.content())
                            ? Optional.empty()
                            : Optional.of(
                                    RemovalRecorder.beforeWrite(
                                                    state,
                                                    before.get(),
                                                    Optional.of(update.content()),
                                                    events)
                                            .put(update.key(), before, update.content()));
            case Write.Delete delete ->
                    Optional.of(
                            RemovalRecorder.beforeWrite(
                                            state, before.orElseThrow(), Optional.empty(), events)
                                    .remove(before.orElseThrow()));
        };
    }
}
