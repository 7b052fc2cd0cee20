package dev.portolan.propagation.report;

import dev.portolan.members.UpdateLimits;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.CopyProblem;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PodRefusal;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.PodRequest;
import dev.portolan.model.workload.RolloutHistory;
import dev.portolan.model.workload.StatefulSetOrdinals;
import dev.portolan.propagation.apply.DesiredObject;
import dev.portolan.propagation.apply.OverrideFailure;
import dev.portolan.propagation.observe.MemberView;
import dev.portolan.propagation.observe.PodRefusals;
import dev.portolan.propagation.observe.WorkloadReport;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Builds the part of {@code Placement.status} that comes from member clusters: {@code clusters} and
 * the conditions {@code Applied} and {@code Healthy}. A Placement is the scheduler's decision that
 * assigns each member a share of a workload's replicas. Pure.
 */
final class PlacementStatusBuilder {
    private final Placement placement;

    /** The key of the placed object. */
    private final ResourceKey workload;

    private final Map<ClusterName, MemberView> views;
    private final Map<ClusterName, PodRefusal> refusals;
    private final Instant now;

    PlacementStatusBuilder(
            Placement placement,
            ResourceKey workload,
            Map<ClusterName, MemberView> views,
            Map<ClusterName, PodRefusal> refusals,
            Instant now) {
        this.refusals = refusals;
        this.placement = placement;
        this.workload = workload;
        this.views = views;
        this.now = now;
    }

    /**
     * Returns the Placement with its new status, or empty if the status is unchanged.
     *
     * @param upToDate for each member, whether it has the current manifest of the placed object
     */
    Optional<Document> next(Document stored, Map<ClusterName, Boolean> upToDate) {
        List<Placement.ClusterStatus> clusters = clusterStatuses(upToDate);
        List<Condition> conditions = placement.status().conditions();
        conditions =
                overrideFailure()
                        .orElseGet(() -> appliedCondition(clusters, upToDate))
                        .mergeInto(conditions);
        conditions = healthyCondition(upToDate, clusters).mergeInto(conditions);
        boolean unchanged =
                clusters.equals(placement.status().clusters())
                        && Set.copyOf(conditions)
                                .equals(Set.copyOf(placement.status().conditions()));
        if (unchanged) {
            return Optional.empty();
        }
        List<Condition> newConditions = conditions;
        return Optional.of(
                stored.edit(root -> {
                    root.withObject("/status").set("clusters", Json.array(clusters));
                    root.withObject("/status").set("conditions", Json.array(newConditions));
                }));
    }

    /**
     * Returns a status for each member that is assigned, still has the workload, or has refused its
     * pods.
     */
    private List<Placement.ClusterStatus> clusterStatuses(Map<ClusterName, Boolean> upToDate) {
        Set<ClusterName> names = new TreeSet<>(placement.members());
        views.forEach((name, view) -> {
            if (view.workloads().containsKey(workload)) {
                names.add(name);
            }
        });
        Map<ClusterName, Placement.ClusterStatus> before = new TreeMap<>();
        placement.status().clusters().forEach(status -> before.put(status.cluster(), status));
        names.addAll(refusals.keySet());
        List<Placement.ClusterStatus> clusters = new ArrayList<>();
        for (ClusterName name : names) {
            MemberView view = views.get(name);
            if (view == null || !view.observed()) {
                clusters.add(unobservedStatus(name, before.get(name)));
            } else {
                Optional<PodRefusal> refusal = Optional.ofNullable(refusals.get(name));
                clusters.add(observedStatus(view, refusal, upToDate.getOrDefault(name, false)));
            }
        }
        return clusters;
    }

    /**
     * Keeps the status that the previous leader wrote, until this leader has observed the member.
     */
    private static Placement.ClusterStatus unobservedStatus(
            ClusterName name, Placement.@Nullable ClusterStatus before) {
        return before != null
                ? before
                : new Placement.ClusterStatus(
                        name,
                        Optional.empty(),
                        0,
                        ResourceVector.ZERO,
                        "the member has not been observed yet");
    }

    private Placement.ClusterStatus observedStatus(
            MemberView view, Optional<PodRefusal> refusal, boolean isUpToDate) {
        WorkloadReport report = view.workloads().get(workload);

        return new Placement.ClusterStatus(
                view.member(),
                report == null ? Optional.empty() : report.appliedRevision(),
                report == null || !report.runsPods() || !view.isReady() ? 0 : report.ready(),
                report == null
                        ? ResourceVector.ZERO
                        : report.podRequests().atMost(PodRequest.MAX_AMOUNT),
                message(view, isUpToDate),
                report == null ? 0 : pendingPods(report, view),
                isUpToDate ? idleReplicas(view) : 0,
                refusal,
                isUpToDate ? Optional.empty() : firstProblem(view));
    }

