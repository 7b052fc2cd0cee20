package dev.portolan.propagation.apply;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.policy.DriftRule;
import dev.portolan.model.policy.PropagationAnnotations;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The oracle of {@link WriteControls}: it revises the plan of a {@link FullPlanner}. */
final class FullControlledPlanner {
    private static final int MAX_REPORTED_PATHS = 10;

    private final ApplyContext context;
    private final SuspensionRule suspension;
    private final Map<ResourceKey, Set<String>> oldBaselines;
    private final Map<ResourceKey, Set<String>> newBaselines;
    private final Map<ResourceKey, CopyPlan.Apply> applies = new LinkedHashMap<>();
    private final Set<ResourceKey> deletes;
    private final Map<ResourceKey, String> waiting;
    private final Map<ResourceKey, ControlFinding> findings = new HashMap<>();

    /** The revised plan, and the writes that it leaves out. */
    record Revised(ApplyPlan plan, Map<ResourceKey, ControlFinding> findings) {}

    private FullControlledPlanner(
            ApplyPlan plan, ApplyContext context, Map<ResourceKey, Set<String>> baselines) {
        this.context = context;
        this.suspension = new SuspensionRule(context);
        this.oldBaselines = baselines;
        this.newBaselines = plan.newDriftBaselines();
        this.deletes = new LinkedHashSet<>(plan.deletes());
        this.waiting = new HashMap<>(plan.waiting());
        plan.applies().forEach(apply -> applies.put(apply.key(), apply));
    }

    /**
     * @param driftBaselines those with which the plan was made
     */
    static Revised revise(
            ApplyPlan plan, ApplyContext context, Map<ResourceKey, Set<String>> driftBaselines) {
        return new FullControlledPlanner(plan, context, driftBaselines).revise();
    }

    private Revised revise() {
        context.liveObjects().forEach(this::releaseIfKept);
        for (CopyPlan.Apply planned : List.copyOf(applies.values())) {
            applies.compute(
                    planned.key(),
                    (_, apply) ->
                            underDriftRule(planned)
                                    .filter(this::mayProceed)
                                    .map(this::withMark)
                                    .orElse(null));
        }
        deletes.removeIf(key ->
                hold(
                        key,
                        ControlFinding.Kind.Suspended,
                        suspension.reasonToHoldDelete(key, holdsIn(key.namespace()))));
        context.liveObjects().forEach(this::updateMark);
        return new Revised(
                new ApplyPlan(
                        List.copyOf(applies.values()), List.copyOf(deletes), waiting, newBaselines),
                findings);
    }

    private void releaseIfKept(ResourceKey key, Document copy) {

        if (!isPlacedHere(key)
                && !copy.has("metadata", "labels", ManagedMetadata.DERIVED)
                && KeepMark.appliesTo(key)
                && !context.desiredState().holds().unreadable().contains(key.namespace())
                && RemovalRule.allowsRelease(key, copy, context)
                && KeepMark.shouldRelease(key, copy, context)) {
            deletes.remove(key);
            waiting.remove(key);
            applies.put(
                    key,
                    CopyPlan.Apply.patch(
                            CopyPlan.Verb.RELEASE,
                            key,
                            Document.empty().edit(patch -> ManagedMetadata.putRemoval(copy, patch)),
                            "its template or policy was deleted with onDelete: Keep",
                            copy));
        }
    }

    /**
     * Updates a mark ahead of any other write, and even under a suspension: a copy without it would
     * be deleted against the user's wish.
     */
    private void updateMark(ResourceKey key, Document copy) {
        String mark = KeepMark.wanted(key, Optional.of(copy), context);
        if (!mark.equals(KeepMark.of(copy))
                && isPlacedHere(key)
                && KeepMark.appliesTo(key)
                && !deletes.contains(key)) {
            applies.put(
                    key,
                    CopyPlan.Apply.patch(
                            CopyPlan.Verb.MARK,
                            key,
                            KeepMark.patch(mark),
                            "onDelete changed",
                            copy));
        }
    }

