package dev.portolan.scheduler.loop.commit;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.Taint;
import dev.portolan.model.control.EventSink.Severity;
import dev.portolan.model.control.Term;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementDecider;
import dev.portolan.model.placement.PlacementHold;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.placement.PlanCommitter;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.SizeLimit;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.Workload;
import dev.portolan.model.workload.WorkloadRef;
import dev.portolan.scheduler.loop.cache.ClusterCache;
import dev.portolan.scheduler.loop.cache.InFlightPlacements;
import dev.portolan.scheduler.loop.cache.WorkloadCache;
import dev.portolan.scheduler.loop.cache.WorkloadCache.SelectedWorkload;
import dev.portolan.scheduler.loop.preemption.PreemptionPlanner;
import dev.portolan.scheduler.loop.queue.GracePeriodTimers;
import dev.portolan.scheduler.loop.step.SchedulingEffect;
import dev.portolan.scheduler.loop.view.SchedulingView;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Converts the scheduler's plans into commit effects, including those for the victims of
 * preemption. Each new placement is marked as in flight, so that later decisions see its
 * reservation. Not thread-safe.
 */
public final class CommitBuilder {
    private static final int MAX_CLUSTERS_PER_EVENT = 3;

    /** Leaves room for the members' status within the 1.5 MiB of a log entry. */
    private static final int MAX_PLACEMENT_BYTES = 1 << 20;

    private final ClusterCache cache;
    private final WorkloadCache workloads;
    private final InFlightPlacements inFlight;
    private final PreemptionPlanner preemption;
    private final PlacementDecider decider;
    private final SchedulingView view;

    /** The store revision that the latest decision was based on. */
    private Revision lastBaseRevision = Revision.ZERO;

    /**
     * The number of earlier decisions on the same revision. Stored as {@code spec.turn}, so that
     * decisions can be replayed in order.
     */
    private int sequence;

    public CommitBuilder(
            PlacementDecider decider,
            ClusterCache cache,
            WorkloadCache workloads,
            InFlightPlacements inFlight,
            SchedulingView view,
            GracePeriodTimers nominationGrace) {
        this.cache = cache;
        this.workloads = workloads;
        this.inFlight = inFlight;
        this.decider = decider;
        this.view = view;
        this.preemption =
                new PreemptionPlanner(decider, cache, workloads, inFlight, view, nominationGrace);
    }

    /**
     * Returns the commits for a plan and its preemption victims, or an empty list if nothing
     * changes. A tentative in-flight entry for the key is discarded first.
     */
    public List<SchedulingEffect.Commit> build(
            ResourceKey key, SelectedWorkload selected, Plan plan, Term term, Instant now) {
        inFlight.remove(key);
        PreemptionPlanner.PreemptionResult result =
                preemption.selectVictims(key, selected, plan, now);
        List<SchedulingEffect.Commit> commits = new ArrayList<>();
        if (cache.isSkipped(key)
                || !result.victims().isEmpty()
                || cache.get(key)
                        .filter(stored ->
                                selected.template().created().isAfter(stored.created())
                                        && !PlacementRenderer.ownerUid(stored)
                                                .equals(selected.template().content().uid()))
                        .isPresent()
                || cache.placement(key)
                        .filter(current ->
                                PlacementRenderer.isUnchanged(current, plan, result.nominated()))
                        .isEmpty()) {
            Plan explainedPlan =
                    result.victims().isEmpty()
                            ? plan
                            : plan.withReason(
                                    plan.reason()
                                            + "; makes room by preempting "
                                            + describeVictims(result, key.namespace()));
            commits.add(commitEffect(key, selected, explainedPlan, result.nominated(), term, now));
        }
        Map<Placement, List<PreemptionPlanner.Victim>> victimsByPlacement = new LinkedHashMap<>();
        result.victims()
                .forEach(victim ->
                        victimsByPlacement
                                .computeIfAbsent(
                                        victim.placement(), victimPlacement -> new ArrayList<>())
                                .add(victim));
        victimsByPlacement.forEach((placement, victims) ->
                preempt(placement, victims, selected.workload(), term, now)
                        .ifPresent(commits::add));
        return commits;
    }

    /** Forgets the preemptions of a placement that is gone. */
    public void forget(ResourceKey key) {
        preemption.forget(key);
    }

    /**
     * Returns the commit that leaves the decision as it is and says why, or empty if that is done
     * or in flight. The placement and its template must exist.
     *
     * @param hold empty if no policy selects the object
     */
    public Optional<SchedulingEffect.Commit> hold(
            ResourceKey key, String policy, Optional<PlacementHold> hold, Term term, Instant now) {
        Placement current = cache.placement(key).orElseThrow();
        boolean isRecorded =
                current.status().hold().equals(hold)
                        && current.spec().policy().equals(policy)
                        && !cache.isSkipped(key)
                        && cache.members().keySet().containsAll(current.members());
        if (isRecorded || inFlight.contains(key)) {
            return Optional.empty();
        }
        Document content =
                cache.get(key)
                        .orElseThrow()
                        .content()
                        .edit(root -> root.withObject("/spec").put("policy", policy));
        return Optional.of(commitHeld(key, content, hold, term, now));
    }

