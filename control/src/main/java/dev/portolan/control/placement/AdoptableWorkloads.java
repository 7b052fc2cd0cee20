package dev.portolan.control.placement;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.cluster.Adoption;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.workload.Workload;
import dev.portolan.model.workload.WorkloadRef;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The workloads that a previous, lost control cluster left running in the member clusters. Scheduling starts from their current locations, as if this federation had placed them, so that adoption moves no pod. Not thread-safe.
 */
final class AdoptableWorkloads {
    private static final String STATUS_FIELD = "adoptable";

    private final Map<ClusterName, Map<String, Integer>> byMember = new TreeMap<>();
    private final Set<ClusterName> awaited = new HashSet<>();

    /** Returns true if a MemberCluster's change ends the wait for it, or reveals more workloads. */
    static boolean affectsDecisions(WatchEvent event) {
        Document after = event.object().content();
        Document before = event.previous().map(StoredObject::content).orElseGet(Document::empty);
        return (isAwaited(before) && !isAwaited(after))
                || after.at("status", STATUS_FIELD).size()
                        > before.at("status", STATUS_FIELD).size();
    }

    void put(MemberCluster member, Document object) {
        member.status().adoptable().ifPresent(found -> byMember.put(member.name(), found));
        if (isAwaited(object)) {
            awaited.add(member.name());
        }
    }

    void remove(String member) {
        byMember.keySet().removeIf(name -> name.value().equals(member));
        awaited.removeIf(name -> name.value().equals(member));
    }

    void clear() {
        byMember.clear();
        awaited.clear();
    }

    /**
     * Returns true while an adopting member has neither reported its workloads nor been found
     * unusable.
     */
    boolean isIncomplete() {
        return !awaited.isEmpty();
    }

    /**
     * Returns the placement that a decision starts from, or empty if no member has an adoptable
     * copy.
     */
    Optional<Placement> startingPoint(Workload workload, Optional<StoredObject> stored) {
        List<ClusterReplicas> copies = copiesOf(workload);
        if (copies.isEmpty()) {
            return Optional.empty();
        }
        Optional<Placement> decided = stored.map(object -> Placement.read(object.content()));
        Map<ClusterName, Placement.ClusterStatus> reports = new TreeMap<>();
        decided.ifPresent(placement ->
                placement.status().clusters().forEach(seen -> reports.put(seen.cluster(), seen)));
        for (ClusterReplicas copy : copies) {
            reports.put(
                    copy.cluster(),
                    new Placement.ClusterStatus(
                            copy.cluster(),
                            Optional.of(Revision.ZERO),
                            copy.replicas(),
                            workload.request().times(copy.replicas()),
                            ""));
        }
        boolean stands = decided.filter(placement -> stands(placement, copies)).isPresent();
        WorkloadRef ref = workload.ref();
        ObjectNode root =
                stored.filter(_ -> stands)
                        .map(StoredObject::content)
                        .orElseGet(Document::empty)
                        .mutableCopy();
        if (!stands) {
            root.putObject("metadata")
                    .put("namespace", ref.namespace().name())
                    .put("name", ref.placementName());
            ObjectNode spec = root.putObject("spec").put("replicas", workload.replicas());
            spec.set(
                    "workload",
                    Json.tree(new Placement.Target(ref.apiVersion(), ref.kind(), ref.name())));
            spec.set("request", Json.tree(workload.request()));
            spec.set("clusters", Json.array(copies));
        }
        root.withObject("/status").set("clusters", Json.array(List.copyOf(reports.values())));
        return Optional.of(Placement.read(Document.owning(root)));
    }

    private List<ClusterReplicas> copiesOf(Workload workload) {
        WorkloadRef ref = workload.ref();
        List<ClusterReplicas> copies = new ArrayList<>();
        byMember.forEach((member, workloads) -> {
            Integer replicas = workloads.get(Adoption.id(ref.namespace(), ref.kind(), ref.name()));
            if (replicas != null) {
                copies.add(
                        new ClusterReplicas(
                                member,
                                ref.isBatch() ? workload.replicas() : Math.max(0, replicas)));
            }
        });
        return copies;
    }

    /**
 * Returns true if the stored decision has been applied in some cluster, or covers every adoptable copy.
 */
    private static boolean stands(Placement placement, List<ClusterReplicas> copies) {
        List<ClusterName> chosen =
                placement.spec().clusters().stream().map(ClusterReplicas::cluster).toList();
        return placement.status().clusters().stream().anyMatch(seen -> seen.applied().isPresent())
                || copies.stream().allMatch(copy -> chosen.contains(copy.cluster()));
    }

    private static boolean isAwaited(Document member) {
        return Adoption.isAllowedBy(member)
                && !member.has("status", STATUS_FIELD)
                && member.items("status", "conditions").stream()
                        .noneMatch(condition ->
                                condition.path("type").asText().equals(MemberCluster.READY)
                                        && !condition.path("status").asText().equals("True"));
    }
}