    private CopyPlan.Apply withMark(CopyPlan.Apply apply) {
        if (apply.verb() != CopyPlan.Verb.APPLY || !KeepMark.appliesTo(apply.key())) {
            return apply;
        }
        String mark =
                isPlacedHere(apply.key())
                        ? KeepMark.wanted(apply.key(), apply.cached(), context)
                        : apply.cached().map(KeepMark::of).orElse("");
        return apply.with(KeepMark.addTo(apply.body(), mark), apply.reason(), apply.ignored());
    }

    /** Returns the apply without its ignored fields; empty if nothing is left to write. */
    private Optional<CopyPlan.Apply> underDriftRule(CopyPlan.Apply apply) {
        ResourceKey key = apply.key();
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
        if (!ManagedMetadata.isWrittenFrom(live, body)) {
            return Optional.of(apply.with(body, apply.reason(), rule.ignore()));
        }
        Set<String> drift = DriftDetector.differingPaths(body, live);
        DriftDetector.removeExcused(
                drift,
                key,
                newBaselines.getOrDefault(key, oldBaselines.getOrDefault(key, Set.of())),
                apply.autoscaledField());
        if (drift.isEmpty()) {
            return Optional.empty();
        }
        if (rule.mode() == DriftRule.Mode.Report) {
            findings.put(key, new ControlFinding(ControlFinding.Kind.Drifted, describe(drift)));
            return Optional.empty();
        }
        return Optional.of(
                apply.with(body, "was changed in the member at " + describe(drift), rule.ignore()));
    }

    private static String describe(Set<String> paths) {
        String listed = paths.stream().limit(MAX_REPORTED_PATHS).collect(Collectors.joining(", "));
        int more = paths.size() - MAX_REPORTED_PATHS;
        return MessageText.abbreviate(more > 0 ? listed + " and " + more + " more" : listed);
    }

    private boolean mayProceed(CopyPlan.Apply apply) {
        ResourceKey key = apply.key();
        Optional<String> startOrder =
                apply.cached().isEmpty() && context.controls().awaitingStart().contains(key)
                        ? Optional.of(
                                "waits for the workloads in its annotation "
                                        + PropagationAnnotations.START_AFTER)
                        : Optional.empty();
        return !hold(key, ControlFinding.Kind.Suspended, suspension.reasonToHold(apply))
                && (SuspensionRule.isFencing(apply, context)
                        || !(hold(key, ControlFinding.Kind.WaitingToStart, startOrder)
                                || holdWithoutPolicy(apply)));
    }

    /**
     * Holds an apply whose Placement has outlived its policy. The policy may have suspended it,
     * ignored a field or overridden it, and the scheduler is about to decide again.
     */
    private boolean holdWithoutPolicy(CopyPlan.Apply apply) {
        DesiredObject desired = context.desiredState().byKey().get(apply.key());
        boolean isHeld =
                apply.verb() == CopyPlan.Verb.APPLY && desired != null && desired.lacksPolicy();
        if (isHeld) {
            waiting.put(
                    apply.key(), "waits for a new decision, since its policy no longer applies");
        }
        return isHeld;
    }

    /** Records a reason to wait, and returns true if there is one. */
    private boolean hold(ResourceKey key, ControlFinding.Kind kind, Optional<String> reason) {
        reason.ifPresent(message -> {
            waiting.put(key, message);
            findings.put(key, new ControlFinding(kind, message));
        });
        return reason.isPresent();
    }

    private boolean isPlacedHere(ResourceKey key) {
        DesiredObject desired = context.desiredState().byKey().get(key);
        return desired != null && desired.shares().containsKey(context.member());
    }

    private Set<DependencyHold> holdsIn(Namespace namespace) {
        return context.liveObjects().keySet().stream()
                        .anyMatch(key ->
                                key.namespace().equals(namespace)
                                        && suspension.holdsDependencies(key))
                ? Set.of(DependencyHold.SUSPENDED)
                : Set.of();
    }
}
