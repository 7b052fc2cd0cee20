package dev.portolan.propagation.apply;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.policy.PropagationAnnotations;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;

import java.util.Optional;

/**
 * The {@link PropagationControls} of one object in one member. The {@link ApplyPlanner} plans every
 * write through this class, and gets either the write or the reason why it waits. Pure.
 */
final class WriteControls {
    private final ApplyPlanner.Input input;
    private final ResourceKey key;
    private final ApplyContext context;
    private final SuspensionRule suspension;

    WriteControls(ApplyPlanner.Input input) {
        this.input = input;
        key = input.key();
        context = input.context();
        suspension = new SuspensionRule(context);
    }

    CopyPlan plan(CopyDifference difference) {
        return difference
                .write()
                .map(this::plan)
                .orElse(CopyPlan.NOTHING)
                .reporting(difference.finding())
                .withNewDriftBaseline(difference.newBaseline());
    }

    CopyPlan plan(CopyPlan.Apply apply) {
        Optional<String> suspended = suspension.reasonToHold(apply);
        if (suspended.isPresent()) {
            return CopyPlan.waitFor(ControlFinding.Kind.Suspended, suspended.get());
        }
        if (apply.verb() != CopyPlan.Verb.APPLY || SuspensionRule.isFencing(apply, context)) {
            return CopyPlan.of(withMark(apply));
        }
        if (apply.cached().isEmpty() && context.controls().awaitingStart().contains(key)) {
            return CopyPlan.waitFor(
                    ControlFinding.Kind.WaitingToStart,
                    "waits for the workloads in its annotation "
                            + PropagationAnnotations.START_AFTER);
        }
        // The former policy may have suspended the object, or ignored a field.
        return context.desiredState()
                        .byKey()
                        .find(key)
                        .filter(DesiredObject::lacksPolicy)
                        .isPresent()
                ? CopyPlan.waitFor("waits for a new decision, since its policy no longer applies")
                : CopyPlan.of(withMark(apply));
    }

    CopyPlan plan(CopyPlan.Delete delete) {
        return suspension
                .reasonToHoldDelete(key, input.namespaceHolds())
                .map(reason -> CopyPlan.waitFor(ControlFinding.Kind.Suspended, reason))
                .orElseGet(() -> CopyPlan.of(delete));
    }

    /**
     * Returns true if the copy is held as it is, so that the dependencies of its namespace must
     * stay.
     */
    boolean holdsDependencies() {
        return input.live().isPresent() && suspension.holdsDependencies(key);
    }

    Optional<CopyPlan.Apply> releaseIfKept(Document copy) {

        boolean releases =
                !context.isPlacedHere(key)
                        && !copy.has("metadata", "labels", ManagedMetadata.DERIVED)
                        && KeepMark.appliesTo(key)
                        && !context.desiredState().holds().unreadable().contains(key.namespace())
                        && KeepMark.shouldRelease(key, copy, context);
        if (!releases) {
            return Optional.empty();
        }
        String reason = "its template or policy was deleted with onDelete: Keep";
        return Optional.of(
                CopyPlan.Apply.patch(
                        CopyPlan.Verb.RELEASE,
                        key,
                        Document.empty().edit(patch -> ManagedMetadata.putRemoval(copy, patch)),
                        reason,
                        copy));
    }

    /**
     * Updates a mark ahead of any other write, and even under a suspension: a copy without it would
     * be deleted against the user's wish.
     */
    Optional<CopyPlan.Apply> updateMark(Document copy) {
        if (!context.isPlacedHere(key) || !KeepMark.appliesTo(key)) {
            return Optional.empty();
        }
        String mark = KeepMark.wanted(key, Optional.of(copy), context);
        if (mark.equals(KeepMark.of(copy))) {
            return Optional.empty();
        }
        Document patch = KeepMark.patch(mark);
        return Optional.of(
                CopyPlan.Apply.patch(CopyPlan.Verb.MARK, key, patch, "onDelete changed", copy));
    }

    Optional<CopyPlan.Apply> recordBaseline(Document copy) {
        return input.driftBaseline()
                .filter(_ -> context.reportsDrift(key) && context.isPlacedHere(key))
                .flatMap(baseline -> MutationMark.patch(copy, baseline))
                .map(patch ->
                        CopyPlan.Apply.patch(
                                CopyPlan.Verb.MARK,
                                key,
                                patch,
                                "records the fields that the member has changed in the apply",
                                copy))
                .filter(patch -> suspension.reasonToHold(patch).isEmpty());
    }

    private CopyPlan.Apply withMark(CopyPlan.Apply apply) {
        if (apply.verb() != CopyPlan.Verb.APPLY || !KeepMark.appliesTo(key)) {
            return apply;
        }
        String mark =
                context.isPlacedHere(key)
                        ? KeepMark.wanted(key, apply.cached(), context)
                        : apply.cached().map(KeepMark::of).orElse("");
        return apply.with(KeepMark.addTo(apply.body(), mark), apply.reason(), apply.ignored());
    }
}