    /** Returns the commit of the part of a decision that does not wait for a held removal. */
    public SchedulingEffect.Commit holdPartly(
            ResourceKey key, Plan part, PlacementHold hold, Term term, Instant now) {
        PlacementRenderer.Rendered next =
                render(key, workloads.template(key).orElseThrow(), part, List.of(), now);
        return commitHeld(key, next.content(), Optional.of(hold), term, now);
    }

    private SchedulingEffect.Commit commitHeld(
            ResourceKey key,
            Document content,
            Optional<PlacementHold> hold,
            Term term,
            Instant now) {
        Condition why = PlacementRenderer.unscheduled(hold, now);
        return beginCommit(
                key,
                PlacementRenderer.held(content, hold, cache.members().keySet(), now),
                warning(workloads.template(key).orElseThrow(), why.reason(), why.message()),
                term);
    }

    /**
     * Returns the commit that moves a set-aside workload off drained, tainted or lost members. It
     * keeps the size and the dependencies of its last decision. It stays if its own manifest or its
     * policy is unreadable, or if it has volumes, whose claims may be what cannot be read.
     */
    public Optional<SchedulingEffect.Commit> evacuate(ResourceKey key, Term term, Instant now) {
        Placement current = cache.placement(key).orElse(null);
        if (current == null
                || inFlight.contains(key)
                || current.status().hold().isPresent()
                || cache.parseErrorOf(key).isPresent()
                || current.members().stream().noneMatch(this::mayEvict)) {
            return Optional.empty();
        }
        return replan(current, now)
                .filter(plan ->
                        current.spec().clusters().stream()
                                .anyMatch(
                                        share -> mayEvict(share.cluster()) && shrinks(share, plan)))
                .map(plan ->
                        beginCommit(
                                key,
                                PlacementRenderer.evacuated(
                                        cache.get(key).orElseThrow(), plan, now),
                                warning(
                                        workloads.template(key).orElseThrow(),
                                        "Moved",
                                        plan.describeChange()),
                                term));
    }

    private boolean mayEvict(ClusterName cluster) {
        MemberCluster member = cache.members().get(cluster);
        return member == null
                || member.lostSince().isPresent()
                || member.taints().stream()
                        .anyMatch(taint -> taint.effect() == Taint.Effect.NoExecute);
    }

    private static boolean shrinks(ClusterReplicas share, Plan plan) {
        return plan.clusters().stream()
                .noneMatch(next ->
                        next.cluster().equals(share.cluster())
                                && next.replicas() >= share.replicas());
    }

    private Optional<Plan> replan(Placement current, Instant now) {
        Workload manifest = workloads.readManifest(current.key()).orElse(null);
        PlacementPolicy policy = cache.policyOf(current).orElse(null);
        if (manifest == null
                || policy == null
                || manifest.isPinnedToVolumes(policy)
                || cache.protectedVolumes().applicationFor(manifest.ref()).isPresent()) {
            return Optional.empty();
        }
        workloads.pluginResponses().recall(current.key(), policy.spec().plugins(), cache);
        try {
            return Optional.of(
                    view.decide(
                            decider,
                            manifest.withReplicas(current.spec().replicas())
                                    .withRequest(current.spec().request()),
                            policy,
                            now));
        } catch (RuntimeException e) {
            return Optional.empty(); // The SetAside event reports a decision that fails.
        }
    }

    private static String describeVictims(
            PreemptionPlanner.PreemptionResult result, Namespace viewer) {
        return MessageText.list(
                result.victims().stream()
                        .map(victim ->
                                MessageText.count(victim.replicas(), "replica")
                                        + " of "
                                        + nameVisibleTo(viewer, victim.placement().workload())
                                        + " on "
                                        + victim.cluster())
                        .toList());
    }

    /** Hides the names of other tenants' workloads from events and statuses. */
    private static String nameVisibleTo(Namespace viewer, WorkloadRef workload) {
        return workload.namespace().equals(viewer)
                ? workload.toString()
                : "a workload of another namespace";
    }

    /**
     * Returns the commit that evicts replicas of a placement in favour of a higher-priority
     * workload.
     */
    private Optional<SchedulingEffect.Commit> preempt(
            Placement placement,
            List<PreemptionPlanner.Victim> victims,
            Workload preemptor,
            Term term,
            Instant now) {
        Map<ClusterName, Integer> evicted = new TreeMap<>();
        victims.forEach(victim -> evicted.merge(victim.cluster(), victim.replicas(), Integer::sum));
        List<ClusterReplicas> remaining =
                placement.spec().clusters().stream()
                        .map(share ->
                                share.withReplicas(
                                        share.replicas()
                                                - evicted.getOrDefault(share.cluster(), 0)))
                        .filter(share -> share.replicas() > 0)
                        .toList();
        String reason =
                MessageText.list(
                                victims.stream()
                                        .map(victim ->
                                                MessageText.count(
                                                                victim.replicas(),
                                                                "replica was",
                                                                "replicas were")
                                                        + " preempted on "
                                                        + victim.cluster())
                                        .toList())
                        + " by "
                        + nameVisibleTo(placement.namespace(), preemptor.ref())
                        + ", which has priority "
                        + preemptor.priority().value();
        ResourceKey key = placement.key();
        boolean hasPersistentData =
                workloads.get(key).filter(Workload::hasPersistentData).isPresent();
        Optional<StoredObject> template = workloads.template(key);
        Optional<StoredObject> stored = cache.get(key);
        if (template.isEmpty() || stored.isEmpty()) {
            return Optional.empty();
        }
        PlacementRenderer.Rendered next =
                PlacementRenderer.preempted(
                        stored.get(), remaining, hasPersistentData, reason, now);
        return Optional.of(
                beginCommit(key, next, warning(template.get(), "Preempted", reason), term));
    }

