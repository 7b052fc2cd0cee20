package dev.portolan.scheduler.loop.commit;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Maps;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.object.ObjectSkeleton;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.OrdinalRange;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementHold;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.placement.PluginResponse;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.workload.StatefulSetOrdinals;
import dev.portolan.model.workload.Workload;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Builds the Placement object that records a scheduling decision. The status that member clusters
 * have reported is preserved. Pure.
 */
public final class PlacementRenderer {

    private static final String NOT_SELECTED =
            "no policy selects it any more, so it stays where it is, under the rules of its last"
                    + " one; select it again, or delete it";

    private static final Set<String> REPORTED_BY_MEMBERS =
            Set.of(Placement.APPLIED, Placement.HEALTHY);

    private PlacementRenderer() {}

    /**
     * Returns the spec for a plan.
     *
     * @param sequence the number of earlier decisions that were based on the same revision
     */
    public static Placement.Spec spec(Plan plan, Instant now, int sequence) {
        Workload workload = plan.workload();
        return new Placement.Spec(
                new Placement.Target(
                        workload.ref().apiVersion(), workload.ref().kind(), workload.ref().name()),
                plan.policy().display(),
                plan.desiredReplicas(),
                Optional.of(workload.replicas()),
                workload.request(),
                plan.clusters(),
                PlanDependencies.of(plan),
                plan.basedOn(),
                now,
                sequence,
                plan.ordinals());
    }

    /**
     * Returns true if a plan matches the stored placement and needs no commit. Scores are ignored,
     * because they drift with every measurement. The reason is compared only if replicas are
     * unplaced.
     *
     * @param nominated the capacity that preemption is freeing for this workload
     */
    static boolean isUnchanged(Placement current, Plan plan, List<ClusterReplicas> nominated) {
        Placement.Spec currentSpec = current.spec();
        Placement.Spec nextSpec = spec(plan, currentSpec.madeAt(), currentSpec.turn());
        return !currentSpec.basedOn().equals(Revision.ZERO)
                && current.status().hold().isEmpty()
                && nextSpec.workload().equals(currentSpec.workload())
                && nextSpec.policy().equals(currentSpec.policy())
                && nextSpec.replicas() == currentSpec.replicas()
                && plan.workload().replicas()
                        == currentSpec.templateReplicas().orElse(currentSpec.replicas())
                && nextSpec.request().equals(currentSpec.request())
                && nextSpec.clusters().equals(currentSpec.clusters())
                && nextSpec.ordinals().equals(currentSpec.ordinals())
                && nextSpec.dependencies().equals(currentSpec.dependencies())
                && nominated.equals(current.status().nominated())
                && retainedVolumes(current, plan).equals(current.status().retainedVolumes())
                && Objects.equals(
                        plan.refusals().get(PlacementVerdict.OVERRIDE_FAILS),
                        current.status().refusals().get(PlacementVerdict.OVERRIDE_FAILS))
                && plan.requestsHeld() == current.status().requestsHeld()
                && plan.awaitingNodes().equals(current.status().awaitingNodes())
                && plan.unplaced() == current.status().unplaced()
                && (plan.unplaced() == 0 || isSameReason(plan, current));
    }

    /**
     * The text also names the victims of a preemption, and other workloads' quota usage. Those
     * change while the outcome stays the same.
     */
    private static boolean isSameReason(Plan plan, Placement current) {
        Placement.Status before = current.status();
        boolean hasStableText = before.nominated().isEmpty() && before.quotaLimits().isEmpty();
        return hasStableText
                ? plan.reason().equals(before.reason())
                : plan.refusals().equals(before.refusals())
                        && plan.quotaLimits().equals(before.quotaLimits());
    }

    /** A new version of a placement, both as a model value and as the document to store. */
    public record Rendered(Placement placement, Document content) {
        private static Rendered of(ObjectNode root) {
            Document content = Document.wrap(root);
            return new Rendered(Placement.read(content), content);
        }
    }

