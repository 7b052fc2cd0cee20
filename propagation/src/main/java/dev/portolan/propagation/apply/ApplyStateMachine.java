package dev.portolan.propagation.apply;

import dev.portolan.members.FederationUid;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.MembersOptions;
import dev.portolan.members.UpdateLimits;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.RemovalCause;
import dev.portolan.model.placement.CopyProblem;
import dev.portolan.model.placement.PlacementHold;
import dev.portolan.model.policy.CopyAdmission;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.apply.CopyState.Failure;
import dev.portolan.propagation.apply.CopyState.RecentWrite;
import dev.portolan.propagation.apply.CopyState.Repairs;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Advances the {@link CopyState} of the objects in one member. It adds backoff to each plan, and
 * remembers recent writes so that a lagging informer cache does not cause them to be repeated. No
 * I/O but that of the {@link CopyAdmission}; thread-safe.
 */
public final class ApplyStateMachine {
    private static final Duration MAX_WATCH_LAG = Duration.ofSeconds(5);

    /** Room for the defaults and the status that a member adds to a small manifest. */
    private static final int MAX_ADDED_BYTES = 8 << 10;

    /** After this many repairs in a series, each further one backs off. */
    private static final int PROMPT_REPAIRS = 10;

    /** The time without a repair that ends a series. */
    private static final Duration REPAIR_GAP = Duration.ofSeconds(10);

    private static final String CONTESTED =
            "is changed or deleted in the member as soon as it is written, so its repairs back off";

    private static final CopyPlan.Wait OVERRIDES_WAIT =
            new CopyPlan.Wait("keeps its overrides while an edit may still be undone");

    private final FederationUid federation;
    private final MembersOptions options;
    private final CopyAdmission admission;
    private final OverrideBudget budget = new OverrideBudget();
    private volatile Optional<Relabelling> relabelling = Optional.empty();

    /** A series of edits of the member's labels, with the labels from before the first. */
    private record Relabelling(Map<String, String> before, Instant since, Instant until) {}

    public ApplyStateMachine(
            FederationUid federation, MembersOptions options, CopyAdmission admission) {
        this.federation = federation;
        this.options = options;
        this.admission = admission;
    }

    /**
     * @param plan has a write only if that is due
     */
    public record Step(CopyState state, CopyPlan plan) {}

    /** The result of a write. */
    public sealed interface Result {}

    public record Applied(CopyPlan.Apply apply, Document live) implements Result {}

    /**
     * @param live the copy after the patch; empty if it is gone
     */
    public record Patched(CopyPlan.Apply patch, Optional<Document> live) implements Result {}

    public record Deleted(RemovalCause cause) implements Result {}

    public record Failed(String contentDigest, String message, CopyProblem.Reason reason)
            implements Result {
        public Failed(String contentDigest, String message) {
            this(contentDigest, message, CopyProblem.Reason.WriteFailed);
        }
    }

    /**
     * @param namespaceHolds the holds of all copies in the object's namespace
     */
    public Step plan(
            ResourceKey key,
            CopyState state,
            ApplyContext observed,
            Set<DependencyHold> namespaceHolds,
            Instant now) {
        Optional<Document> cached = Optional.ofNullable(observed.liveObjects().get(key));
        Optional<RecentWrite> recentWrite =
                state.recentWrite()
                        .filter(write ->
                                now.isBefore(write.expiresAt()) && !isShownBy(cached, write));
        ApplyContext context =
                recentWrite
                        .map(write -> observed.withLiveObject(key, write.live()))
                        .orElse(observed);
        var input = new ApplyPlanner.Input(key, context, state.driftBaseline(), namespaceHolds);
        CopyPlan plan = plan(input, now);

        // An empty baseline makes later differences drift, even if they look like a dropped zero
        // value.
        Optional<Set<String>> baseline =
                plan.newDriftBaseline()
                        .or(state::driftBaseline)
                        .or(() ->
                                plan.waiting().isEmpty() ? Optional.of(Set.of()) : Optional.empty())
                        .filter(_ -> input.live().isPresent());
        Optional<String> autoscaler =
                Optional.ofNullable(context.facts().autoscalers().get(key))
                        .filter(_ ->
                                cached.isPresent()
                                        && context.desiredState().byKey().containsKey(key));
        Optional<Failure> failure = state.failure().filter(_ -> plan.writes());
        String digest =
                plan.apply().map(apply -> ManagedMetadata.contentDigest(apply.body())).orElse("");
        Optional<Repairs> repairs = state.repairs().filter(last -> now.isBefore(last.endsAt()));
        boolean watchLags =
                state.recentWrite().filter(write -> !isShownBy(cached, write)).isPresent();
        if (failure.isEmpty() && !watchLags && isRepair(plan, state, context)) {
            int count = repairs.map(Repairs::count).orElse(0) + 1;
            int excess = count - PROMPT_REPAIRS;
            Instant due = excess > 0 ? now.plus(backoff(excess)) : now;
            repairs = Optional.of(new Repairs(count, due.plus(REPAIR_GAP)));
            failure =
                    Optional.of(
                                    new Failure(
                                            excess,
                                            due,
                                            digest,
                                            CONTESTED,
                                            CopyProblem.Reason.WriteFailed))
                            .filter(_ -> excess > 0);
        }
        boolean backsOff =
                failure.filter(last ->
                                last.contentDigest().equals(digest) && now.isBefore(last.retryAt()))
                        .isPresent();
        return new Step(
                new CopyState(
                        failure,
                        baseline,
                        recentWrite,
                        plan.waiting(),
                        plan.finding(),
                        plan.holds(),
                        autoscaler,
                        repairs),
                backsOff
                        ? plan.precededBy(new CopyPlan.Wait(failure.orElseThrow().message()))
                        : plan);
    }

