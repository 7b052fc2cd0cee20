package dev.portolan.propagation.apply;

import com.google.common.collect.Sets;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.connect.Placeholders;
import dev.portolan.model.policy.DriftRule;
import dev.portolan.model.policy.FieldPointer;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.ResourceKey;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The difference between a manifest and its copy, under the object's {@link DriftRule}. Pure.
 *
 * @param write the apply that ends the difference; empty if there is none, or it is only reported
 * @param newBaseline see {@link CopyPlan#newDriftBaseline}
 */
record CopyDifference(
        Optional<CopyPlan.Apply> write,
        Optional<ControlFinding> finding,
        Optional<Set<String>> newBaseline) {
    private static final int MAX_REPORTED_PATHS = 10;

    static CopyDifference of(Document manifest, ApplyPlanner.Input input) {
        ResourceKey key = input.key();
        ApplyContext context = input.context();
        List<String> path = context.desiredState().replicasPath(key.type());
        boolean autoscaled =
                context.facts().autoscalers().containsKey(key)
                        && manifest.at(path.toArray(String[]::new)).asInt() > 0;
        Document copy = input.live().orElse(null);
        var apply =
                new CopyPlan.Apply(
                        key,
                        copy == null
                                ? BudgetShare.atCreation(key, manifest, context.desiredState())
                                : manifest,
                        copy == null ? CopyPlan.Apply.NEW : CopyPlan.Apply.CHANGED,
                        input.live(),
                        autoscaled,
                        path,
                        List.of(),
                        CopyPlan.Verb.APPLY);
        if (copy == null || !ManagedMetadata.isWrittenFrom(copy, manifest)) {
            return new CopyDifference(
                    Optional.of(keepingIgnoredFields(apply, context)),
                    Optional.empty(),
                    Optional.empty());
        }
        // The fields of different versions cannot be compared.
        return Stream.of(manifest, copy)
                        .anyMatch(object ->
                                context.desiredState().needsConversion(key.type(), object))
                ? new CopyDifference(Optional.empty(), Optional.empty(), Optional.empty())
                : ofDrift(apply, copy, input);
    }

    /** Returns an apply with the copy's values in the fields that the policy ignores. */
    static CopyPlan.Apply keepingIgnoredFields(CopyPlan.Apply apply, ApplyContext context) {
        List<FieldPointer> ignored = ruleFor(apply, context).ignore();
        return ignored.isEmpty()
                ? apply
                : apply.with(
                        apply.cached()
                                .map(copy -> IgnoredFields.retain(apply.body(), copy, ignored))
                                .orElse(apply.body()),
                        apply.reason(),
                        ignored);
    }

    /**
     * A new leader has no drift baseline, so it ignores only the zero values that API servers drop,
     * and the {@link MutationMark}.
     */
    private static CopyDifference ofDrift(
            CopyPlan.Apply apply, Document copy, ApplyPlanner.Input input) {
        ApplyContext context = input.context();
        CopyPlan.Apply repair = keepingIgnoredFields(apply, context);
        Set<String> drift = DriftDetector.differingPaths(repair.body(), copy);
        Optional<Set<String>> baseline =
                input.driftBaseline().isPresent() || drift.isEmpty()
                        ? Optional.empty()
                        : Optional.of(
                                Set.copyOf(
                                        Sets.union(
                                                DriftDetector.droppedZeroPaths(apply.body(), copy),
                                                context.reportsDrift(apply.key())
                                                        ? MutationMark.of(copy)
                                                        : Set.of())));
        DriftDetector.removeExcused(
                drift,
                apply.key(),
                baseline.or(input::driftBaseline).orElse(Set.of()),
                apply.autoscaledField());
        if (!drift.isEmpty()
                && ruleFor(apply, context).mode() == DriftRule.Mode.Report
                && !drift.contains("status.lastScheduleTime")) {
            return new CopyDifference(
                    Optional.empty(),
                    Optional.of(new ControlFinding(ControlFinding.Kind.Drifted, describe(drift))),
                    baseline);
        }
        return new CopyDifference(
                drift.isEmpty()
                        ? Optional.empty()
                        : Optional.of(
                                repair.with(
                                        repair.body(),
                                        "was changed in the member at " + describe(drift),
                                        repair.ignored())),
                filledByMember(Placeholders.filledPaths(apply.body(), copy)),
                baseline);
    }

    /** No rule keeps a copy from being fenced, stopped or started again. */
    private static DriftRule ruleFor(CopyPlan.Apply apply, ApplyContext context) {
        DriftRule rule = context.controls().drift(apply.key());
        return rule.equals(DriftRule.CORRECT)
                        || SuspensionRule.isFencing(apply, context)
                        || ClaimRetention.isStopped(apply.body())
                        || apply.cached().filter(ClaimRetention::isStopped).isPresent()
                ? DriftRule.CORRECT
                : rule;
    }

    private static Optional<ControlFinding> filledByMember(Set<String> paths) {
        return paths.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        new ControlFinding(
                                ControlFinding.Kind.FilledByMember,
                                "keeps the member's value at %s, which the template leaves empty"
                                        .formatted(describe(paths))));
    }

    private static String describe(Set<String> paths) {
        return MessageText.abbreviate(MessageText.list(paths, MAX_REPORTED_PATHS));
    }
}
