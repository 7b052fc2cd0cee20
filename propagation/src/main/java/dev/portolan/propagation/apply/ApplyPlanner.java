package dev.portolan.propagation.apply;

import com.google.common.collect.Sets;

import dev.portolan.members.FederationUid;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.connect.Placeholders;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.CopyAdmission;
import dev.portolan.model.policy.OverrideResult;
import dev.portolan.model.policy.Overrides;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.JobOutcome;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Compares the desired state of one object with its copy in a member cluster, and plans an apply or
 * a delete. Deterministic but for the {@link CopyAdmission}; an instance makes one plan.
 *
 * <p>A <i>template</i> is an object in the control cluster, a <i>copy</i> is its counterpart in the
 * member, and a <i>share</i> is the number of replicas assigned to the member. <i>Derived</i>
 * objects, such as service imports, have no template. While a workload moves away, its copy scales
 * down only as replicas become ready elsewhere.
 */
final class ApplyPlanner {
    /**
     * The inputs of one plan.
     *
     * @param driftBaseline the field paths that the member's API server changed when the object was
     *     applied; they do not count as drift
     * @param namespaceHolds the holds of all copies in the object's namespace
     */
    record Input(
            ResourceKey key,
            ApplyContext context,
            Optional<Set<String>> driftBaseline,
            Set<DependencyHold> namespaceHolds) {
        Optional<Document> live() {
            return Optional.ofNullable(context.liveObjects().get(key));
        }
    }

    static final String IN_USE = "is kept while a pod or a retained revision in the member uses it";

    private final FederationUid federation;
    private final OverrideBudget budget;
    private final CopyAdmission admission;
    private final Input input;
    private final ResourceKey key;
    private final ApplyContext context;
    private final Optional<Document> live;

    private Optional<CopyPlan.Apply> apply = Optional.empty();
    private boolean deletes;
    private Optional<ControlFinding> finding = Optional.empty();
    private Optional<String> waiting = Optional.empty();
    private Optional<Set<String>> newDriftBaseline = Optional.empty();
    private final Set<DependencyHold> holds = EnumSet.noneOf(DependencyHold.class);

    ApplyPlanner(
            FederationUid federation, OverrideBudget budget, CopyAdmission admission, Input input) {
        this.federation = federation;
        this.budget = budget;
        this.admission = admission;
        this.input = input;
        key = input.key();
        context = input.context();
        live = input.live();
    }

    CopyPlan plan() {
        boolean isPlacedHere = context.isPlacedHere(key);
        if (!isPlacedHere) {
            budget.release(key);
        }
        context.desiredState()
                .byKey()
                .find(key)
                .filter(_ -> isPlacedHere || live.isPresent() || hasOrphanedPods())
                .ifPresent(this::planIsolated);
        if (!isPlacedHere && context.desiredState().isPrerequisite(key, context.member())) {
            context.desiredState()
                    .templates()
                    .apply(key)
                    .filter(this::isNeededAsPrerequisite)
                    .ifPresent(template ->
                            applyIfChanged(new DesiredObject(template, 0, Map.of()), 0));
        }
        Document derived = context.derivedObjects().get(key);
        if (derived != null) {
            applyIfChanged(derived);
        } else if (!isPlacedHere && waiting.isEmpty()) {
            live.ifPresent(this::planOrphan);
        }
        return new CopyPlan(apply, deletes, waiting, newDriftBaseline, finding, holds);
    }