    static Rendered render(
            Plan plan,
            List<ClusterReplicas> nominated,
            List<PluginResponse> pluginResponses,
            StoredObject template,
            Optional<StoredObject> stored,
            Instant now,
            int sequence) {
        Optional<Placement> before = stored.map(object -> Placement.read(object.content()));
        Placement next =
                new Placement(
                        plan.workload().ref().namespace(),
                        plan.workload().ref().placementName(),
                        spec(plan, now, sequence),
                        status(plan, nominated, pluginResponses, before, now));
        ObjectNode root =
                stored.map(object -> object.content().mutableCopy())
                        .orElseGet(() -> newObject(plan.workload(), template, now));
        setOwner(root, plan.workload(), template.content().uid());
        root.putPOJO("spec", next.spec());
        ObjectNode status = root.withObject("/status");
        status.putPOJO("conditions", next.status().conditions());
        status.remove("hold");
        status.put("unplaced", plan.unplaced());
        status.put("reason", plan.reason());
        status.putPOJO("verdicts", next.status().verdicts());
        status.putPOJO("refusals", next.status().refusals());
        status.putPOJO("history", next.status().history());
        putUnless(List.of(), status, "retainedVolumes", next.status().retainedVolumes());
        putUnless(Map.of(), status, "formerOrdinals", next.status().formerOrdinals());
        putUnless(false, status, "requestsHeld", plan.requestsHeld());
        putUnless(List.of(), status, "quotaLimits", plan.quotaLimits());
        putUnless(List.of(), status, "awaitingNodes", plan.awaitingNodes());
        putUnless(List.of(), status, "opinions", pluginResponses);
        putUnless(0, status, "preempted", next.status().preempted());
        putUnless(Map.of(), status, "preemptedTo", next.status().preemptedTo());
        putUnless(List.of(), status, "nominated", nominated);
        // Serialize the tree, because readers cannot navigate into its POJO nodes.
        return new Rendered(next, Document.packed(Document.wrap(root).toBytes()));
    }

    /** Returns the placement after preemption. The evicted replicas count as unplaced. */
    static Rendered preempted(
            StoredObject stored,
            List<ClusterReplicas> remaining,
            boolean hasPersistentData,
            String reason,
            Instant now) {
        Placement before = Placement.read(stored.content());
        int evicted =
                ClusterReplicas.total(before.spec().clusters()) - ClusterReplicas.total(remaining);
        List<Placement.Decision> history =
                prependToHistory(before.status(), remaining, reason, now);
        ObjectNode root = stored.content().mutableCopy();
        overrideClusters(root, remaining);
        ObjectNode status = root.withObject("/status");
        status.put("unplaced", before.status().unplaced() + evicted);
        status.put("preempted", before.status().preempted() + evicted);
        for (ClusterReplicas share : before.spec().clusters()) {
            int left = ClusterReplicas.countOn(share.cluster(), remaining);
            if (left < share.replicas()) {
                status.withObjectProperty("preemptedTo").put(share.cluster().value(), left);
            }
        }
        if (hasPersistentData) {
            putUnless(List.of(), status, "retainedVolumes", before.volumesRetainedAfter(remaining));
        }
        status.put("reason", reason);
        status.set("history", Json.array(history));
        status.set(
                "conditions",
                Json.array(
                        Condition.of(Placement.SCHEDULED, false, "Preempted", reason, now)
                                .mergeInto(awaitingReports(before.status(), now))));
        return Rendered.of(root);
    }

    /** Returns a placement that says why it is held. It loses only members that have unjoined. */
    static Rendered held(
            Document content, Optional<PlacementHold> hold, Set<ClusterName> joined, Instant now) {
        Condition unscheduled = unscheduled(hold, now);
        Placement before = Placement.read(content);

        ObjectNode root = content.mutableCopy();
        List<Condition> conditions = before.status().conditions();
        if (!joined.containsAll(before.members())) {
            conditions = awaitingReports(before.status(), now);
            overrideClusters(
                    root,
                    before.spec().clusters().stream()
                            .filter(share -> joined.contains(share.cluster()))
                            .toList());
        }
        ObjectNode status = root.withObject("/status");
        status.remove("nominated");
        status.put("reason", unscheduled.message());
        hold.ifPresentOrElse(
                held -> status.set("hold", Json.tree(held)), () -> status.remove("hold"));

        status.set("conditions", Json.array(unscheduled.mergeInto(conditions)));
        return Rendered.of(root);
    }

    /** Returns the placement after a rebalance has moved replicas. */
    public static Rendered moved(
            StoredObject stored,
            StoredObject template,
            List<ClusterReplicas> clusters,
            String reason,
            Instant now) {
        Placement before = Placement.read(stored.content());
        Placement.Spec spec = before.spec();
        int added = ClusterReplicas.total(clusters) - ClusterReplicas.total(spec.clusters());
        int unplaced = Math.max(0, before.status().unplaced() - added);
        var all = OrdinalRange.of(StatefulSetOrdinals.start(template.content()), spec.replicas());
        boolean isDivided =
                template.key().type().equals(ResourceType.STATEFUL_SETS)
                        && ClusterReplicas.total(clusters) <= spec.replicas();
        Map<ClusterName, Long> ordinals =
                isDivided
                        ? all.startsOf(all.split(clusters, spec.assignedOrdinals(all.start())))
                        : spec.ordinals();
        return moved(stored, clusters, ordinals, unplaced, reason, now);
    }

