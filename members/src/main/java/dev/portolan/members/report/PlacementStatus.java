package dev.portolan.members.report;

import dev.portolan.members.apply.Intent;
import dev.portolan.members.observe.MemberView;
import dev.portolan.members.observe.WorkloadReport;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PodRefusal;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.workload.PodRequest;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Builds the part of {@code Placement.status} that comes from member clusters: {@code clusters} and the conditions {@code Applied} and {@code Healthy}. Pure.
 */
final class PlacementStatus {
    private PlacementStatus() {}

    /**
 * Returns the Placement with its new status, or empty if the status is unchanged.
 * @param workload the key of the placed object
 * @param upToDate for each member, whether it has the current manifest of the placed object
 */
    static Optional<Document> next(
            Document stored,
            Placement placement,
            ResourceKey workload,
            Map<ClusterName, MemberView> views,
            Map<ClusterName, Boolean> upToDate,
            Instant now) {
        List<Placement.ClusterStatus> clusters = clusters(placement, workload, views, now);
        List<Condition> conditions = placement.status().conditions();
        conditions = applied(placement, clusters, upToDate, now).mergeInto(conditions);
        conditions =
                healthy(wanted(placement, workload, views, upToDate), workload, clusters, now)
                        .mergeInto(conditions);
        boolean same =
                clusters.equals(placement.status().clusters())
                        && Set.copyOf(conditions)
                                .equals(Set.copyOf(placement.status().conditions()));
        if (same) {
            return Optional.empty();
        }
        List<Condition> written = conditions;
        return Optional.of(
                stored.edit(root -> {
                    root.withObject("/status").set("clusters", Json.array(clusters));
                    root.withObject("/status").set("conditions", Json.array(written));
                }));
    }

    private static List<Placement.ClusterStatus> clusters(
            Placement placement,
            ResourceKey workload,
            Map<ClusterName, MemberView> views,
            Instant now) {
        Set<ClusterName> names = new TreeSet<>();
        placement.spec().clusters().forEach(share -> names.add(share.cluster()));
        views.forEach((name, view) -> {
            if (view.workloads().containsKey(workload)) {
                names.add(name);
            }
        });
        Map<ClusterName, Placement.ClusterStatus> before = new TreeMap<>();
        placement.status().clusters().forEach(status -> before.put(status.cluster(), status));
        before.values().stream()
                .filter(status ->
                        views.containsKey(status.cluster())
                                && RefusalStatus.isInForce(status.refusal(), now))
                .forEach(status -> names.add(status.cluster()));
        List<Placement.ClusterStatus> clusters = new ArrayList<>();
        for (ClusterName name : names) {
            MemberView view = views.get(name);
            if (view == null || !view.observed()) {
                clusters.add(unseen(name, before.get(name)));
            } else {
                int share =
                        placement.spec().clusters().stream()
                                .filter(assigned -> assigned.cluster().equals(name))
                                .mapToInt(ClusterReplicas::replicas)
                                .sum();
                Optional<PodRefusal> refusal =
                        RefusalStatus.next(
                                Optional.ofNullable(before.get(name))
                                        .flatMap(Placement.ClusterStatus::refusal),
                                Optional.ofNullable(view.workloads().get(workload)),
                                share,
                                now);
                clusters.add(seen(placement, workload, view, refusal));
            }
        }
        return clusters;
    }

