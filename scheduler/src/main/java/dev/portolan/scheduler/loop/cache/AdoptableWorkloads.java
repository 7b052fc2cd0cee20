package dev.portolan.scheduler.loop.cache;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.WorkloadAdoption;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.workload.MemberDemand;
import dev.portolan.model.workload.Workload;
import dev.portolan.model.workload.WorkloadRef;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * The workloads that a previous, lost control cluster left running in the member clusters, and
 * those that a member offers for adoption. Scheduling starts from their current locations, as if
 * this federation had placed them, so that adoption moves no pod. Not thread-safe.
 */
public final class AdoptableWorkloads {
    private static final String STATUS_FIELD = "adoptable";

    private final Map<ClusterName, Map<String, Integer>> replicasByMember = new TreeMap<>();
    private final Set<ClusterName> awaitedMembers = new HashSet<>();

    /**
     * Returns true if a MemberCluster's change ends the wait for its list of adoptable workloads,
     * or makes that list longer.
     */
    public static boolean affectsDecisions(WatchEvent event) {
        Document after = event.object().content();
        Document before = event.previous().map(StoredObject::content).orElseGet(Document::empty);
        return (isAwaitingReport(before) && !isAwaitingReport(after))
                || after.at("status", STATUS_FIELD).size()
                        > before.at("status", STATUS_FIELD).size();
    }

    void put(MemberCluster member, Document object) {
        member.status()
                .adoptable()
                .ifPresent(adoptable -> replicasByMember.put(member.name(), adoptable));
        if (isAwaitingReport(object)) {
            awaitedMembers.add(member.name());
        }
    }

    void remove(String member) {
        replicasByMember.keySet().removeIf(name -> name.value().equals(member));
        awaitedMembers.removeIf(name -> name.value().equals(member));
    }

    void clear() {
        replicasByMember.clear();
        awaitedMembers.clear();
    }

    /**
     * Returns true while an adopting member has neither reported its workloads nor been found
     * unusable.
     */
    public boolean isIncomplete() {
        return !awaitedMembers.isEmpty();
    }

    /**
     * Returns a synthetic placement that presents the copies in the members as running replicas, or
     * empty if no member has one. The scheduler then treats the workload as already placed.
     *
     * @param admission returns the part of the copies that may be reserved. It gets those with the
     *     lowest ordinals first.
     */
    Optional<Placement> startingPoint(
            Workload workload,
            Optional<StoredObject> stored,
            UnaryOperator<List<ClusterReplicas>> admission) {
        List<ClusterReplicas> copies = copiesOf(workload);
        if (copies.isEmpty()) {
            return Optional.empty();
        }
        Optional<Placement> existing = stored.map(object -> Placement.read(object.content()));
        Map<ClusterName, Placement.ClusterStatus> reports = new TreeMap<>();
        existing.ifPresent(placement ->
                placement
                        .status()
                        .clusters()
                        .forEach(report -> reports.put(report.cluster(), report)));
        for (ClusterReplicas copy : copies) {
            reports.put(
                    copy.cluster(),
                    new Placement.ClusterStatus(
                            copy.cluster(),
                            Optional.of(Revision.ZERO),
                            copy.replicas(),
                            copy.request().orElse(workload.request()).times(copy.replicas()),
                            ""));
        }
        boolean keepExisting =
                existing.filter(placement -> keepsDecision(placement, copies)).isPresent();
        WorkloadRef ref = workload.ref();
        ObjectNode root =
                stored.filter(_ -> keepExisting)
                        .map(StoredObject::content)
                        .orElseGet(Document::empty)
                        .mutableCopy();
        if (!keepExisting) {
            root.putObject("metadata")
                    .put("namespace", ref.namespace().name())
                    .put("name", ref.placementName());
            ObjectNode spec = root.putObject("spec").put("replicas", workload.replicas());
            spec.set(
                    "workload",
                    Json.tree(new Placement.Target(ref.apiVersion(), ref.kind(), ref.name())));
            spec.set("request", Json.tree(workload.request()));
            String key =
                    WorkloadAdoption.firstOrdinalKey(
                            WorkloadAdoption.id(ref.namespace(), ref.kind(), ref.name()));
            Map<ClusterName, Integer> ordinals = new TreeMap<>();
            replicasByMember.forEach((member, reported) ->
                    Optional.ofNullable(reported.get(key))
                            .ifPresent(first -> ordinals.put(member, first)));
            ordinals.forEach(
                    (member, first) -> spec.withObject("/ordinals").put(member.value(), first));
            List<ClusterReplicas> ordered =
                    copies.stream()
                            .sorted(
                                    Comparator.comparingInt(
                                            copy -> ordinals.getOrDefault(copy.cluster(), 0)))
                            .toList();
            spec.set("clusters", Json.array(admission.apply(ordered)));
        }
        root.withObject("/status").set("clusters", Json.array(List.copyOf(reports.values())));
        return Optional.of(Placement.read(Document.wrap(root)));
    }

    private List<ClusterReplicas> copiesOf(Workload workload) {
        WorkloadRef ref = workload.ref();
        List<ClusterReplicas> copies = new ArrayList<>();
        replicasByMember.forEach((member, workloads) -> {
            Integer replicas =
                    workloads.get(WorkloadAdoption.id(ref.namespace(), ref.kind(), ref.name()));
            if (replicas != null) {
                MemberDemand demand = workload.demandOn(member);
                copies.add(
                        ClusterReplicas.of(
                                member,
                                ref.isBatch() ? demand.replicas() : Math.max(0, replicas),
                                demand.request(),
                                workload));
            }
        });
        return copies;
    }

    /**
     * Returns true if the stored decision has been applied in some cluster, or covers every
     * adoptable copy.
     */
    private static boolean keepsDecision(Placement placement, List<ClusterReplicas> copies) {
        List<ClusterName> chosen =
                placement.spec().clusters().stream().map(ClusterReplicas::cluster).toList();
        return placement.status().clusters().stream()
                        .anyMatch(report -> report.applied().isPresent())
                || copies.stream().allMatch(copy -> chosen.contains(copy.cluster()));
    }

    private static boolean isAwaitingReport(Document member) {
        return WorkloadAdoption.isAllowedBy(member)
                && !member.has("status", STATUS_FIELD)
                && member.items("status", "conditions").stream()
                        .noneMatch(condition ->
                                condition.path("type").asText().equals(MemberCluster.READY)
                                        && !condition.path("status").asText().equals("True"));
    }
}