    /** Returns the placement of a set-aside workload after a move. */
    static Rendered evacuated(StoredObject stored, Plan plan, Instant now) {
        Rendered moved =
                moved(
                        stored,
                        plan.clusters(),
                        plan.ordinals(),
                        plan.unplaced(),
                        plan.describeChange(),
                        now);
        ObjectNode root = moved.content().mutableCopy();
        root.withObject("/spec")
                .set("dependencies", Json.array(PlanDependencies.extend(moved.placement(), plan)));
        return Rendered.of(root);
    }

    /** Returns the placement with other clusters, and the rest of its spec unchanged. */
    private static Rendered moved(
            StoredObject stored,
            List<ClusterReplicas> clusters,
            Map<ClusterName, Long> ordinals,
            int unplaced,
            String reason,
            Instant now) {
        Placement.Status before = Placement.read(stored.content()).status();
        List<Placement.Decision> history = prependToHistory(before, clusters, reason, now);
        ObjectNode root = stored.content().mutableCopy();
        overrideClusters(root, clusters);
        putUnless(Map.of(), root.withObject("/spec"), "ordinals", new TreeMap<>(ordinals));
        ObjectNode status = root.withObject("/status");
        status.put("unplaced", unplaced);
        status.put("reason", reason);
        status.set("history", Json.array(history));
        status.set("conditions", Json.array(awaitingReports(before, now)));
        return Rendered.of(root);
    }

    /**
     * Returns the conditions for a new assignment. A Placement has no generation, so {@code kubectl
     * wait} would otherwise take the members' reports on the previous one for success.
     */
    private static List<Condition> awaitingReports(Placement.Status before, Instant now) {
        return before.conditions().stream()
                .map(condition ->
                        condition.isTrue() && REPORTED_BY_MEMBERS.contains(condition.type())
                                ? new Condition(
                                        condition.type(),
                                        "Unknown",
                                        "Reassigned",
                                        "the members have not reported on the new assignment yet",
                                        now)
                                : condition)
                .toList();
    }

    /**
     * Sets an assignment that did not come from the scheduler. Removing {@code basedOn}, the store
     * revision that a decision read, makes the loop's next decision rewrite the placement with its
     * own explanation.
     */
    private static void overrideClusters(ObjectNode root, List<ClusterReplicas> clusters) {
        ObjectNode spec = root.withObject("/spec");
        spec.remove("basedOn");
        spec.set("clusters", Json.array(clusters));
    }

    private static Placement.Status status(
            Plan plan,
            List<ClusterReplicas> nominated,
            List<PluginResponse> pluginResponses,
            Optional<Placement> existing,
            Instant now) {
        Placement.Status before = existing.map(Placement::status).orElse(Placement.Status.EMPTY);
        boolean sameClusters =
                existing.filter(placement ->
                                ClusterReplicas.countsOnly(placement.spec().clusters())
                                        .equals(ClusterReplicas.countsOnly(plan.clusters())))
                        .isPresent();
        boolean sameAssignment = sameClusters && before.unplaced() == plan.unplaced();
        return new Placement.Status(
                scheduledCondition(plan, now)
                        .mergeInto(
                                sameAssignment
                                        ? before.conditions()
                                        : awaitingReports(before, now)),
                plan.unplaced(),
                plan.reason(),
                plan.topVerdicts(),
                plan.refusals(),
                before.clusters(),
                sameClusters
                        ? before.history()
                        : prependToHistory(before, plan.clusters(), plan.describeChange(), now),
                nominated,
                Math.min(before.preempted(), plan.unplaced()),
                before.preemptedAmong(plan.clusters()),
                pluginResponses,
                existing.map(current -> retainedVolumes(current, plan)).orElse(List.of()),
                before.unhealthy(),
                existing.map(current -> formerOrdinals(current, plan)).orElse(Map.of()),
                plan.requestsHeld(),
                plan.quotaLimits(),
                plan.awaitingNodes(),
                Optional.empty());
    }

