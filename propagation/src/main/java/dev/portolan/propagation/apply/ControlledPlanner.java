package dev.portolan.propagation.apply;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.policy.DriftRule;
import dev.portolan.model.policy.PropagationAnnotations;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.ResourceKey;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * Revises the plan of the {@link ApplyPlanner} under the {@link PropagationControls}. It releases
 * the copies that are to be kept, drops the repairs of ignored or reported drift, holds back what
 * is suspended or may not start yet, and maintains each {@link KeepMark}. Deterministic; an
 * instance revises one plan.
 */
final class ControlledPlanner {
    private static final int MAX_REPORTED_PATHS = 10;

    private final ApplyPlanner.Input input;
    private final CopyPlan plan;
    private final ResourceKey key;
    private final ApplyContext context;
    private final SuspensionRule suspension;
    private Optional<String> waiting;
    private Optional<ControlFinding> finding;

    ControlledPlanner(ApplyPlanner.Input input, CopyPlan plan) {
        this.input = input;
        this.plan = plan;
        key = input.key();
        context = input.context();
        suspension = new SuspensionRule(context);
        waiting = plan.waiting();
        finding = plan.finding();
    }

    CopyPlan revise() {
        Optional<CopyPlan.Apply> release = input.live().flatMap(this::releaseIfKept);
        if (release.isPresent()) {
            waiting = Optional.empty();
        }
        Optional<CopyPlan.Apply> apply =
                release.or(plan::apply)
                        .flatMap(this::underDriftRule)
                        .filter(this::mayProceed)
                        .map(this::withMark);
        boolean deletes =
                plan.deletes()
                        && release.isEmpty()
                        && !hold(
                                ControlFinding.Kind.Suspended,
                                suspension.reasonToHoldDelete(key, input.namespaceHolds()));
        Set<DependencyHold> holds = new HashSet<>(plan.holds());
        if (input.live().isPresent() && suspension.holdsDependencies(key)) {
            holds.add(DependencyHold.SUSPENDED);
        }
        return new CopyPlan(
                deletes
                        ? Optional.empty()
                        : input.live()
                                .flatMap(this::updateMark)
                                .or(() -> apply)
                                .or(() -> input.live().flatMap(this::recordBaseline)),
                deletes,
                waiting,
                plan.newDriftBaseline(),
                finding,
                holds);
    }

    private Optional<CopyPlan.Apply> releaseIfKept(Document copy) {
        boolean mayBeKept =
                !KeepMark.of(copy).isEmpty() || context.controls().uses().containsKey(key);
        boolean releases =
                mayBeKept
                        && !context.isPlacedHere(key)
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
    private Optional<CopyPlan.Apply> updateMark(Document copy) {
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

    private Optional<CopyPlan.Apply> recordBaseline(Document copy) {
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

    /** Returns the apply without its ignored fields; empty if nothing is left to write. */
    private Optional<CopyPlan.Apply> underDriftRule(CopyPlan.Apply apply) {

        DriftRule rule = context.controls().drift(key);
        if (rule.equals(DriftRule.CORRECT)
                || apply.verb() != CopyPlan.Verb.APPLY
                || SuspensionRule.isFencing(apply, context)
                || ClaimRetention.isStopped(apply.body())
                || apply.cached().filter(ClaimRetention::isStopped).isPresent()) {
            return Optional.of(apply);
        }
        if (apply.cached().isEmpty()) {
            return Optional.of(apply.with(apply.body(), apply.reason(), rule.ignore()));
        }
        Document live = apply.cached().get();
        Document body = IgnoredFields.retain(apply.body(), live, rule.ignore());
        if (!ManagedMetadata.contentDigest(live).equals(ManagedMetadata.contentDigest(body))) {
            return Optional.of(apply.with(body, apply.reason(), rule.ignore()));
        }
        Set<String> drift = DriftDetector.differingPaths(body, live);
        DriftDetector.removeExcused(
                drift,
                key,
                plan.newDriftBaseline().or(input::driftBaseline).orElse(Set.of()),
                apply.autoscaledField());
        if (drift.isEmpty()) {
            return Optional.empty();
        }
        if (rule.mode() == DriftRule.Mode.Report) {
            finding = Optional.of(new ControlFinding(ControlFinding.Kind.Drifted, describe(drift)));
            return Optional.empty();
        }
        return Optional.of(
                apply.with(body, "was changed in the member at " + describe(drift), rule.ignore()));
    }

    static String describe(Set<String> paths) {
        return MessageText.abbreviate(MessageText.list(paths, MAX_REPORTED_PATHS));
    }

    private boolean mayProceed(CopyPlan.Apply apply) {

        Optional<String> startOrder =
                apply.cached().isEmpty() && context.controls().awaitingStart().contains(key)
                        ? Optional.of(
                                "waits for the workloads in its annotation "
                                        + PropagationAnnotations.START_AFTER)
                        : Optional.empty();
        return !hold(ControlFinding.Kind.Suspended, suspension.reasonToHold(apply))
                && (SuspensionRule.isFencing(apply, context)
                        || !(hold(ControlFinding.Kind.WaitingToStart, startOrder)
                                || holdWithoutPolicy(apply)));
    }

    /**
     * Holds an apply whose Placement has outlived its policy. The policy may have suspended it,
     * ignored a field or overridden it, and the scheduler is about to decide again.
     */
    private boolean holdWithoutPolicy(CopyPlan.Apply apply) {
        DesiredObject desired = context.desiredState().byKey().get(apply.key());
        boolean isHeld =
                apply.verb() == CopyPlan.Verb.APPLY
                        && desired != null
                        && desired.overrides().unknown();
        if (isHeld) {
            waiting = Optional.of("waits for a new decision, since its policy no longer applies");
        }
        return isHeld;
    }

    /** Records a reason to wait, and returns true if there is one. */
    private boolean hold(ControlFinding.Kind kind, Optional<String> reason) {
        reason.ifPresent(message -> {
            waiting = Optional.of(message);
            finding = Optional.of(new ControlFinding(kind, message));
        });
        return reason.isPresent();
    }
}