    /**
 * Keeps the status that the previous leader wrote, until this leader has observed the member.
 */
    private static Placement.ClusterStatus unseen(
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

    private static Placement.ClusterStatus seen(
            Placement placement,
            ResourceKey workload,
            MemberView view,
            Optional<PodRefusal> refusal) {
        WorkloadReport report = view.workloads().get(workload);
        boolean pods = Intent.isWorkload(workload.type());
        Optional<WorkloadReport.Waiting> waiting =
                report == null ? Optional.empty() : report.waiting();
        return new Placement.ClusterStatus(
                view.member(),
                report == null ? Optional.empty() : report.applied(),
                report == null || !pods || !view.isReady() ? 0 : report.ready(),
                report == null
                        ? ResourceVector.ZERO
                        : report.observed().atMost(PodRequest.MAX_AMOUNT),
                message(placement, workload, view),
                waiting.map(WorkloadReport.Waiting::pods).orElse(0),
                waiting.map(WorkloadReport.Waiting::since),
                refusal);
    }

    private static String message(Placement placement, ResourceKey workload, MemberView view) {
        if (!view.isReady()) {
            return "the member is not Ready: " + view.health().reason();
        }
        Set<String> messages = new LinkedHashSet<>();
        String own = view.problems().get(workload);
        if (own != null) {
            messages.add(own);
        }
        WorkloadReport report = view.workloads().get(workload);
        if (report != null) {
            report.refused()
                    .ifPresent(refused -> messages.add("pods are refused: " + refused.message()));
            report.waiting()
                    .ifPresent(waiting ->
                            messages.add(
                                    waiting.pods()
                                            + (waiting.pods() == 1 ? " pod is" : " pods are")
                                            + " pending: "
                                            + waiting.why()));
        }
        for (Placement.Dependency dependency : placement.spec().dependencies()) {
            ResourceKey key = dependency.key(placement.namespace());
            String problem = view.problems().get(key);
            if (problem != null) {
                messages.add(key.type() + " " + key.name() + ": " + problem);
            }
        }
        return MessageText.abbreviate(String.join("; ", messages));
    }

    private static Condition applied(
            Placement placement,
            List<Placement.ClusterStatus> clusters,
            Map<ClusterName, Boolean> upToDate,
            Instant now) {
        if (placement.spec().clusters().isEmpty()) {
            return Condition.of(
                    Placement.APPLIED, false, "Unplaced", "the object is not placed on any cluster", now);
        }
        List<String> missing = new ArrayList<>();
        for (ClusterReplicas share : placement.spec().clusters()) {
            if (!upToDate.getOrDefault(share.cluster(), false)) {
                String why =
                        clusters.stream()
                                .filter(status -> status.cluster().equals(share.cluster()))
                                .map(Placement.ClusterStatus::message)
                                .findFirst()
                                .orElse("");
                missing.add(
                        why.isEmpty()
                                ? share.cluster().value()
                                : share.cluster() + " (" + why + ")");
            }
        }
        return missing.isEmpty()
                ? Condition.of(
                        Placement.APPLIED,
                        true,
                        "Applied",
                        "every cluster has the newest template",
                        now)
                : Condition.of(
                        Placement.APPLIED,
                        false,
                        "NotApplied",
                        "not yet applied to: " + String.join(", ", missing),
                        now);
    }

    /**
 * Returns the sum of the assigned or autoscaled replicas of all members, plus the unplaced replicas.
 */
    private static int wanted(
            Placement placement,
            ResourceKey workload,
            Map<ClusterName, MemberView> views,
            Map<ClusterName, Boolean> upToDate) {
        int unplaced = placement.spec().replicas();
        int wanted = 0;
        for (ClusterReplicas share : placement.spec().clusters()) {
            unplaced -= share.replicas();
            wanted +=
                    Optional.ofNullable(views.get(share.cluster()))
                            .filter(_ -> upToDate.getOrDefault(share.cluster(), false))
                            .flatMap(view -> view.autoscaledReplicas(workload))
                            .orElse(share.replicas());
        }
        return wanted + Math.max(0, unplaced);
    }

    private static Condition healthy(
            int wanted, ResourceKey workload, List<Placement.ClusterStatus> clusters, Instant now) {
        if (!Intent.isWorkload(workload.type())) {
            return Condition.of(
                    Placement.HEALTHY, true, "NoPods", "the object runs no pods", now);
        }
        int ready = clusters.stream().mapToInt(Placement.ClusterStatus::ready).sum();
        String message = ready + " of " + wanted + " replicas are ready";
        return ready >= wanted
                ? Condition.of(Placement.HEALTHY, true, "ReplicasReady", message, now)
                : Condition.of(Placement.HEALTHY, false, "ReplicasMissing", message, now);
    }
}