    /** Starts or extends the wait for the next edit. Calls must not overlap. */
    public void onRelabelled(Map<String, String> before, Instant now) {
        Relabelling series =
                relabelling
                        .filter(last -> now.isBefore(last.until()))
                        .orElse(new Relabelling(before, now, now));
        relabelling =
                Optional.of(
                        new Relabelling(
                                series.before(),
                                series.since(),
                                PlacementHold.endOfDelay(series.since(), now)));
    }

    /**
     * A write that only the member's new labels call for waits, while the edit is recent or its
     * removal waits.
     */
    private CopyPlan plan(ApplyPlanner.Input input, Instant now) {
        CopyPlan plan = new ApplyPlanner(federation, budget, admission, input).plan();
        Relabelling edit = relabelling.orElse(null);
        ApplyContext context = input.context();
        if (edit == null
                || plan.apply().flatMap(CopyPlan.Apply::cached).isEmpty()
                || !(now.isBefore(edit.until()) || context.awaitsRemoval(input.key()))) {
            return plan;
        }
        MemberCluster member = context.cluster();
        var unedited =
                new ApplyPlanner.Input(
                        input.key(),
                        context.withCluster(
                                new MemberCluster(
                                        member.name(),
                                        edit.before(),
                                        member.spec(),
                                        member.status())),
                        input.driftBaseline(),
                        input.namespaceHolds());
        return new ApplyPlanner(federation, budget, admission, unedited).plan().action()
                        instanceof CopyPlan.Nothing
                ? plan.precededBy(OVERRIDES_WAIT)
                : plan;
    }

    /**
     * Only a copy that existed has a drift baseline. Fencing is no repair, since it must not wait.
     */
    private static boolean isRepair(CopyPlan plan, CopyState before, ApplyContext context) {
        return plan.apply()
                .filter(apply ->
                        apply.verb() == CopyPlan.Verb.APPLY
                                && !SuspensionRule.isFencing(apply, context))
                .map(apply ->
                        apply.cached()
                                .map(copy -> ManagedMetadata.isWrittenFrom(copy, apply.body()))
                                .orElse(before.driftBaseline().isPresent()))
                .orElse(false);
    }

    private static boolean isShownBy(Optional<Document> cached, RecentWrite write) {
        boolean sameContent =
                cached.map(ManagedMetadata::contentDigest)
                                .equals(write.live().map(ManagedMetadata::contentDigest))
                        && cached.map(UpdateLimits::recordedOn)
                                .equals(write.live().map(UpdateLimits::recordedOn))
                        && cached.map(Document::uid).equals(write.live().map(Document::uid));
        // The status of an import is a second write, which the watch shows later.
        boolean sameStatus =
                cached.filter(ManagedMetadata::isImport)
                        .map(object -> object.at("status"))
                        .equals(
                                write.live()
                                        .filter(ManagedMetadata::isImport)
                                        .map(object -> object.at("status")));
        boolean stale = cached.isPresent() && cached.equals(write.replaced());
        return sameContent && sameStatus && !stale;
    }

    /**
     * Returns the failure of an apply that must not be tried. An object that cannot be watched
     * could never be deleted again, and pods must not start before their namespace has its labels.
     *
     * @param failures returns the message of an object's last write, if that has failed
     */
    public static Optional<Result> checkPrerequisites(
            CopyPlan.Apply apply,
            ApplyContext context,
            Function<ResourceKey, Optional<String>> failures) {
        ResourceKey key = apply.key();
        return CustomKindRule.obstacle(key.type(), context, failures)
                .or(() ->
                        failures.apply(
                                        ResourceKey.of(
                                                ResourceType.NAMESPACES, key.namespace().name()))
                                .filter(_ -> !context.derivedObjects().containsKey(key))
                                .map(failure ->
                                        "waits for namespace " + key.namespace() + ": " + failure))
                .map(message -> new Failed(ManagedMetadata.contentDigest(apply.body()), message));
    }

