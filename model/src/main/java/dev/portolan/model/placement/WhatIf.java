package dev.portolan.model.placement;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.workload.WorkloadRef;

import java.util.List;
import java.util.Set;

/**
 * A what-if analysis that predicts how placements would change after hypothetical events. It writes
 * nothing. Blocking and thread-safe.
 */
@FunctionalInterface
public interface WhatIf {
    /**
     * Simulates all the events together.
     *
     * @throws IllegalArgumentException if a cluster or workload does not exist, or a joining
     *     cluster already exists
     */
    Outcome simulate(List<Hypothesis> hypotheses);

    /** A hypothetical event. */
    sealed interface Hypothesis {}

    /**
     * A cluster and its pods are lost for longer than any toleration. Protected volumes fail over
     * to the copy with the lowest lag.
     */
    record ClusterLost(ClusterName cluster) implements Hypothesis {}

    /** A reachable cluster is drained of all workloads that fit elsewhere. */
    record ClusterDrained(ClusterName cluster) implements Hypothesis {}

    /** A cluster joins, with the capacity given in the status of its MemberCluster. */
    record ClusterJoined(Document member) implements Hypothesis {}

    /** An object is created or updated. */
    record ObjectApplied(ResourceKey key, Document object) implements Hypothesis {}

    /** Only these namespaces are scheduled, which spares a query the decisions of all others. */
    record OnlyNamespaces(Set<Namespace> namespaces) implements Hypothesis {
        public OnlyNamespaces {
            namespaces = ImmutableCopy.of(namespaces);
        }
    }

    /** A workload is scaled to this number of replicas. */
    record WorkloadScaled(WorkloadRef workload, int replicas) implements Hypothesis {}

    /**
     * The predicted result.
     *
     * @param basedOn the store revision from which the simulation started
     * @param changes the placements that would change, sorted by workload
     */
    record Outcome(Revision basedOn, List<Change> changes) {
        public Outcome {
            changes = List.copyOf(changes);
        }
    }

    /**
     * The predicted change to one workload's placement.
     *
     * @param unplaced the number of replicas that would fit nowhere
     * @param reason a one-sentence summary of the decision
     */
    record Change(
            WorkloadRef workload,
            List<ClusterReplicas> before,
            List<ClusterReplicas> after,
            int unplaced,
            String reason) {
        public Change {
            before = List.copyOf(before);
            after = List.copyOf(after);
        }
    }
}
