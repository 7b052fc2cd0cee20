package dev.portolan.propagation.report;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;

import dev.portolan.members.FederationUid;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PodRefusal;
import dev.portolan.model.placement.UnhealthyMember;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.Write;
import dev.portolan.model.workload.CustomKind;
import dev.portolan.model.workload.CustomRun;
import dev.portolan.model.workload.JobOutcome;
import dev.portolan.model.workload.WorkloadInterpreter;
import dev.portolan.propagation.apply.CronJobMoveRule;
import dev.portolan.propagation.apply.DesiredObject;
import dev.portolan.propagation.apply.ManifestCache;
import dev.portolan.propagation.apply.OverrideFailure;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.observe.MemberView;
import dev.portolan.propagation.observe.WorkloadReport;

import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Stream;

/**
 * Plans the status of one template, a user's object in the control cluster, and that of its
 * Placement, from the copies in members. No I/O; an instance serves one reconciliation.
 */
final class TemplateStatusPlanner {
    private final FederationSnapshot snapshot;
    private final Map<ClusterName, MemberView> views;
    private final ManifestCache manifests;
    private final Instant now;

    TemplateStatusPlanner(
            FederationSnapshot snapshot,
            Map<ClusterName, MemberView> views,
            FederationUid federation,
            Instant now) {
        this.snapshot = snapshot;
        this.views = views;
        this.manifests = new ManifestCache(federation);
        this.now = now;
    }

    /** Returns true if the templates of a type get their status from the members. */
    static boolean isAggregated(ResourceType type, FederationSnapshot snapshot) {
        return TemplateStatusAggregator.TYPES.contains(type)
                || snapshot.intents()
                        .customKinds()
                        .find(type)
                        .filter(CustomKind::hasStatus)
                        .isPresent();
    }

    /**
     * Returns true if a template's Placement has, or should have, a condition about the propagation
     * controls.
     */
    static boolean reportsControls(ResourceKey key, FederationSnapshot snapshot) {
        return snapshot.controls().uses().containsKey(key)
                || snapshot.placementOf(key)
                        .filter(placement -> !ControlConditions.among(placement).isEmpty())
                        .isPresent();
    }

    /**
     * @param isStorable decides whether a template may be replaced by a version with a new status
     */
    List<Write> plan(ResourceKey key, BiPredicate<StoredObject, Document> isStorable) {
        Optional<DesiredObject> desired = snapshot.desired(key);
        Map<ClusterName, Boolean> upToDate = desired.map(this::upToDate).orElse(Map.of());
        Optional<Write> placementStatus =
                desired.flatMap(placed ->
                        snapshot.placementOf(key)
                                .flatMap(placement -> planPlacement(placement, placed, upToDate)));
        Optional<Write> templateStatus =
                snapshot.objects()
                        .find(key)
                        .filter(_ -> isAggregated(key.type(), snapshot))
                        .flatMap(template -> planTemplate(template, desired, upToDate, isStorable));
        return Stream.concat(placementStatus.stream(), templateStatus.stream()).toList();
    }

    private Optional<Write> planPlacement(
            Placement placement, DesiredObject desired, Map<ClusterName, Boolean> upToDate) {
        StoredObject stored = snapshot.objects().find(placement.key()).orElseThrow();
        // A new leader must not rewrite every Placement twice while it lists the members.
        boolean wasApplied = placement.isTrue(Placement.APPLIED);
        Map<ClusterName, Boolean> onTarget =
                Maps.transformEntries(
                        upToDate,
                        (member, applied) ->
                                (applied || (wasApplied && awaitsObservation(member)))
                                        && !snapshot.staging().isBehind(desired.key(), member));
        Optional<Document> next =
                new PlacementStatusBuilder(
                                placement, desired.key(), views, refusals(placement, desired), now)
                        .next(stored.content(), onTarget);
        List<UnhealthyMember> unhealthy = failover(desired.key()).unhealthy();
        Optional<Document> judged =
                unhealthy.equals(placement.status().unhealthy())
                        ? next
                        : Optional.of(
                                next.orElse(stored.content())
                                        .edit(root ->
                                                root.withObject("/status")
                                                        .set("unhealthy", Json.array(unhealthy))));
        return new ControlConditions(snapshot, views, now)
                .next(judged.orElse(stored.content()), placement, desired.template())
                .or(() -> judged)
                .map(changed -> Write.replace(stored, changed));
    }