    private int idleReplicas(MemberView view) {
        Document job = view.managedObjects().get(workload);
        if (job != null && isCustomWorkload() && job.at("spec", "suspend").asBoolean()) {
            return shareOf(view);
        }
        if (job == null || !workload.type().equals(ResourceType.JOBS)) {
            return 0;
        }
        return Math.max(0, shareOf(view) - Math.max(0, PodRefusals.desiredJobPods(job)));
    }

    private boolean isCustomWorkload() {
        return workload.type().group().contains(".") && placement.spec().request().pods() > 0;
    }

    private int pendingPods(WorkloadReport report, MemberView view) {
        return report.unschedulable().map(WorkloadReport.UnschedulablePods::pods).orElse(0)
                + report.refused()
                        .map(refused ->
                                Math.max(
                                        0, shareOf(view) - idleReplicas(view) - refused.accepted()))
                        .orElse(0);
    }

    private int shareOf(MemberView view) {
        return ClusterReplicas.countOn(view.member(), placement.spec().clusters());
    }

    private Optional<CopyProblem.Reason> firstProblem(MemberView view) {
        return placement
                .objects(workload)
                .flatMap(key -> Stream.ofNullable(view.problems().get(key)))
                .map(CopyProblem::reason)
                .findFirst();
    }

    private String message(MemberView view, boolean isUpToDate) {
        if (!view.isReady()) {
            return "the member is not Ready: " + view.health().reason();
        }
        Set<String> messages = new LinkedHashSet<>();
        CopyProblem workloadProblem = view.problems().get(workload);
        if (workloadProblem != null) {
            messages.add(workloadProblem.message());
        }
        WorkloadReport report = view.workloads().get(workload);
        if (report != null) {
            if (!report.interpreterError().isEmpty()) {
                messages.add(report.interpreterError());
            }
            report.refused()
                    .ifPresent(refused -> messages.add("pods are refused: " + refused.message()));
            report.unschedulable()
                    .ifPresent(unschedulable ->
                            messages.add(
                                    MessageText.count(unschedulable.pods(), "pod is", "pods are")
                                            + " pending: "
                                            + unschedulable.message()));
            Document copy = view.managedObjects().get(workload);
            if (isUpToDate && copy != null) {
                messages.addAll(rolloutProblems(report, copy));
            }
        }
        for (Placement.Dependency dependency : placement.spec().dependencies()) {
            ResourceKey key = dependency.key(placement.namespace());
            CopyProblem problem = view.problems().get(key);
            if (problem != null) {
                messages.add(key.type() + " " + key.name() + ": " + problem.message());
            } else if (key.type().group().equals(ResourceType.RESOURCE_CLAIMS.group())
                    && dependency.goesTo(view.member())
                    && !view.managedObjects().containsKey(key)
                    && report != null
                    && report.running() < report.replicas()
                    && report.unschedulable().isEmpty()) {
                // The member's scheduler does not look at such a pod, so nothing else says why it
                // waits.
                messages.add(
                        "pods wait for "
                                + key.type()
                                + " "
                                + key.name()
                                + ", which the federation does not have");
            }
        }
        return MessageText.abbreviate(String.join("; ", messages));
    }

    /**
     * Returns what the ready count hides: it includes the pods of earlier templates, and one pod
     * satisfies a DaemonSet's share. No message counts updated pods, so that the steps of a rollout
     * cause no further writes.
     */
    private List<String> rolloutProblems(WorkloadReport report, Document copy) {
        List<String> problems = new ArrayList<>();
        // A finished rollout is told without parsing the copy.
        if (report.replicas() > report.updated()
                && report.replicas() - report.updated()
                        > StatefulSetOrdinals.partition(UpdateLimits.lift(copy))
                && RolloutHistory.WORKLOAD_TYPES.contains(workload.type())
                && !UpdateLimits.lift(copy)
                        .text("spec", "updateStrategy", "type")
                        .equals("OnDelete")) {
            problems.add(
                    UpdateLimits.holdsBack(copy)
                            ? "the rollout waits for replicas "
                                    + (placement.status().unplaced() > 0
                                            ? "that are unplaced or "
                                            : "")
                                    + "in other members"
                            : "the rollout has not finished");
        }
        if (workload.type().equals(ResourceType.DAEMON_SETS) && report.ready() < report.desired()) {
            problems.add(
                    report.ready()
                            + " of "
                            + MessageText.count(report.desired(), "pod is", "pods are")
                            + " ready");
        }
        if (!report.containers().failure().isEmpty()) {
            problems.add(report.containers().failure());
        }
        return problems;
    }