    private SchedulingEffect.Commit commitEffect(
            ResourceKey key,
            SelectedWorkload selected,
            Plan plan,
            List<ClusterReplicas> nominated,
            Term term,
            Instant now) {
        StoredObject template = selected.template();
        PlacementRenderer.Rendered next = render(key, template, plan, nominated, now);
        SchedulingEffect.Commit commit = beginCommit(key, next, eventFor(template, plan), term);
        boolean repeats =
                !cache.isSkipped(key)
                        && cache.placement(key)
                                .filter(current -> repeatsShortfall(current, plan))
                                .isPresent();
        return new SchedulingEffect.Commit(commit.commit(), commit.event(), repeats);
    }

    private PlacementRenderer.Rendered render(
            ResourceKey key,
            StoredObject template,
            Plan plan,
            List<ClusterReplicas> nominated,
            Instant now) {
        sequence = plan.basedOn().equals(lastBaseRevision) ? sequence + 1 : 0;
        lastBaseRevision = plan.basedOn();
        PlacementRenderer.Rendered next =
                PlacementRenderer.render(
                        plan,
                        nominated,
                        plan.policy().spec().plugins().isEmpty()
                                ? List.of()
                                : workloads.pluginResponses().get(key),
                        template,
                        cache.get(key),
                        now,
                        sequence);
        SizeLimit.require(
                "the Placement", next.content().memoryBytes(), MAX_PLACEMENT_BYTES, "bytes");
        return next;
    }

    /** Returns true if the same replicas stay unplaced, and only the excluded clusters differ. */
    private boolean repeatsShortfall(Placement current, Plan plan) {
        if (plan.unplaced() == 0
                || plan.unplaced() != current.status().unplaced()
                || !plan.clusters().equals(current.spec().clusters())) {
            return false;
        }
        Map<String, Integer> before = current.status().refusals();
        boolean hadNoClusters = before.isEmpty() && plan.clusters().isEmpty();
        return plan.refusals().equals(before)
                ? plan.reason().equals(current.status().reason())
                : !hadNoClusters && plan.refusals().keySet().containsAll(before.keySet());
    }

    /**
     * Returns the event that reports a plan. An object without pods never has unplaced replicas, so
     * a cluster that does not serve its kind needs a separate warning.
     */
    private static SchedulingEffect.RecordEvent eventFor(StoredObject template, Plan plan) {
        if (plan.unplaced() > 0
                || (plan.clusters().isEmpty()
                        && plan.refusals().containsKey(PlacementVerdict.NOT_PERMITTED))) {
            return warning(template, "Unplaced", plan.describeChange());
        }
        if (plan.refusals().containsKey(PlacementVerdict.OVERRIDE_FAILS)) {
            return warning(template, "OverrideFailed", plan.describeChange());
        }
        if (plan.requestsHeld()) {
            return warning(template, "RequestsDoNotFit", plan.describeChange());
        }
        if (plan.workload().request().pods() == 0
                && plan.refusals().containsKey(PlacementVerdict.KIND_NOT_SERVED)) {
            String skipped =
                    plan.verdicts().stream()
                            .filter(verdict ->
                                    verdict.refusedBy().equals(PlacementVerdict.KIND_NOT_SERVED))
                            .limit(MAX_CLUSTERS_PER_EVENT)
                            .map(PlacementVerdict::reason)
                            .collect(Collectors.joining(". "));
            return warning(template, "KindNotServed", skipped);
        }
        return new SchedulingEffect.RecordEvent(
                template, Severity.Normal, "Placed", plan.describeChange());
    }

    private static SchedulingEffect.RecordEvent warning(
            StoredObject template, String reason, String message) {
        return new SchedulingEffect.RecordEvent(template, Severity.Warning, reason, message);
    }

    /** Marks a placement as in flight and returns its commit. The event names the template. */
    private SchedulingEffect.Commit beginCommit(
            ResourceKey key,
            PlacementRenderer.Rendered next,
            SchedulingEffect.RecordEvent event,
            Term term) {
        inFlight.put(next.placement());
        StoredObject template = event.involvedObject();
        Optional<Revision> expected = cache.get(key).map(StoredObject::revision);
        return new SchedulingEffect.Commit(
                new PlanCommitter.Commit(
                        key, next.content(), expected, template.key(), template.revision(), term),
                event,
                false);
    }
}
