package dev.portolan.control.placement;

import dev.portolan.control.placement.Workloads.Selected;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.Taint;
import dev.portolan.model.control.EventSink.Severity;
import dev.portolan.model.control.Term;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementDecider;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.placement.PlanCommitter;
import dev.portolan.model.placement.Verdict;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.Toleration;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.SizeLimit;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.Workload;
import dev.portolan.model.workload.WorkloadRef;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Converts the scheduler's plans into commit effects, including those for the victims of preemption. Each new placement is marked as in flight, so that later decisions see its reservation. Not thread-safe.
 */
final class Commits {
    private static final int CLUSTERS_PER_EVENT = 3;

    /** Leaves room for the members' status within the 1.5 MiB of a log entry. */
    private static final int MAX_PLACEMENT_BYTES = 1 << 20;

    private final Mirror mirror;
    private final Workloads workloads;
    private final UnderWay underWay;
    private final Preemption preemption;

    /**
 * The store revision that the latest decision was based on.
 */
    private Revision decidedOn = Revision.ZERO;

/**
 * The number of earlier decisions on the same revision. Stored as {@code spec.turn}, so that decisions can be replayed in order.
 */
    private int turn;

    Commits(
            PlacementDecider decider,
            Mirror mirror,
            Workloads workloads,
            UnderWay underWay,
            Surroundings surroundings,
            Waiting promised) {
        this.mirror = mirror;
        this.workloads = workloads;
        this.underWay = underWay;
        this.preemption =
                new Preemption(decider, mirror, workloads, underWay, surroundings, promised);
    }

    /**
 * Returns the commits for a plan and its preemption victims, or an empty list if nothing changes. A tentative in-flight entry for the key is discarded first.
 */
    List<Effect.Commit> of(ResourceKey key, Selected one, Plan plan, Term leader, Instant now) {
        underWay.remove(key);
        Preemption.Relief relief = preemption.find(key, one, plan, now);
        List<Effect.Commit> commits = new ArrayList<>();
        if (mirror.isSetAside(key)
                || mirror.placement(key)
                        .filter(current ->
                                PlacementWriter.isUnchanged(current, plan, relief.nominated()))
                        .isEmpty()) {
            Plan told =
                    relief.leaves().isEmpty()
                            ? plan
                            : plan.adding(
                                    PlacementWriter.GIVES_WAY.substring(2)
                                            + display(relief, key.namespace()));
            commits.add(commit(key, one, told, relief.nominated(), leader, now));
        }
        Map<Placement, List<Preemption.Leave>> byPlacement = new LinkedHashMap<>();
        relief.leaves()
                .forEach(leave ->
                        byPlacement
                                .computeIfAbsent(leave.placement(), other -> new ArrayList<>())
                                .add(leave));
        byPlacement.forEach((placement, leaves) ->
                giveWay(placement, leaves, one.workload(), leader, now).ifPresent(commits::add));
        return commits;
    }

    /**
     * Returns the commit that stops a workload without a policy and records where its volumes are,
     * or empty if that is done or in flight. The placement and its template must exist.
     */
    Optional<Effect.Commit> stop(ResourceKey key, Term leader, Instant now) {
        Placement current = mirror.placement(key).orElseThrow();
        if (underWay.contains(key)
                || (current.spec().policy().isEmpty() && current.spec().clusters().isEmpty())) {
            return Optional.empty();
        }
        StoredObject template = workloads.template(key).orElseThrow();
        Optional<StoredObject> stored = mirror.get(key);
        String reason =
                "stopped because no policy selects the workload; its volumes remain on " + current.replicasWithVolumes().keySet();
        PlacementWriter.Written next = PlacementWriter.stopped(stored.orElseThrow(), reason, now);
        underWay.put(next.placement());
        return Optional.of(
                new Effect.Commit(
                        commit(key, next, stored, template, leader),
                        new Effect.Tell(template, Severity.Warning, "VolumesRetained", reason)));
    }

    /**
     * Returns the commit that evicts a set-aside workload from drained members, if there are any.
     * The replicas get no replacement until the workload is corrected. Tolerations and pinned or
     * protected volumes keep them in place.
     */
    Optional<Effect.Commit> evictFromDrained(ResourceKey key, Term leader, Instant now) {
        List<ClusterReplicas> shares =
                mirror.placement(key).map(found -> found.spec().clusters()).orElse(List.of());
        if (underWay.contains(key)
                || shares.stream().noneMatch(share -> mustLeave(share.cluster(), List.of()))) {
            return Optional.empty();
        }
        Workload workload = workloads.readManifest(key).orElse(null);
        if (workload == null || workload.request().pods() == 0) {
            return Optional.empty();
        }
        StoredObject template = workloads.template(key).orElseThrow();
        Optional<PlacementPolicy> policy =
                mirror.matcher()
                        .match(template.content())
                        .filter(_ -> mirror.faultOf(key).isEmpty());
        List<Toleration> tolerations =
                policy.map(found -> found.spec().tolerations()).orElse(List.of());
        List<ClusterReplicas> left =
                shares.stream().filter(share -> !mustLeave(share.cluster(), tolerations)).toList();
        if (left.equals(shares)
                || policy.map(workload::isPinnedToVolumes).orElse(workload.hasPersistentData())
                || !mirror.volumes().protecting(workload.ref()).isEmpty()) {
            return Optional.empty();
        }
        String reason =
                "evicted from drained members; the replicas are not replaced while the workload is"
                        + " set aside";
        Optional<StoredObject> stored = mirror.get(key);
        PlacementWriter.Written next =
                PlacementWriter.giveWay(
                        stored.orElseThrow(), left, workload.hasPersistentData(), reason, now);
        underWay.put(next.placement());
        return Optional.of(
                new Effect.Commit(
                        commit(key, next, stored, template, leader),
                        new Effect.Tell(template, Severity.Warning, "Evicted", reason)));
    }