    /**
     * Returns the ranges that a StatefulSet had before Duplicate, until each member with volumes
     * has a range of its own again.
     */
    private static Map<ClusterName, Long> formerOrdinals(Placement current, Plan plan) {
        Map<ClusterName, Long> former = current.status().formerOrdinals();
        if (plan.policy().spec().replicas().mode() == ReplicaRule.Mode.Divide) {
            return areDistinct(plan.ordinals()) ? Map.of() : former;
        }
        if (!former.isEmpty()
                || plan.clusters().size() < 2
                || plan.workload().claimTemplates().isEmpty()) {
            return former;
        }
        long first = plan.workload().firstOrdinal();
        Map<ClusterName, Long> starts =
                Maps.toMap(
                        current.replicasWithVolumes().keySet(),
                        member -> current.spec().ordinals().getOrDefault(member, first));
        return areDistinct(starts) ? starts : Map.of();
    }

    private static boolean areDistinct(Map<ClusterName, Long> starts) {
        return Set.copyOf(starts.values()).size() == starts.size();
    }

    /**
     * Returns the record of volumes that outlive their replicas, so that the replicas can later
     * resume in the same clusters. Empty if the workload is not tied to its volumes.
     */
    private static List<ClusterReplicas> retainedVolumes(Placement current, Plan plan) {
        return plan.workload().isPinnedToVolumes(plan.policy())
                ? current.volumesRetainedAfter(plan.clusters())
                : List.of();
    }

    /** Sets a field, or removes it if it has its default. */
    private static <T> void putUnless(T defaultValue, ObjectNode parent, String field, T value) {
        if (value.equals(defaultValue)) {
            parent.remove(field);
        } else {
            parent.set(field, Json.tree(Map.of(field, value)).get(field));
        }
    }

    /** Returns the condition of a placement that is held, or else deselected. */
    static Condition unscheduled(Optional<PlacementHold> hold, Instant now) {
        return Condition.of(
                Placement.SCHEDULED,
                false,
                hold.map(held -> held.reason().name()).orElse(Placement.NOT_SELECTED),
                hold.map(PlacementHold::describe).orElse(NOT_SELECTED),
                now);
    }

    private static Condition scheduledCondition(Plan plan, Instant now) {
        if (plan.policy().isFormer() && plan.unplaced() == 0) {
            return unscheduled(Optional.empty(), now);
        }
        String reason =
                plan.unplaced() == 0
                        ? "Placed"
                        : plan.clusters().isEmpty() ? "FitsNowhere" : "Unplaced";
        return Condition.of(Placement.SCHEDULED, plan.unplaced() == 0, reason, plan.reason(), now);
    }

    private static List<Placement.Decision> prependToHistory(
            Placement.Status before, List<ClusterReplicas> clusters, String reason, Instant now) {
        List<Placement.Decision> decisions = new ArrayList<>();
        decisions.add(new Placement.Decision(now, ClusterReplicas.countsOnly(clusters), reason));
        decisions.addAll(before.history());
        return decisions.subList(
                0, Math.min(decisions.size(), Placement.Status.MAX_HISTORY_ENTRIES));
    }

    private static ObjectNode newObject(Workload workload, StoredObject template, Instant now) {
        ResourceKey key = Placement.key(workload.ref());
        ObjectNode root = ObjectSkeleton.of("portolan.dev/v1alpha1", Placement.KIND, key);
        ObjectNode metadata = root.withObjectProperty("metadata");
        String ownerUid = template.content().uid();
        metadata.put(
                "uid",
                UUID.nameUUIDFromBytes(
                                (key + "@" + ownerUid + "@" + template.created())
                                        .getBytes(StandardCharsets.UTF_8))
                        .toString());
        metadata.put(
                "creationTimestamp",
                now.truncatedTo(java.time.temporal.ChronoUnit.SECONDS).toString());
        return root;
    }

    /**
     * Returns the UID of the template that a placement was last decided for; empty if it has none.
     */
    public static String ownerUid(StoredObject placement) {
        return placement.content().at("metadata", "ownerReferences").path(0).path("uid").asText();
    }

    private static void setOwner(ObjectNode root, Workload workload, String ownerUid) {
        if (!ownerUid.isEmpty()) {
            root.withObjectProperty("metadata")
                    .putArray("ownerReferences")
                    .addObject()
                    .put("apiVersion", workload.ref().apiVersion())
                    .put("kind", workload.ref().kind())
                    .put("name", workload.ref().name())
                    .put("uid", ownerUid)
                    .put("controller", true);
        }
    }
}
