package dev.portolan.model.placement;

import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import java.util.List;
import java.util.Optional;

/**
 * The contents of the store at one revision, for what-if queries, rebalancing and the replay of
 * past decisions. Immutable and thread-safe: a dry run returns a new state and never changes the
 * store.
 */
public interface StoreState {
    Revision revision();

    /** Returns the highest leader term applied so far. */
    Term term();

    /** Returns the number of objects. */
    int size();

    Optional<StoredObject> get(ResourceKey key);

    /** Returns the resource types that have at least one object. */
    List<ResourceType> types();

    /**
     * Returns the objects of a type in key order, from one namespace or, for {@link
     * Namespace#NONE}, from all.
     */
    List<StoredObject> list(ResourceType type, Namespace namespace);

    /** Returns the objects of all types in key order. */
    default List<StoredObject> listAll() {
        return types().stream().flatMap(type -> list(type, Namespace.NONE).stream()).toList();
    }

    /**
     * Lists objects as of a past revision. Returns empty if the revision is compacted or in the
     * future.
     */
    Optional<List<StoredObject>> listAt(
            ResourceType type, Namespace namespace, Revision pastRevision);

    /** Returns all changes after {@code from}, or empty if some have been compacted. */
    Optional<List<WatchEvent>> changesAfter(Revision from);

    /** Applies a transaction with the store's own rules. */
    DryRun<WriteOutcome> dryRun(List<Write> transaction);

    /** Commits a plan with the store's own checks of capacity, quotas and revisions. */
    DryRun<PlanCommitter.Outcome> dryRun(PlanCommitter.Commit commit);

    /**
     * The state after a write, and the outcome that the writer would get.
     *
     * @param events one event per changed object, in revision order; empty after a refusal
     */
    record DryRun<T>(StoreState next, T outcome, List<WatchEvent> events) {
        public DryRun {
            events = List.copyOf(events);
        }
    }
}