    /**
     * Returns the deletion of a copy that cannot be updated. It would be gone, had its template not
     * been created again at once, as by {@code kubectl replace --force}. Volumes and copies that
     * are to be kept are never replaced.
     */
    public static Optional<CopyPlan.Delete> replacement(
            CopyPlan.Apply apply, Result result, ApplyContext context) {
        ResourceKey key = apply.key();
        DesiredObject desired = context.desiredState().byKey().get(key);
        Document copy = apply.cached().orElse(null);
        return result instanceof Failed failed
                        && failed.reason() == CopyProblem.Reason.Invalid
                        && desired != null
                        && copy != null
                        && desired.isNewerThan(copy)
                        && KeepMark.appliesTo(key)
                        && KeepMark.of(copy).isEmpty()
                        && !key.type().holdsData()
                        && !ClaimRetention.forbidsDelete(key, copy, context)
                ? RemovalRule.ofEarlierTemplate(key, copy, context)
                : Optional.empty();
    }

    /** Returns the state after a write. */
    public CopyState record(CopyState state, Result result, Instant now) {
        return switch (result) {
            case Patched(CopyPlan.Apply patch, Optional<Document> live) ->
                    written(
                            state,
                            state.driftBaseline(),
                            live.filter(_ -> patch.verb() != CopyPlan.Verb.RELEASE),
                            Optional.of(patch),
                            now);
            case Applied(CopyPlan.Apply apply, Document live) -> {
                Set<String> differing = DriftDetector.differingPaths(apply.body(), live);
                apply.autoscaledField().ifPresent(differing::remove);
                yield written(
                        state,
                        Optional.of(ImmutableCopy.of(differing)),
                        Optional.of(live),
                        Optional.of(apply),
                        now);
            }
            case Deleted _ ->
                    written(state, Optional.empty(), Optional.empty(), Optional.empty(), now);
            case Failed(String contentDigest, String message, CopyProblem.Reason reason) -> {
                int attempts =
                        state.failure()
                                        .filter(last -> last.contentDigest().equals(contentDigest))
                                        .map(Failure::attempts)
                                        .orElse(0)
                                + 1;
                var failure =
                        new Failure(
                                attempts,
                                now.plus(backoff(attempts)),
                                contentDigest,
                                message,
                                reason);
                yield state.withFailure(Optional.of(failure));
            }
        };
    }

    private static CopyState written(
            CopyState state,
            Optional<Set<String>> baseline,
            Optional<Document> live,
            Optional<CopyPlan.Apply> sent,
            Instant now) {
        Optional<Document> replaced = sent.flatMap(CopyPlan.Apply::cached);
        long knownBytes =
                Math.max(
                        sent.map(apply -> apply.body().weight()).orElse(0L),
                        replaced.map(Document::weight).orElse(0L));
        var write =
                new RecentWrite(
                        live.map(ApplyStateMachine::asCached), replaced, now.plus(MAX_WATCH_LAG));
        // The member chooses the size of its response. To forget one costs a repeated write at
        // most.
        boolean fits =
                write.live().map(Document::memoryBytes).orElse(0L)
                        <= 2 * knownBytes + MAX_ADDED_BYTES;
        return state.with()
                .failure(Optional.empty())
                .driftBaseline(baseline)
                .recentWrite(Optional.of(write).filter(_ -> fits))
                .build();
    }

    /** A backlog keeps thousands of responses, and a whole tree takes over ten times the memory. */
    private static Document asCached(Document response) {
        return response.edit(root -> root.withObjectProperty("metadata").remove("managedFields"))
                .pack();
    }

    private Duration backoff(int attempts) {
        Duration delay = options.initialBackoff().multipliedBy(1L << Math.min(attempts - 1, 20));
        return delay.compareTo(options.maxBackoff()) > 0 ? options.maxBackoff() : delay;
    }

    /**
     * Returns the longest time until the next plan; empty to wait for a change. A copy that waits,
     * or is kept for a former owner, depends on objects whose changes do not wake it. A copy in use
     * is woken when its last user goes.
     */
    public Optional<Duration> delayAfter(
            ResourceKey key, CopyState state, ApplyContext context, Instant now) {
        Document copy = context.liveObjects().get(key);
        boolean isUnsettled =
                state.waiting().filter(CopyPlan.Wait::needsTimer).isPresent()
                        || (copy != null && KeepMark.hasFormerOwners(key, copy, context));
        return Stream.of(
                        state.failure().map(Failure::retryAt),
                        state.recentWrite().map(RecentWrite::expiresAt),
                        state.repairs().map(Repairs::endsAt),
                        relabelling
                                .map(Relabelling::until)
                                .filter(until -> isUnsettled && now.isBefore(until)),
                        Optional.of(now.plus(options.resyncInterval())).filter(_ -> isUnsettled))
                .flatMap(Optional::stream)
                .min(Comparator.naturalOrder())
                .map(time -> Duration.between(now, time));
    }
}