    private Map<ClusterName, PodRefusal> refusals(Placement placement, DesiredObject desired) {
        Map<ClusterName, PodRefusal> refusals = new HashMap<>();
        placement
                .status()
                .clusters()
                .forEach(status ->
                        status.refusal()
                                .ifPresent(stored -> refusals.put(status.cluster(), stored)));
        refusals.keySet().retainAll(snapshot.members().keySet());
        Instant unhealthySince =
                Condition.find(placement.status().conditions(), Placement.HEALTHY)
                        .filter(healthy -> !healthy.isTrue())
                        .map(Condition::lastTransitionTime)
                        .or(() ->
                                desired.template()
                                        .content()
                                        .optionalText("status", "lastScheduleTime")
                                        .filter(_ ->
                                                desired.key().type().equals(ResourceType.CRON_JOBS))
                                        .map(Instant::parse))
                        .orElse(now);
        views.forEach((name, view) -> {
            FederationSnapshot.Member member = snapshot.members().get(name);
            if (member != null && view.observed()) {
                var status =
                        new PodRefusalStatus(
                                desired,
                                member.cluster(),
                                view,
                                desired.shares().getOrDefault(name, 0),
                                unhealthySince,
                                now);
                refusals.compute(
                        name, (_, stored) -> status.next(Optional.ofNullable(stored)).orElse(null));
            }
        });
        return refusals;
    }

    private Map<ClusterName, PodRefusal> ongoingRefusals(DesiredObject desired) {
        return Maps.filterValues(
                snapshot.placementOf(desired.key())
                        .map(placement -> refusals(placement, desired))
                        .orElse(Map.of()),
                refusal -> refusal.retryAt().isEmpty());
    }

    ApplicationFailover.Result failover(ResourceKey key) {
        return ApplicationFailover.judge(key, snapshot, views, now);
    }

    private boolean awaitsObservation(ClusterName member) {
        MemberView view = views.get(member);
        return snapshot.members().containsKey(member)
                && (view == null || (!view.observed() && view.health().ready().orElse(true)));
    }

    /** An unplaced template is updated only if it still has an aggregated status. */
    private Optional<Write> planTemplate(
            StoredObject template,
            Optional<DesiredObject> placed,
            Map<ClusterName, Boolean> upToDate,
            BiPredicate<StoredObject, Document> isStorable) {
        if ((placed.isEmpty() && !TemplateStatusAggregator.isAggregated(template.content()))
                || (!JobOutcome.appliesTo(template.key().type())
                        && JobOutcome.isFinished(template))) {
            return Optional.empty();
        }
        DesiredObject desired = placed.orElseGet(() -> new DesiredObject(template, 0, Map.of()));
        boolean allUpToDate = !upToDate.isEmpty() && !upToDate.containsValue(false);
        Optional<StagedStatus> staged =
                snapshot.staging().workload(template.key()).flatMap(StagedStatus::of);
        var input = new StatusAggregationInput(desired, views, allUpToDate, now, staged);
        if (Stream.concat(Stream.of(template.content()), input.copies().values().stream())
                .anyMatch(object ->
                        snapshot.intents().needsConversion(template.key().type(), object))) {
            return Optional.empty(); // The status of one version does not fit another.
        }
        Optional<Document> next =
                TemplateStatusAggregator.next(input)
                        .filter(changed -> isStorable.test(template, changed));
        if (template.key().type().equals(ResourceType.CRON_JOBS)) {
            if (ongoingRefusals(desired).keySet().stream().anyMatch(this::awaitsObservation)) {
                return Optional.empty(); // A due run must not start while its copy may exist.
            }
            next =
                    Optional.of(withRefusedRunDue(next.orElse(template.content()), input))
                            .filter(changed -> !changed.equals(template.content()));
        }
        CustomRun run =
                desired.interpreter()
                        .filter(WorkloadInterpreter::runsOnce)
                        .map(custom -> progressOf(input, custom))
                        .orElse(null);
        if (run != null && !run.equals(CustomRun.of(template.content()))) {
            // Without a copy, the last status stays.
            next =
                    Optional.of(
                            run.recordIn(
                                    next.filter(_ -> !input.placedCopies().isEmpty())
                                            .orElse(template.content())));
        }
        return next.map(changed -> Write.replace(desired.template(), changed));
    }