    /**
     * If planning fails, or the object's namespace exceeds its share of the leader's memory, the
     * object waits. Its copy stays, and its Placement shows the reason.
     */
    private void planIsolated(DesiredObject desired) {
        if (context.desiredState().holds().oversized().contains(key.namespace())) {
            waitFor(NamespaceHolds.OVERSIZED_MESSAGE);
            return;
        }
        try {
            planDesired(desired.in(context.member()));
        } catch (OverrideFailure e) {
            holds.add(DependencyHold.OVERRIDE_FAILS);
            waitFor(String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            apply = Optional.empty();
            waitFor("is set aside: " + e);
        }
    }

    private void planDesired(DesiredObject desired) {
        int replicas =
                desired.isWorkload()
                        ? WorkloadMoveRule.replicasToRun(desired, context.member(), replicaCounts())
                        : 0;
        if (live.filter(copy -> JobRunOnceRule.isObsolete(key, copy, context)).isPresent()) {
            deletes = true;
            waitFor(
                    "replaces an earlier "
                            + desired.template().content().kind()
                            + " of the same name");
        } else if (context.isPlacedHere(key)) {
            reasonNotToApply(desired)
                    .ifPresentOrElse(this::waitFor, () -> applyIfChanged(desired, replicas));
        } else if (replicas > 0 && !JobOutcome.appliesTo(key.type())) {
            holds.add(DependencyHold.DRAINING);
            waitFor("will be removed when its replicas in other members are ready");
            applyIfChanged(desired, replicas);
        } else if (hasOrphanedPods()) {
            planOrphanedPods(desired);
        }
    }

    private boolean hasOrphanedPods() {
        return context.facts().orphanedWorkloads().contains(key)
                && context.desiredState().templateExists(key);
    }

    /**
     * Plans the pods that an earlier workload of the same name has left in a member without a
     * share. A copy without replicas adopts them, and then goes like any that is no longer placed.
     */
    private void planOrphanedPods(DesiredObject desired) {
        if (live.filter(copy -> copy.at("spec", "replicas").asInt(1) > 0).isPresent()) {
            return;
        }
        Optional<String> obstacle = live.isEmpty() ? reasonToLeavePods(desired) : Optional.empty();
        waitFor(obstacle.orElse("will be removed when it has adopted its orphaned pods"));
        finding =
                obstacle.map(
                        reason -> new ControlFinding(ControlFinding.Kind.PodsOrphaned, reason));
        if (live.isEmpty() && obstacle.isEmpty()) {
            applyIfChanged(desired, 0);
            if (key.type().equals(ResourceType.STATEFUL_SETS)) {
                apply =
                        apply.map(write ->
                                write.with(
                                        ClaimRetention.stoppedManifest(write.body(), federation),
                                        write.reason(),
                                        write.ignored()));
            }
        }
    }

    private Optional<String> reasonToLeavePods(DesiredObject desired) {
        if (context.controls().isForbidden(key, context.member())) {
            return Optional.of(
                    "has left orphaned pods, which run on while its policy's author lacks the verb"
                            + " \"place\" here");
        }
        var counts = new HashMap<>(replicaCounts());
        counts.put(context.member(), new MemberReplicaCounts(1, 0));
        boolean areNeeded =
                (desired.shares().isEmpty() && desired.asked() > 0)
                        || WorkloadMoveRule.replicasToRun(desired, context.member(), counts) > 0;
        return Optional.of(
                        "has left orphaned pods, which run on until all replicas are ready in other"
                                + " members")
                .filter(_ -> areNeeded);
    }

    private Map<ClusterName, MemberReplicaCounts> replicaCounts() {
        return context.replicaCounts().getOrDefault(key, Map.of());
    }

    private Optional<String> reasonNotToApply(DesiredObject desired) {
        MemberFacts facts = context.facts();
        if (!facts.syncedTypes().contains(key.type())
                && !facts.unwatchableTypes().containsKey(key.type())) {
            return Optional.of("waits for the initial list of " + key.type() + " from the member");
        }
        if (live.isEmpty() && JobOutcome.appliesTo(key.type())) {
            return JobRunOnceRule.reasonNotToStart(desired, context);
        }
        Revision revision = desired.template().revision();
        return WorkloadMoveRule.blockingMember(desired, context.member(), replicaCounts())
                .filter(_ -> live.map(ClaimRetention::isStopped).orElse(true))
                .map(writer ->
                        "waits until the copy in "
                                + writer
                                + " has stopped, since it writes to volumes")
                .or(() ->
                        live.flatMap(copy ->
                                ApplyGuard.checkRevision(
                                        copy, revision, context.desiredState().control())));
    }

    /** A Namespace is written only if it has labels or annotations to add or remove. */
    private boolean isNeededAsPrerequisite(StoredObject template) {
        if (live.isPresent()) {
            return true;
        }
        return key.type().equals(ResourceType.NAMESPACES)
                ? !TemplateSanitizer.isBareNamespace(template.content())
                : CustomKindRule.isUnserved(ResourceType.parse(key.name()), context);
    }

    private void applyIfChanged(DesiredObject desired, int replicas) {
        // With unknown overrides, writing the bare template would restart the pods just before the
        // next decision.
        if (desired.pins().isHeld()
                || (desired.overrides().unknown()
                        && live.filter(ManagedMetadata::isOverridden).isPresent())) {
            return;
        }
        // Render an autoscaled workload with its assigned replicas, so that autoscaling changes no
        // digest and causes no apply.
        int manifestReplicas =
                context.facts().autoscalers().containsKey(key)
                        ? desired.shares().getOrDefault(context.member(), replicas)
                        : replicas;
        DesiredObject numbered =
                live.map(copy ->
                                WorkloadMoveRule.keepingOrdinals(
                                        desired, context.member(), manifestReplicas, copy))
                        .orElse(desired);
        try {
            applyIfChanged(render(numbered, manifestReplicas));
            Optional<DesiredObject> newest =
                    apply.flatMap(_ -> context.desiredState().byKey().find(key));
            if (newest.isPresent()
                    && (replicas > 0 || context.isPlacedHere(key))
                    && PodLimits.outgrowsReservation(newest.get(), context.cluster(), live)) {
                holds.add(DependencyHold.OVERRIDE_FAILS);
                waitFor(PodLimits.UNRESERVED);
                keepLastCopy(desired, replicas);
            } else if (apply.isPresent() && changesRevokedCopy(numbered)) {
                finding =
                        Optional.of(
                                new ControlFinding(
                                        ControlFinding.Kind.Suspended, SuspensionRule.REVOKED));
                waitFor(SuspensionRule.REVOKED);
                keepLastCopy(desired, replicas);
            } else if (newest.filter(PodLimits::awaitsScaleUp).isPresent()
                    && live.filter(copy -> !isMadeFrom(numbered, copy)).isPresent()) {
                waitFor(PodLimits.UNDECIDED);
                keepLastCopy(desired, replicas);
            } else if (apply.isPresent() && desired.overrides().hasRules()) {
                admit(numbered, apply.get().body());
            }
        } catch (OverrideFailure e) {
            keepLastCopy(desired, replicas);
            throw e;
        }
    }

    /**
     * Fencing and the scale-downs of a copy that moves away pass the {@link SuspensionRule}, so
     * they must not carry new content.
     */
    private boolean changesRevokedCopy(DesiredObject desired) {
        PropagationControls controls = context.controls();
        boolean isRevoked =
                context.isPlacedHere(key)
                        ? desired.isProtected() && controls.isRevoked(key, context.member())
                        : desired.isWorkload() && controls.isForbidden(key, context.member());
        return isRevoked && live.filter(copy -> !isMadeFrom(desired, copy)).isPresent();
    }

    private void keepLastCopy(DesiredObject desired, int replicas) {
        apply =
                live.flatMap(
                        copy -> LastCopyRule.plan(desired, replicas, copy, context, federation));
    }

    /** Repeats the checks of a write, which knew only the members and policies of its time. */
    private void admit(DesiredObject desired, Document manifest) {
        Overrides.Variant variant = desired.overrides().variantFor(context.cluster());
        Overrides overrides = desired.overrides().only(variant.rules());
        Optional<String> denial = Optional.empty();
        if (overrides.hasRules() && PodLimits.addsUnpinnedClaim(desired, manifest)) {
            denial = Optional.of(Overrides.UNPINNED_CLAIM);
        } else if (!overrides.authors().isEmpty()
                && live.filter(copy -> isMadeFrom(desired, copy)).isEmpty()) {
            denial = admission.denial(desired.template().content(), overrides, context.cluster());
        }
        if (denial.isPresent()) {
            throw new OverrideFailure(
                    new OverrideResult.Failed(
                            variant.lastPatchingRule(), context.member(), denial.get()));
        }
    }

    /** Returns true if the copy needs at most another replica count, or a repair. */
    private boolean isMadeFrom(DesiredObject desired, Document copy) {
        return ManagedMetadata.contentDigest(copy)
                .equals(
                        ManagedMetadata.contentDigest(
                                render(desired, ManagedMetadata.share(copy).orElse(0))));
    }

    private Document render(DesiredObject desired, int replicas) {
        var rendered =
                new ManifestCache(federation)
                        .renderAndMeasure(desired, context.cluster(), replicas);
        if (!budget.tryUse(key, rendered.growthBytes())) {
            String rule =
                    desired.overrides().variantFor(context.cluster()).rules().getLast().name();
            throw new OverrideFailure(
                    new OverrideResult.Failed(
                            rule,
                            context.member(),
                            "overrides add too much to the objects of this namespace; move large"
                                    + " values into the templates"));
        }
        return rendered.body();
    }

    private void applyIfChanged(Document body) {
        List<String> path = context.desiredState().replicasPath(key.type());
        boolean autoscaled =
                context.facts().autoscalers().containsKey(key)
                        && body.at(path.toArray(String[]::new)).asInt() > 0;
        var write =
                new CopyPlan.Apply(
                        key,
                        body,
                        CopyPlan.Apply.NEW,
                        live,
                        autoscaled,
                        path,
                        List.of(),
                        CopyPlan.Verb.APPLY);
        apply =
                live.isEmpty()
                        ? Optional.of(
                                write.with(
                                        BudgetShare.atCreation(key, body, context.desiredState()),
                                        CopyPlan.Apply.NEW,
                                        List.of()))
                        : reasonToApply(body, live.get(), write.autoscaledField())
                                .map(reason -> write.with(body, reason, List.of()));
    }

    /**
     * Returns a reason if the manifest has changed or the live object has drifted from it. A new
     * leader has no drift baseline, so it ignores only the zero values that API servers drop, and
     * the {@link MutationMark}.
     */
    private Optional<String> reasonToApply(
            Document body, Document copy, Optional<String> autoscaled) {
        if (!ManagedMetadata.contentDigest(copy).equals(ManagedMetadata.contentDigest(body))) {
            return Optional.of(CopyPlan.Apply.CHANGED);
        }
        if (Stream.of(body, copy)
                .anyMatch(object -> context.desiredState().needsConversion(key.type(), object))) {
            return Optional.empty(); // The fields of different versions cannot be compared.
        }
        finding =
                Optional.of(Placeholders.filledPaths(body, copy))
                        .filter(paths -> !paths.isEmpty())
                        .map(paths ->
                                new ControlFinding(
                                        ControlFinding.Kind.FilledByMember,
                                        "keeps the member's value at %s, which the template leaves empty"
                                                .formatted(ControlledPlanner.describe(paths))));
        Set<String> drift = DriftDetector.differingPaths(body, copy);
        if (input.driftBaseline().isEmpty() && !drift.isEmpty()) {
            newDriftBaseline =
                    Optional.of(
                            Set.copyOf(
                                    Sets.union(
                                            DriftDetector.droppedZeroPaths(body, copy),
                                            context.reportsDrift(key)
                                                    ? MutationMark.of(copy)
                                                    : Set.of())));
        }
        DriftDetector.removeExcused(
                drift, key, newDriftBaseline.or(input::driftBaseline).orElse(Set.of()), autoscaled);
        return drift.isEmpty()
                ? Optional.empty()
                : Optional.of("was changed in the member at " + String.join(", ", drift));
    }

    /** Plans a copy that is no longer placed on this member. */
    private void planOrphan(Document copy) {
        if (context.desiredState().holds().unreadable().contains(key.namespace())) {
            waitFor(NamespaceHolds.UNREADABLE_MESSAGE);
        } else if (ClaimRetention.forbidsDelete(key, copy, context)) {
            // Kubernetes would delete the StatefulSet's claims with it, so only stop its pods.
            waitFor(ClaimRetention.REASON);
            apply = ClaimRetention.planStop(key, copy, context, federation);
        } else {
            waiting = reasonToKeepOrphan(copy);
            deletes = waiting.isEmpty();
        }
    }

    private Optional<String> reasonToKeepOrphan(Document copy) {
        if (ManagedMetadata.isShared(key)) {
            return Optional.of(
                    "is not deleted, because other users of the member may depend on it");
        }
        if (key.type().equals(ResourceType.CUSTOM_RESOURCE_DEFINITIONS)) {
            return Optional.of("is not deleted, because all objects of its kind would go with it");
        }
        if (ManagedMetadata.isImport(copy)) {
            // A stale EndpointSlice would send traffic to pods that are gone.
            return Optional.empty();
        }
        if (JobRunOnceRule.isRetained(key, copy, context)) {
            return Optional.of("has finished and stays until the " + copy.kind() + " is deleted");
        }
        boolean hasTemplate = context.desiredState().templateExists(key);
        if (key.type().equals(ResourceType.VOLUME_CLAIMS) && hasTemplate) {
            return Optional.of("keeps its data until the claim is deleted from the federation");
        }
        if (key.type().equals(ResourceType.VOLUMES) && hasTemplate) {
            return Optional.of("keeps its data until the volume is deleted from the federation");
        }
        if (context.isDependencyInUse(key)) {
            return Optional.of(IN_USE);
        }
        if (!DesiredObject.isWorkload(key.type())
                && !context.replicaCounts().containsKey(key)
                && input.namespaceHolds().contains(DependencyHold.DRAINING)) {
            return Optional.of("is kept until the workloads of its namespace have moved");
        }
        if (Placement.CONFIGURATION_TYPES.contains(key.type())
                && hasTemplate
                && input.namespaceHolds().contains(DependencyHold.OVERRIDE_FAILS)) {
            return Optional.of("is kept while an override in its namespace fails");
        }
        return Optional.empty();
    }

    private void waitFor(String reason) {
        waiting = Optional.of(reason);
    }
}
