package dev.portolan.propagation.apply;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.cluster.AdoptionScope;
import dev.portolan.model.policy.FieldPointer;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The write that brings one object in one member cluster to its desired state, or the reason to
 * defer it. It has at most one of {@code apply} and {@code deletes}.
 *
 * @param newDriftBaseline for an object last written by an earlier leader, the differing field
 *     paths that do not count as drift
 * @param finding the write that the propagation controls prevent
 * @param holds the reasons for which the object keeps the dependencies of its namespace
 */
public record CopyPlan(
        Optional<Apply> apply,
        boolean deletes,
        Optional<String> waiting,
        Optional<Set<String>> newDriftBaseline,
        Optional<ControlFinding> finding,
        Set<DependencyHold> holds) {
    public CopyPlan {
        holds = Set.copyOf(holds);
    }

    public boolean writes() {
        return deletes || apply.isPresent();
    }

    CopyPlan withoutWrite() {
        return new CopyPlan(Optional.empty(), false, waiting, newDriftBaseline, finding, holds);
    }

    /** The kind of a write that is not a delete. */
    public enum Verb {
        /** A server-side apply of a manifest. */
        APPLY,
        /** A merge patch of the {@link KeepMark} or the {@link MutationMark}. */
        MARK,
        /** A merge patch that removes Portolan's metadata, and leaves the object to the member. */
        RELEASE
    }

    /**
     * One server-side apply, or one patch of a copy's metadata.
     *
     * @param body the manifest, without the term annotation
     * @param reason the text for the log: new, changed, or the drifted paths
     * @param cached the object in the informer cache on which the plan is based
     * @param autoscaled whether an autoscaler in the member owns the replica count
     * @param replicasPath the field names that lead to that count
     * @param ignored the fields whose live values are kept
     */
    public record Apply(
            ResourceKey key,
            Document body,
            String reason,
            Optional<Document> cached,
            boolean autoscaled,
            List<String> replicasPath,
            List<FieldPointer> ignored,
            Verb verb) {
        static final String NEW = "new";
        static final String CHANGED = "changed";

        /** Creates a server-side apply without ignored fields. */
        public Apply(
                ResourceKey key,
                Document body,
                String reason,
                Optional<Document> cached,
                boolean autoscaled) {
            this(
                    key,
                    body,
                    reason,
                    cached,
                    autoscaled,
                    DesiredState.SPEC_REPLICAS,
                    List.of(),
                    Verb.APPLY);
        }

        static Apply patch(
                Verb verb, ResourceKey key, Document patch, String reason, Document copy) {
            return new Apply(
                    key,
                    patch,
                    reason,
                    Optional.of(copy),
                    false,
                    DesiredState.SPEC_REPLICAS,
                    List.of(),
                    verb);
        }

        /**
         * Returns true for the apply of a new or changed manifest, as opposed to a repair or a
         * stop.
         */
        public boolean isRoutine() {
            return reason.equals(NEW) || reason.equals(CHANGED);
        }

        Apply with(Document newBody, String newReason, List<FieldPointer> newIgnored) {
            return new Apply(
                    key, newBody, newReason, cached, autoscaled, replicasPath, newIgnored, verb);
        }

        /** Returns the replica count in a version of the object, or a missing node. */
        JsonNode replicasIn(Document object) {
            return object.at(replicasPath.toArray(String[]::new));
        }

        /**
         * Returns the path of the field that an autoscaler owns, as the {@link DriftDetector} names
         * it.
         */
        Optional<String> autoscaledField() {
            return autoscaled ? Optional.of(String.join(".", replicasPath)) : Optional.empty();
        }

        /**
         * Returns the reason why this apply may not overwrite an existing object, if there is one.
         */
        public Optional<String> reasonToRefuse(Document existing, AdoptionScope adoption) {
            return new ApplyGuard(this, adoption).reasonToRefuse(existing);
        }
    }
}
