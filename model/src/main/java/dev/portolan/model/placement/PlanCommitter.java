package dev.portolan.model.placement;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.control.Term;
import dev.portolan.model.policy.QuotaLimit;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.Revision;

import java.util.List;
import java.util.Optional;

/**
 * Commits a scheduling decision as one entry of the replicated log. Applying the entry rechecks
 * reserved capacity, quotas and revisions, so concurrent schedulers cannot overcommit a cluster. It
 * never reruns the scheduler. Blocking and thread-safe.
 */
public interface PlanCommitter {
    /**
     * Commits or rejects a decision atomically.
     *
     * @throws dev.portolan.model.resource.StoreException if the store is unavailable or the outcome
     *     is unknown
     */
    Outcome commit(Commit commit);

    /**
     * A request to commit one decision.
     *
     * @param placement the complete Placement object to write
     * @param expected the revision of the Placement to replace; empty if it must not exist yet
     * @param workload the key of the placed object
     * @param workloadRevision the revision of that object which the scheduler saw
     * @param term the deciding leader's Raft term; the state machine rejects a term lower than one
     *     that it has seen
     */
    record Commit(
            ResourceKey key,
            Document placement,
            Optional<Revision> expected,
            ResourceKey workload,
            Revision workloadRevision,
            Term term) {}

    sealed interface Outcome {}

    /** The Placement was written at this revision. */
    record Committed(Revision revision) implements Outcome {}

    /** The capacity is no longer free, so the workload must be scheduled again. */
    record Refused(List<CapacityShortage> shortages) implements Outcome {
        public Refused {
            shortages = List.copyOf(shortages);
        }
    }

    /**
     * The plan would exceed the namespace's quotas, so the workload must be scheduled again. Lists
     * one violation for each limit.
     */
    record OverQuota(List<QuotaViolation> violations) implements Outcome {
        public OverQuota {
            violations = List.copyOf(violations);
        }
    }

    /** A quota limit, and the resources that the plan requested in its scope. */
    record QuotaViolation(QuotaLimit limit, ResourceVector requested) {
        /**
         * Returns a message such as {@code quota compute of namespace shop: 12 of 16 cpu used by
         * others, 6 asked for}.
         */
        @Override
        public String toString() {
            return limit.rejectionMessage(requested);
        }
    }

    /**
     * The Placement, the workload or a cluster was changed or deleted, or the term has ended. The
     * caller must read the state again.
     */
    record Stale(String message) implements Outcome {}

    /** A resource of which the plan requested more than a cluster has free. */
    record CapacityShortage(
            ClusterName cluster, String resource, ResourceVector requested, ResourceVector free) {}
}
