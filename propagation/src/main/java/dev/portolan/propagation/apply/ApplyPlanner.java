package dev.portolan.propagation.apply;

import dev.portolan.members.FederationUid;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.UpdateLimits;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.RemovalCause;
import dev.portolan.model.placement.CopyProblem;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.CopyAdmission;
import dev.portolan.model.policy.OverrideResult;
import dev.portolan.model.policy.Overrides;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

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

    static final CopyPlan.Wait IN_USE =
            new CopyPlan.Wait(
                    "is kept while a pod or a retained revision in the member uses it",
                    /* needsTimer= */ false);

    private final FederationUid federation;
    private final OverrideBudget budget;
    private final CopyAdmission admission;
    private final Input input;
    private final ResourceKey key;
    private final ApplyContext context;
    private final Optional<Document> live;
    private final WriteControls controls;

    ApplyPlanner(
            FederationUid federation, OverrideBudget budget, CopyAdmission admission, Input input) {
        this.federation = federation;
        this.budget = budget;
        this.admission = admission;
        this.input = input;
        key = input.key();
        context = input.context();
        live = input.live();
        controls = new WriteControls(input);
    }

    CopyPlan plan() {
        CopyPlan plan = context.isPlacedHere(key) ? planPlaced() : planUnplaced();
        return controls.holdsDependencies() ? plan.holding(DependencyHold.SUSPENDED) : plan;
    }

    private CopyPlan planPlaced() {
        CopyPlan content =
                planDerived()
                        .or(() -> withDesired(desired -> Optional.of(planContent(desired))))
                        .orElseThrow();
        return live.filter(_ -> !content.deletes())
                .flatMap(copy ->
                        controls.updateMark(copy)
                                .or(() ->
                                        content.writes()
                                                ? Optional.empty()
                                                : controls.recordBaseline(copy)))
                .map(content::precededBy)
                .orElse(content);
    }

    private CopyPlan planContent(DesiredObject desired) {
        return planReplacement(desired)
                .or(() -> reasonNotToApply(desired).map(CopyPlan::waitFor))
                .orElseGet(() -> planManifest(desired, replicasToRun(desired)));
    }

    private CopyPlan planUnplaced() {
        budget.release(key);
        return planDerived()
                .or(this::planPrerequisite)
                .or(() -> live.map(this::planUnplacedCopy))
                .or(() -> hasOrphanedPods() ? withDesired(this::planDeparture) : Optional.empty())
                .orElse(CopyPlan.NOTHING);
    }

    /** A copy stays as it is, unless the {@link RemovalRule} finds a cause. */
    private CopyPlan planUnplacedCopy(Document copy) {
        Optional<CopyPlan.Delete> removal = RemovalRule.ofUnplaced(key, copy, context);
        Optional<CopyPlan.Apply> release =
                controls.releaseIfKept(copy)
                        .filter(_ -> RemovalRule.allowsRelease(key, copy, context));
        if (release.isPresent()) {
            return controls.plan(release.get());
        }
        return removal.isEmpty()
                ? reasonToKeep(copy)
                        .map(CopyPlan::of)
                        .orElseGet(() -> RemovalRule.withoutCause(key, copy, context))
                : withDesired(desired ->
                                planLastRuns(desired, copy, removal.get())
                                        .or(() -> planDeparture(desired)))
                        .orElseGet(() -> planRemoval(copy, removal.get()));
    }

    private Optional<CopyPlan> planDerived() {
        return Optional.ofNullable(context.derivedObjects().get(key))
                .map(manifest -> controls.plan(CopyDifference.of(manifest, input)));
    }

    private Optional<CopyPlan> planPrerequisite() {
        return Optional.of(key)
                .filter(_ -> context.desiredState().isPrerequisite(key, context.member()))
                .flatMap(context.desiredState().templates())
                .filter(this::isNeededAsPrerequisite)
                .map(template -> planManifest(new DesiredObject(template, 0, Map.of()), 0))
                .map(plan -> live.flatMap(this::reasonToKeep).map(plan::thenWaiting).orElse(plan));
    }

    /**
     * Plans with the member's version of the object, if a Placement has one. If that fails, or the
     * namespace exceeds its share of the leader's memory, the object waits.
     */
    private Optional<CopyPlan> withDesired(Function<DesiredObject, Optional<CopyPlan>> planner) {
        return context.desiredState()
                .byKey()
                .find(key)
                .flatMap(desired -> {
                    if (context.desiredState().holds().oversized().contains(key.namespace())) {
                        return Optional.of(CopyPlan.waitFor(NamespaceHolds.OVERSIZED_MESSAGE));
                    }
                    try {
                        return planner.apply(desired.in(context.member()));
                    } catch (RuntimeException e) {
                        return Optional.of(CopyPlan.waitFor("is set aside: " + e));
                    }
                });
    }

    private Optional<CopyPlan> planReplacement(DesiredObject desired) {
        return live.filter(copy -> JobRunOnceRule.isObsolete(key, copy, context))
                .flatMap(copy -> RemovalRule.ofEarlierTemplate(key, copy, context))
                .map(delete ->
                        controls.plan(delete)
                                .thenWaiting(
                                        new CopyPlan.Wait(
                                                "replaces an earlier "
                                                        + desired.template().content().kind()
                                                        + " of the same name")));
    }

    /** Plans the pods in a member without a share; empty once the copy may go. */
    private Optional<CopyPlan> planDeparture(DesiredObject desired) {
        int replicas = replicasToRun(desired);
        if (replicas > 0 && !desired.runsOnce()) {
            // The copy keeps the UID that its cause names, also if its template was created again.
            String uid =
                    live.map(copy -> ManagedMetadata.templateOf(key, copy).uid())
                            .orElse(desired.uid());
            return Optional.of(
                    planManifest(desired.withUid(uid), replicas)
                            .thenWaiting(
                                    new CopyPlan.Wait(
                                            "will be removed when its replicas in other members are"
                                                    + " ready"))
                            .holding(DependencyHold.DRAINING));
        }
        return planReplacement(desired).or(() -> planOrphanedPods(desired));
    }

    /** Plans a CronJob that moves away; empty once it may go, and for any other object or cause. */
    private Optional<CopyPlan> planLastRuns(
            DesiredObject desired, Document copy, CopyPlan.Delete delete) {
        if (!key.type().equals(ResourceType.CRON_JOBS)
                || !delete.template().uid().equals(desired.uid())
                || Set.of(RemovalCause.Reason.Preempted, RemovalCause.Reason.Requested)
                        .contains(delete.cause().reason())
                || context.controls().isForbidden(key, context.member())
                || CronJobMoveRule.mayDelete(
                        copy, context.pods().apply(key), desired.template().content())) {
            return Optional.empty();
        }
        // A copy whose deletion is held goes on running.
        CopyPlan deletion = controls.plan(delete);
        if (!deletion.deletes()) {
            return Optional.of(deletion);
        }
        return Optional.of(
                planManifest(desired, 0)
                        .thenWaiting(new CopyPlan.Wait("will be removed when its runs have ended"))
                        .holding(DependencyHold.DRAINING));
    }

    private int replicasToRun(DesiredObject desired) {
        return desired.isWorkload()
                ? WorkloadMoveRule.replicasToRun(desired, context.member(), replicaCounts())
                : 0;
    }

    private boolean hasOrphanedPods() {
        return context.facts().orphanedWorkloads().contains(key)
                && context.desiredState().templateExists(key);
    }

    /**
     * Plans the pods that an earlier workload of the same name has left in a member without a
     * share. A copy without replicas adopts them, and then goes like any that is no longer placed.
     */
    private Optional<CopyPlan> planOrphanedPods(DesiredObject desired) {
        if (!hasOrphanedPods()
                || live.filter(copy -> copy.at("spec", "replicas").asInt(1) > 0).isPresent()) {
            return Optional.empty();
        }
        CopyPlan adoption =
                live.isPresent()
                        ? CopyPlan.NOTHING
                        : reasonToLeavePods(desired)
                                .map(reason ->
                                        CopyPlan.waitFor(ControlFinding.Kind.PodsOrphaned, reason))
                                .orElseGet(() -> planManifest(desired, 0));
        return Optional.of(
                adoption.thenWaiting(
                        new CopyPlan.Wait(
                                "will be removed when it has adopted its orphaned pods")));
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
        if (live.isEmpty() && desired.runsOnce()) {
            return JobRunOnceRule.reasonNotToStart(desired, context);
        }
        Optional<String> run =
                key.type().equals(ResourceType.CRON_JOBS)
                        ? CronJobMoveRule.reasonNotToStart(desired, live, replicaCounts().keySet())
                        : Optional.empty();
        if (run.isPresent()) {
            return run;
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
                : context.facts().isUnserved(ResourceType.parse(key.name()));
    }

    private CopyPlan planManifest(DesiredObject desired, int replicas) {
        if (desired.cannotBeGated()) {
            return CopyPlan.waitFor(
                    "is protected, so it waits for a ResourceInterpreter with an"
                            + " initContainersPath");
        }
        if (desired.pins().isHeld()) {
            return CopyPlan.NOTHING;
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
            Document manifest = render(numbered, manifestReplicas);
            boolean onlyAdoptsPods =
                    replicas == 0
                            && !context.isPlacedHere(key)
                            && key.type().equals(ResourceType.STATEFUL_SETS);
            var difference =
                    CopyDifference.of(
                            onlyAdoptsPods
                                    ? ClaimRetention.stoppedManifest(manifest, federation)
                                    : withUpdateLimits(numbered, manifest),
                            input);
            return difference
                    .write()
                    .flatMap(_ -> planRefusal(numbered, replicas, manifest))
                    .orElseGet(() -> controls.plan(difference));
        } catch (OverrideFailure e) {
            var wait =
                    new CopyPlan.Wait(
                            String.valueOf(e.getMessage()),
                            true,
                            CopyProblem.Reason.OverrideFailed);
            return keepLastCopy(desired, replicas, wait).holding(DependencyHold.OVERRIDE_FAILS);
        }
    }

    private Document withUpdateLimits(DesiredObject desired, Document manifest) {
        if (key.type().equals(ResourceType.CRON_JOBS)) {
            Document template = desired.template().content();
            if (context.isPlacedHere(key)) {
                return CronJobMoveRule.arriving(
                        manifest, live.orElseGet(Document::empty), template);
            }
            return live.filter(copy -> CronJobMoveRule.maySuspend(copy, context.pods().apply(key)))
                            .isPresent()
                    ? CronJobMoveRule.suspended(manifest)
                    : manifest;
        }
        DesiredObject whole = context.desiredState().byKey().get(key);
        if (whole == null
                || !whole.updatesAsAWhole()
                || live.isEmpty()
                || !isUpdating(desired, manifest, live.get())) {
            return manifest;
        }
        return new RollingUpdateRule(
                        whole, context.member(), replicaCounts(), context.updates().apply(key))
                .limit(manifest, live.get());
    }

    /**
     * Only the member can tell whether new content changes the pods, so any counts as an update.
     */
    private boolean isUpdating(DesiredObject desired, Document manifest, Document copy) {
        if (!isMadeFrom(desired, copy)) {
            return true;
        }
        if (!UpdateLimits.recordedOn(copy).isEmpty()) {
            return RollingUpdate.mayHaveOldPods(key.type(), copy, context.pods().apply(key));
        }
        // Writing limits would undo an edit in the member that is only to be reported.
        return RollingUpdate.hasOldPods(key.type(), copy)
                && !(context.reportsDrift(key)
                        && CopyDifference.of(manifest, input).finding().isPresent());
    }

    /** Returns the plan for a manifest that the member must not get; empty if it may. */
    private Optional<CopyPlan> planRefusal(DesiredObject desired, int replicas, Document manifest) {
        Optional<DesiredObject> newest = context.desiredState().byKey().find(key);
        if (newest.isPresent()
                && (replicas > 0 || context.isPlacedHere(key))
                && PodLimits.outgrowsReservation(newest.get(), context.cluster(), live)) {
            return Optional.of(
                    keepLastCopy(desired, replicas, PodLimits.UNRESERVED)
                            .holding(DependencyHold.OVERRIDE_FAILS));
        }
        Optional<String> frozen = reasonToKeepContent(desired);
        if (frozen.isPresent()) {
            return Optional.of(
                    keepLastCopy(desired, replicas, frozen.get())
                            .reporting(
                                    Optional.of(
                                            new ControlFinding(
                                                    ControlFinding.Kind.Suspended, frozen.get()))));
        }
        if (newest.filter(PodLimits::awaitsScaleUp).isPresent()
                && live.filter(copy -> !isMadeFrom(desired, copy)).isPresent()) {
            return Optional.of(keepLastCopy(desired, replicas, PodLimits.UNDECIDED));
        }
        if (desired.overrides().hasRules()) {
            admit(desired, manifest);
        }
        return Optional.empty();
    }

    /**
     * Fencing and the scale-downs of a copy that moves away pass the {@link SuspensionRule}, so
     * they must not carry new content.
     */
    private Optional<String> reasonToKeepContent(DesiredObject desired) {
        // The preview of a resume suspends no member for the pause.
        boolean isPaused =
                desired.isProtected()
                        && context.controls().suspendedMembers().contains(context.member())
                        && context.desiredState().control().isPaused();
        boolean isRevoked =
                context.isPlacedHere(key)
                        ? desired.isProtected()
                                && context.controls().isRevoked(key, context.member())
                        : desired.isWorkload()
                                && context.controls().isForbidden(key, context.member());
        return live.filter(copy -> (isRevoked || isPaused) && !isMadeFrom(desired, copy))
                .map(_ -> isRevoked ? SuspensionRule.REVOKED : SuspensionRule.PAUSED);
    }

    private CopyPlan keepLastCopy(DesiredObject desired, int replicas, String reason) {
        return keepLastCopy(desired, replicas, new CopyPlan.Wait(reason));
    }

    private CopyPlan keepLastCopy(DesiredObject desired, int replicas, CopyPlan.Wait wait) {
        return live.flatMap(copy -> LastCopyRule.plan(desired, replicas, copy, context, federation))
                .map(apply -> controls.plan(CopyDifference.keepingIgnoredFields(apply, context)))
                .orElse(CopyPlan.NOTHING)
                .thenWaiting(wait);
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

    private CopyPlan planRemoval(Document copy, CopyPlan.Delete delete) {
        Optional<CopyPlan.Wait> wait = reasonToKeep(copy);
        if (wait.isPresent()) {
            return CopyPlan.of(wait.get());
        }
        // Kubernetes would delete the StatefulSet's claims with it, so only stop its pods.
        return ClaimRetention.forbidsDelete(key, copy, context)
                ? ClaimRetention.planStop(key, copy, context, federation)
                        .map(controls::plan)
                        .orElse(CopyPlan.NOTHING)
                        .thenWaiting(new CopyPlan.Wait(ClaimRetention.REASON))
                : controls.plan(delete);
    }

    /** Returns the reason why a copy stays even if a cause removes it. */
    private Optional<CopyPlan.Wait> reasonToKeep(Document copy) {
        if (context.desiredState().holds().unreadable().contains(key.namespace())) {
            return Optional.of(new CopyPlan.Wait(NamespaceHolds.UNREADABLE_MESSAGE));
        }
        if (ManagedMetadata.isShared(key)) {
            return Optional.of(
                    new CopyPlan.Wait(
                            "is not deleted, because other users of the member may depend on it"));
        }
        if (key.type().equals(ResourceType.CUSTOM_RESOURCE_DEFINITIONS)) {
            return Optional.of(
                    new CopyPlan.Wait(
                            "is not deleted, because all objects of its kind would go with it"));
        }
        if (ManagedMetadata.isImport(copy)) {
            // A stale EndpointSlice would send traffic to pods that are gone.
            return Optional.empty();
        }
        if (JobRunOnceRule.isRetained(key, copy, context)) {
            return Optional.of(
                    new CopyPlan.Wait(
                            "has finished and stays until the " + copy.kind() + " is deleted"));
        }
        boolean hasTemplate = context.desiredState().templateExists(key);
        if (key.type().equals(ResourceType.VOLUME_CLAIMS) && hasTemplate) {
            return Optional.of(
                    new CopyPlan.Wait(
                            "keeps its data until the claim is deleted from the federation"));
        }
        if (key.type().equals(ResourceType.VOLUMES) && hasTemplate) {
            return Optional.of(
                    new CopyPlan.Wait(
                            "keeps its data until the volume is deleted from the federation"));
        }
        if (context.isDependencyInUse(key)) {
            return Optional.of(IN_USE);
        }
        if (!DesiredObject.isWorkload(key.type())
                && !context.replicaCounts().containsKey(key)
                && input.namespaceHolds().contains(DependencyHold.DRAINING)) {
            return Optional.of(
                    new CopyPlan.Wait("is kept until the workloads of its namespace have moved"));
        }
        if (Placement.CONFIGURATION_TYPES.contains(key.type())
                && hasTemplate
                && input.namespaceHolds().contains(DependencyHold.OVERRIDE_FAILS)) {
            return Optional.of(
                    new CopyPlan.Wait("is kept while an override in its namespace fails"));
        }
        return Optional.empty();
    }
}