    /**
     * A run is due only while a Ready member that it leaves refuses it, and once that copy is gone.
     */
    private Document withRefusedRunDue(Document cronJob, StatusAggregationInput input) {
        ResourceKey key = input.desired().key();
        Map<ClusterName, PodRefusal> ongoing = ongoingRefusals(input.desired());
        boolean isUnknown =
                ongoing.keySet().stream()
                        .anyMatch(name ->
                                !snapshot.members().find(name).orElseThrow().cluster().isReady());
        Document taken =
                views.values().stream()
                        .flatMap(view -> Stream.ofNullable(view.managedObjects().get(key)))
                        .reduce(
                                isUnknown ? CronJobMoveRule.withNoRunDue(cronJob) : cronJob,
                                CronJobMoveRule::withRunTaken);
        if (input.desired().overrides().hasRules()) {
            return taken; // An override could keep the next member from making up for a run.
        }
        return ongoing.entrySet().stream()
                .filter(entry ->
                        !input.desired().shares().containsKey(entry.getKey())
                                && !now.isBefore(entry.getValue().movesAt()))
                .map(Map.Entry::getKey)
                .filter(name ->
                        input.copies().containsKey(name)
                                && Objects.requireNonNull(views.get(name))
                                        .evidenceOf(key)
                                        .isRunStuck())
                .map(input.copies()::get)
                .reduce(taken, CronJobMoveRule::withRunDue);
    }

    /**
     * Returns, for each assigned member, whether it has the current manifest. Always false in a
     * namespace that exceeds its memory budget, whose manifests are not rendered.
     */
    private Map<ClusterName, Boolean> upToDate(DesiredObject desired) {
        boolean isOversized =
                snapshot.intents().holds().oversized().contains(desired.key().namespace());
        return Map.copyOf(
                Maps.transformEntries(
                        desired.shares(),
                        (member, replicas) ->
                                !isOversized && isCurrent(desired, member, replicas)));
    }

    private boolean isCurrent(DesiredObject desired, ClusterName name, int replicas) {
        MemberView view = views.get(name);
        FederationSnapshot.Member member = snapshot.members().get(name);
        WorkloadReport report = view == null ? null : view.workloads().get(desired.key());

        try {
            return report != null
                    && member != null
                    && report.contentDigest()
                            .equals(
                                    ManagedMetadata.contentDigest(
                                            manifests.render(
                                                    desired.in(name), member.cluster(), replicas)));
        } catch (OverrideFailure e) {
            return false; // Propagation reports the failure.
        }
    }

    /** A started copy that is gone has ended too, since its operator may delete it after a TTL. */
    private static CustomRun progressOf(
            StatusAggregationInput input, WorkloadInterpreter interpreter) {
        DesiredObject desired = input.desired();
        Set<ClusterName> members = desired.shares().keySet();
        Set<ClusterName> started =
                new HashSet<>(
                        Sets.intersection(CustomRun.of(input.template()).startedIn(), members));
        int ended = 0;
        for (ClusterName member : members) {
            MemberView view =
                    input.syncedView(member)
                            .filter(found ->
                                    !found.truncatedNamespaces()
                                            .contains(desired.key().namespace()))
                            .orElse(null);
            Document copy = view == null ? null : view.managedObjects().get(desired.key());
            if (view == null || (copy != null && desired.isNewerThan(copy))) {
                continue;
            }
            if (copy == null ? started.contains(member) : interpreter.isFinished(copy)) {
                started.add(member);
                ended++;
            } else if (copy != null
                    && Objects.requireNonNull(view.workloads().get(desired.key())).running() > 0) {
                started.add(member);
            }
        }
        return new CustomRun(ended > 0 && ended == members.size(), started);
    }
}