    /** Returns the condition {@code Applied} if an override of the object or a dependency fails. */
    private Optional<Condition> overrideFailure() {
        List<String> failures = new ArrayList<>();
        for (ClusterReplicas share : placement.spec().clusters()) {
            MemberView view = views.get(share.cluster());
            if (view != null && !view.problems().isEmpty()) {
                for (ResourceKey key : placement.objects(workload).toList()) {
                    CopyProblem problem = view.problems().get(key);
                    if (problem != null && problem.reason() == CopyProblem.Reason.OverrideFailed) {
                        failures.add(key.type() + " " + key.name() + ": " + problem.message());
                    }
                }
            }
        }
        if (failures.isEmpty()) {
            return Optional.empty();
        }
        String message = MessageText.abbreviate(String.join("; ", failures));
        return Optional.of(
                Condition.of(Placement.APPLIED, false, OverrideFailure.REASON, message, now));
    }

    /** Returns why a member still has more replicas than its share; empty if it has not. */
    private String describeSurplus(ClusterReplicas share) {
        return Optional.ofNullable(views.get(share.cluster()))
                .filter(view ->
                        DesiredObject.SCALABLE_TYPES.contains(workload.type())
                                && view.autoscaledReplicas(workload).isEmpty())
                .map(view -> view.workloads().get(workload))
                .filter(report -> report.desired() > share.replicas())
                .map(_ -> "scales down to its share as the replicas in other members become ready")
                .orElse("");
    }

    private Condition appliedCondition(
            List<Placement.ClusterStatus> clusters, Map<ClusterName, Boolean> upToDate) {
        if (placement.spec().clusters().isEmpty()) {
            String message = "the object is not placed on any cluster";
            return Condition.of(Placement.APPLIED, false, "Unplaced", message, now);
        }
        List<String> missing = new ArrayList<>();
        for (ClusterReplicas share : placement.spec().clusters()) {
            if (!upToDate.getOrDefault(share.cluster(), false)) {
                String reason =
                        clusters.stream()
                                .filter(status -> status.cluster().equals(share.cluster()))
                                .map(Placement.ClusterStatus::message)
                                .filter(message -> !message.isEmpty())
                                .findFirst()
                                .orElseGet(() -> describeSurplus(share));
                missing.add(
                        reason.isEmpty()
                                ? share.cluster().value()
                                : share.cluster() + " (" + reason + ")");
            }
        }
        if (missing.isEmpty()) {
            String message = "every cluster has the newest template";
            return Condition.of(Placement.APPLIED, true, "Applied", message, now);
        }
        String message = "not yet applied to: " + String.join(", ", missing);
        return Condition.of(Placement.APPLIED, false, "NotApplied", message, now);
    }

    /** Returns the assigned or autoscaled replicas of a member. */
    private int wantedIn(ClusterReplicas share, Map<ClusterName, Boolean> upToDate) {
        return Optional.ofNullable(views.get(share.cluster()))
                .filter(_ -> upToDate.getOrDefault(share.cluster(), false))
                .flatMap(view -> view.autoscaledReplicas(workload))
                .orElse(share.replicas());
    }

    private Condition healthyCondition(
            Map<ClusterName, Boolean> upToDate, List<Placement.ClusterStatus> clusters) {
        if (!DesiredObject.isWorkload(workload.type()) && !isCustomWorkload()) {
            return Condition.of(Placement.HEALTHY, true, "NoPods", "the object runs no pods", now);
        }
        Optional<String> interpreterError =
                views.values().stream()
                        .filter(MemberView::isReady)
                        .flatMap(view -> Stream.ofNullable(view.workloads().get(workload)))
                        .map(WorkloadReport::interpreterError)
                        .filter(error -> !error.isEmpty())
                        .findFirst();
        if (interpreterError.isPresent()) {
            return Condition.of(
                    Placement.HEALTHY, false, "InterpreterFailed", interpreterError.get(), now);
        }
        Map<ClusterName, Integer> wanted = new HashMap<>();
        placement
                .spec()
                .clusters()
                .forEach(share -> wanted.put(share.cluster(), wantedIn(share, upToDate)));
        int unplaced =
                Math.max(
                        0,
                        placement.spec().replicas()
                                - ClusterReplicas.total(placement.spec().clusters()));
        int desired = unplaced + wanted.values().stream().mapToInt(Integer::intValue).sum();
        // Replicas beyond a member's share are about to go, unless they stand in for unplaced ones.
        int staying =
                unplaced
                        + clusters.stream()
                                .mapToInt(status ->
                                        Math.min(
                                                status.ready(),
                                                wanted.getOrDefault(status.cluster(), 0)))
                                .sum();
        int ready =
                Math.min(staying, clusters.stream().mapToInt(Placement.ClusterStatus::ready).sum());
        String message =
                ready
                        + " of "
                        + MessageText.count(desired, "replica is", "replicas are")
                        + " ready";
        return ready >= desired
                ? Condition.of(Placement.HEALTHY, true, "ReplicasReady", message, now)
                : Condition.of(Placement.HEALTHY, false, "ReplicasMissing", message, now);
    }
}