    private boolean mustLeave(ClusterName cluster, List<Toleration> tolerations) {
        return Stream.ofNullable(mirror.members().get(cluster))
                .flatMap(member -> member.spec().taints().stream())
                .filter(taint ->
                        taint.key().equals(Taint.DRAINED)
                                && taint.effect() == Taint.Effect.NoExecute)
                .anyMatch(taint ->
                        tolerations.stream().noneMatch(toleration -> toleration.tolerates(taint)));
    }

    private static String display(Preemption.Relief relief, Namespace reader) {
        return relief.leaves().stream()
                .map(leave ->
                        leave.replicas()
                                + " of "
                                + nameFor(reader, leave.placement().workload())
                                + " on "
                                + leave.cluster())
                .collect(Collectors.joining(", "));
    }

    /** Hides the names of other tenants' workloads from events and statuses. */
    private static String nameFor(Namespace reader, WorkloadRef workload) {
        return workload.namespace().equals(reader)
                ? workload.toString()
                : "a workload of another namespace";
    }

    /**
 * Returns the commit that evicts replicas of a placement in favour of a higher-priority workload.
 */
    private Optional<Effect.Commit> giveWay(
            Placement placement,
            List<Preemption.Leave> leaves,
            Workload other,
            Term leader,
            Instant now) {
        Map<ClusterName, Integer> shares = new TreeMap<>();
        placement.spec().clusters().forEach(s -> shares.put(s.cluster(), s.replicas()));
        leaves.forEach(leave -> shares.merge(leave.cluster(), -leave.replicas(), Integer::sum));
        List<ClusterReplicas> left =
                shares.entrySet().stream()
                        .filter(entry -> entry.getValue() > 0)
                        .map(entry -> new ClusterReplicas(entry.getKey(), entry.getValue()))
                        .toList();
        String reason =
                leaves.stream().map(leave -> leave.replicas() + " preempted on " + leave.cluster()).collect(Collectors.joining(", ")) + " by " + nameFor(placement.namespace(), other.ref()) + ", which has priority " + other.priority().value();
        ResourceKey key = placement.key();
        boolean hasPersistentData =
                workloads.known(key).filter(Workload::hasPersistentData).isPresent();
        return workloads
                .template(key)
                .flatMap(template ->
                        mirror.get(key)
                                .map(stored -> {
                                    PlacementWriter.Written next =
                                            PlacementWriter.giveWay(
                                                    stored, left, hasPersistentData, reason, now);
                                    underWay.put(next.placement());
                                    return new Effect.Commit(
                                            commit(
                                                    key,
                                                    next,
                                                    Optional.of(stored),
                                                    template,
                                                    leader),
                                            new Effect.Tell(
                                                    template,
                                                    Severity.Warning,
                                                    "Preempted",
                                                    reason));
                                }));
    }

    private Effect.Commit commit(
            ResourceKey key,
            Selected selected,
            Plan plan,
            List<ClusterReplicas> nominated,
            Term leader,
            Instant now) {
        StoredObject template = selected.template();
        Optional<StoredObject> stored = mirror.get(key);
        turn = plan.basedOn().equals(decidedOn) ? turn + 1 : 0;
        decidedOn = plan.basedOn();
        PlacementWriter.Written next =
                PlacementWriter.write(
                        plan,
                        nominated,
                        selected.policy().spec().plugins().isEmpty()
                                ? List.of()
                                : workloads.opinions().of(key),
                        template,
                        stored,
                        now,
                        turn);
        SizeLimit.require(
                "the Placement", next.content().memoryBytes(), MAX_PLACEMENT_BYTES, "bytes");
        underWay.put(next.placement());
        return new Effect.Commit(
                commit(key, next, stored, template, leader), event(template, plan));
    }

    /**
     * An object without pods has no replicas to miss, so a skipped cluster needs its own warning.
     */
    private static Effect.Tell event(StoredObject template, Plan plan) {
        if (plan.unplaced() > 0
                || (plan.clusters().isEmpty()
                        && plan.refusals().containsKey(Verdict.NOT_PERMITTED))) {
            return new Effect.Tell(template, Severity.Warning, "Unplaced", plan.reason());
        }
        if (plan.workload().request().pods() == 0
                && plan.refusals().containsKey(Verdict.KIND_NOT_SERVED)) {
            String skipped =
                    plan.verdicts().stream()
                            .filter(verdict -> verdict.refusedBy().equals(Verdict.KIND_NOT_SERVED))
                            .limit(CLUSTERS_PER_EVENT)
                            .map(Verdict::reason)
                            .collect(Collectors.joining(". "));
            return new Effect.Tell(template, Severity.Warning, "KindNotServed", skipped);
        }
        return new Effect.Tell(template, Severity.Normal, "Placed", plan.reason());
    }

    private static PlanCommitter.Commit commit(
            ResourceKey key,
            PlacementWriter.Written next,
            Optional<StoredObject> stored,
            StoredObject template,
            Term leader) {
        return new PlanCommitter.Commit(
                key,
                next.content(),
                stored.map(StoredObject::revision),
                template.key(),
                template.revision(),
                leader);
    }
}
