package dev.portolan.api.kube.verb;

import dev.portolan.api.flow.RequestCost;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import java.util.Optional;

/**
 * Store operations for read-modify-write loops with optimistic concurrency. The first attempt reads
 * this node's local copy, because the revision precondition of the write detects stale data. Writes
 * are charged to the caller's flow-control account.
 */
final class OptimisticStore {
    /** The number of attempts before a conflict is returned to the client. */
    static final int MAX_ATTEMPTS = 6;

    private final ResourceStore store;

    OptimisticStore(ResourceStore store) {
        this.store = store;
    }

    /**
     * Reads an object. Attempt 0 uses the local copy if that has the object; all other reads are
     * linearizable.
     */
    Optional<StoredObject> readForAttempt(ResourceKey key, int attempt) {
        Optional<StoredObject> local = attempt == 0 ? store.getLocal(key) : Optional.empty();
        Optional<StoredObject> found = local.or(() -> store.get(key, ReadConsistency.LINEARIZABLE));
        found.ifPresent(object -> RequestCost.lockIfLargeObject(object.content()::weight));
        return found;
    }

    /** Reads an object that the request does not write from this node's copy. */
    Optional<StoredObject> readLocal(ResourceKey key) {
        return store.getLocal(key);
    }

    /**
     * Creates an object and returns it, or empty if a parent was changed or deleted concurrently.
     *
     * @throws ApiException 409 if it already exists
     */
    Optional<StoredObject> tryCreate(Write.Create create) {
        RequestCost.chargeWrite(create.content()::weight);
        return switch (store.write(create)) {
            case WriteOutcome.Written written -> Optional.of(written.singleObject());
            case WriteOutcome.AlreadyExists _ -> throw ApiErrors.alreadyExists(create.key());
            case WriteOutcome.NotFound _, WriteOutcome.Conflict _ -> Optional.empty();
        };
    }

    /**
     * Replaces an object and returns its new state, or empty if it was changed or deleted
     * concurrently.
     */
    Optional<StoredObject> tryReplace(StoredObject old, Document content) {
        RequestCost.chargeWrite(content::weight);
        return tryWrite(Write.replace(old, content));
    }

    /**
     * Removes an object and returns its last state, or empty if it was changed or deleted
     * concurrently.
     */
    Optional<StoredObject> tryRemove(StoredObject old) {
        // No content enters the log, but the watchers on every node read the last state.
        RequestCost.chargeWrite(() -> old.content().weight() / 4);
        return tryWrite(Write.delete(old.key(), old.revision()));
    }

    private Optional<StoredObject> tryWrite(Write write) {
        return switch (store.write(write)) {
            case WriteOutcome.Written written -> Optional.of(written.singleObject());
            case WriteOutcome.Conflict ignored -> Optional.empty();
            case WriteOutcome.NotFound ignored -> Optional.empty();
            case WriteOutcome.AlreadyExists ignored -> Optional.empty();
        };
    }

    /** Returns the result of a dry-run create, which has no revision. */
    static StoredObject dryRunObject(ResourceKey key, Document content) {
        return new StoredObject(key, Revision.ZERO, Revision.ZERO, content);
    }
}
