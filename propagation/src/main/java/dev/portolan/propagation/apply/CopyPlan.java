package dev.portolan.propagation.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Sets;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.cluster.AdoptionScope;
import dev.portolan.model.cluster.RemovalCause;
import dev.portolan.model.cluster.TemplateRef;
import dev.portolan.model.placement.CopyProblem;
import dev.portolan.model.policy.FieldPointer;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.ResourceKey;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The next step for one object in one member cluster, and the observations that go with it.
 *
 * @param remainder the reason why a write does not yet bring the object to its desired state
 * @param newDriftBaseline for an object last written by an earlier leader, the differing field
 *     paths that do not count as drift
 * @param finding the obstacle to report in an event
 * @param holds the reasons for which the object keeps the dependencies of its namespace
 */
@RecordBuilder
public record CopyPlan(
        Action action,
        Optional<Wait> remainder,
        Optional<Set<String>> newDriftBaseline,
        Optional<ControlFinding> finding,
        Set<DependencyHold> holds)
        implements CopyPlanBuilder.With {
    static final CopyPlan NOTHING = of(new Nothing());

    /** The one thing to do. */
    public sealed interface Action {}

    /** The deletion of the copy of one template. */
    public record Delete(TemplateRef template, RemovalCause cause) implements Action {}

    /**
     * A write that is deferred.
     *
     * @param needsTimer false if the change that ends the wait also wakes the object
     */
    public record Wait(String reason, boolean needsTimer, CopyProblem.Reason kind)
            implements Action {
        Wait(String reason, boolean needsTimer) {
            this(reason, needsTimer, CopyProblem.Reason.Waiting);
        }

        Wait(String reason) {
            this(reason, true);
        }
    }

    /** The action for an object that is in its desired state. */
    public record Nothing() implements Action {}

    public CopyPlan {
        holds = ImmutableCopy.of(holds);
    }

    static CopyPlan of(Action action) {
        return new CopyPlan(action, Optional.empty(), Optional.empty(), Optional.empty(), Set.of());
    }

    static CopyPlan waitFor(String reason) {
        return of(new Wait(reason));
    }

    /** Returns a wait that is reported in an event. */
    static CopyPlan waitFor(ControlFinding.Kind kind, String reason) {
        return waitFor(reason).reporting(Optional.of(new ControlFinding(kind, reason)));
    }

    public Optional<Apply> apply() {
        return action instanceof Apply apply ? Optional.of(apply) : Optional.empty();
    }

    public boolean deletes() {
        return action instanceof Delete;
    }

    public boolean writes() {
        return deletes() || action instanceof Apply;
    }

    /** Returns the reason why the object is not in its desired state after this step. */
    public Optional<Wait> waiting() {
        return action instanceof Wait wait ? Optional.of(wait) : remainder;
    }

    /** Returns the plan with a reason to wait, unless it has one. */
    CopyPlan thenWaiting(Wait wait) {
        return writes()
                ? withRemainder(Optional.of(remainder.orElse(wait)))
                : withAction(waiting().orElse(wait)).withRemainder(Optional.empty());
    }

    /** Returns the plan with a finding, unless it has one. */
    CopyPlan reporting(Optional<ControlFinding> found) {
        return withFinding(finding.or(() -> found));
    }

    CopyPlan holding(DependencyHold hold) {
        return withHolds(Sets.union(holds, Set.of(hold)));
    }

    /** Returns the step that comes before this one, with the same observations. */
    CopyPlan precededBy(Action first) {
        return new CopyPlan(first, waiting(), newDriftBaseline, finding, holds);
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
            Verb verb)
            implements Action {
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
            return !ClaimRetention.isStopped(body)
                    && cached.filter(copy -> ManagedMetadata.isWrittenFrom(copy, body)).isEmpty();
        }

        /** Returns true if the write takes replicas from the copy. */
        public boolean scalesDown() {
            return verb == Verb.APPLY
                    && cached.filter(live -> replicasIn(body).asInt(1) < replicasIn(live).asInt(1))
                            .isPresent();
        }

        Apply with(Document newBody, String newReason, List<FieldPointer> newIgnored) {
            return new Apply(
                    key, newBody, newReason, cached, autoscaled, replicasPath, newIgnored, verb);
        }

        /** Returns the replica count in a version of the object, or a missing node. */
        public JsonNode replicasIn(Document object) {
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
