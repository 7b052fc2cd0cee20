package dev.portolan.propagation.report;

import static dev.portolan.propagation.report.StatusFields.putCount;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.UpdateLimits;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.workload.StatefulSetOrdinals;
import dev.portolan.propagation.observe.WorkloadReport;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.ToIntFunction;

/**
 * Aggregates the status of Deployments, StatefulSets, ReplicaSets and DaemonSets across member
 * clusters. Pure.
 *
 * <p>{@code kubectl rollout status} compares the counts with {@code spec.replicas}, which one
 * member alone can satisfy if replicas are duplicated. If the counts could mislead it, {@code
 * observedGeneration} is held back until the rollout is complete.
 */
final class RolloutStatusAggregator {
    static final String DEADLINE_EXCEEDED = "ProgressDeadlineExceeded";

    private final StatusAggregationInput input;
    private final List<WorkloadReport> reports;

    private RolloutStatusAggregator(StatusAggregationInput input) {
        this.input = input;
        this.reports = input.reports();
    }

    static void aggregateDeployment(StatusAggregationInput input, ObjectNode status) {
        var rollout = new RolloutStatusAggregator(input);
        rollout.putReplicas(status);
        int expected = rollout.expectedReplicas();
        int updated = rollout.sum(WorkloadReport::updated);
        int available = rollout.sum(WorkloadReport::available);
        putCount(status, "updatedReplicas", updated);
        putCount(status, "unavailableReplicas", Math.max(0, expected - available));
        boolean replaced = rollout.sum(WorkloadReport::replicas) <= updated && available >= updated;
        boolean complete = rollout.isObservedByAllMembers() && replaced && updated >= expected;
        boolean countsShowProgress = input.template().at("spec", "replicas").asInt() >= expected;
        Optional<Condition> stalled =
                rollout.isObservedByAllMembers() ? rollout.stalledCondition() : Optional.empty();
        rollout.withdrawObservedGeneration(status, rollout.isObservedByAllMembers());
        if (complete) {
            rollout.capReplicas(status);
        }
        if (complete || countsShowProgress || stalled.isPresent()) {
            rollout.advanceObservedGeneration(status);
        }
        rollout.availableCondition(available, expected).putInto(status);
        input.staged()
                .map(staged -> staged.progressing(input))
                .or(() -> stalled)
                .orElseGet(() -> rollout.progressingCondition(complete))
                .putInto(status);
    }

    static void aggregateStatefulSet(StatusAggregationInput input, ObjectNode status) {
        var rollout = new RolloutStatusAggregator(input);
        rollout.putReplicas(status);
        status.put("availableReplicas", rollout.sum(WorkloadReport::available));
        putCount(status, "updatedReplicas", rollout.sum(WorkloadReport::updated));

        boolean onDelete =
                input.template().text("spec", "updateStrategy", "type").equals("OnDelete");
        boolean isUpdated =
                onDelete
                        || input.copies().values().stream()
                                .allMatch(RolloutStatusAggregator::isUpdatedToPartition);
        boolean complete =
                isUpdated && rollout.sum(WorkloadReport::ready) >= rollout.expectedReplicas();
        rollout.withdrawObservedGeneration(status, rollout.isObservedByAllMembers() && isUpdated);
        if (rollout.isObservedByAllMembers() && input.staged().isEmpty()) {
            putRevisions(List.copyOf(input.placedCopies().values()), status);
        }
        if (complete) {
            rollout.capReplicas(status);
            // Helm 3 waits until exactly spec.replicas are ready.
            putCount(
                    status,
                    "readyReplicas",
                    Math.min(rollout.sum(WorkloadReport::ready), status.path("replicas").asInt()));
        }
        if (complete || (input.staged().isEmpty() && rollout.showShortfall(status, isUpdated))) {
            rollout.advanceObservedGeneration(status);
        }
    }

    /**
     * Keeps the count of an unfinished StatefulSet below what kubectl waits for, which duplicated
     * replicas could reach early. Returns false if no count can be that low.
     */
    private boolean showShortfall(ObjectNode status, boolean isUpdated) {
        String field = isUpdated ? "readyReplicas" : "updatedReplicas";
        int awaited =
                input.template().at("spec", "replicas").asInt(1)
                        - (isUpdated ? 0 : StatefulSetOrdinals.partition(input.template()));
        if (awaited > 0) {
            putCount(status, field, Math.min(status.path(field).asInt(), awaited - 1));
        }
        // Without a partition, kubectl ignores updatedReplicas.
        return awaited > 0
                && (isUpdated
                        || !input.template().has("spec", "updateStrategy", "type")
                        || input.template().has("spec", "updateStrategy", "rollingUpdate")
                        || !status.path("currentRevision").equals(status.path("updateRevision")));
    }

    private static boolean isUpdatedToPartition(Document copy) {
        return copy.at("status", "updatedReplicas").asInt()
                >= copy.at("spec", "replicas").asInt(1)
                        - StatefulSetOrdinals.partition(UpdateLimits.lift(copy));
    }

    /**
     * Takes the revisions from one copy, because overrides give each member other hashes. They are
     * equal only once they are equal in every member.
     */
    private static void putRevisions(List<Document> copies, ObjectNode status) {
        List<Document> updating =
                copies.stream()
                        .filter(copy ->
                                !copy.text("status", "currentRevision")
                                        .equals(copy.text("status", "updateRevision")))
                        .toList();
        List<Document> current = updating.isEmpty() ? copies : updating;
        for (String field : List.of("currentRevision", "updateRevision", "collisionCount")) {
            current.stream()
                    .filter(copy -> copy.has("status", field))
                    .findFirst()
                    .ifPresent(copy -> status.set(field, copy.at("status", field)));
        }
        putCount(
                status,
                "currentReplicas",
                current.stream()
                        .mapToInt(copy -> copy.at("status", "currentReplicas").asInt())
                        .sum());
    }

    static void aggregateReplicaSet(StatusAggregationInput input, ObjectNode status) {
        var rollout = new RolloutStatusAggregator(input);
        rollout.putReplicas(status);
        if (rollout.sum(WorkloadReport::available) >= rollout.expectedReplicas()) {
            rollout.capReplicas(status);
        }
        int labelled =
                input.copies().values().stream()
                        .mapToInt(copy -> copy.at("status", "fullyLabeledReplicas").asInt())
                        .sum();
        putCount(
                status,
                "fullyLabeledReplicas",
                Math.min(labelled, status.path("replicas").asInt()));
        rollout.advanceObservedGeneration(status);
    }

    static void aggregateDaemonSet(StatusAggregationInput input, ObjectNode status) {
        var rollout = new RolloutStatusAggregator(input);
        status.put("desiredNumberScheduled", rollout.sum(WorkloadReport::desired));
        status.put("currentNumberScheduled", rollout.sum(WorkloadReport::replicas));
        status.put("numberReady", rollout.sum(WorkloadReport::ready));
        status.put(
                "numberMisscheduled",
                input.copies().values().stream()
                        .mapToInt(copy -> copy.at("status", "numberMisscheduled").asInt())
                        .sum());
        putCount(status, "updatedNumberScheduled", rollout.sum(WorkloadReport::updated));
        putCount(status, "numberAvailable", rollout.sum(WorkloadReport::available));
        putCount(
                status,
                "numberUnavailable",
                rollout.sum(report -> Math.max(0, report.desired() - report.available())));
        rollout.withdrawObservedGeneration(status, rollout.isObservedByAllMembers());
        rollout.advanceObservedGeneration(status);
    }

    private void putReplicas(ObjectNode status) {
        status.put("replicas", sum(WorkloadReport::replicas));
        putCount(status, "readyReplicas", sum(WorkloadReport::ready));
        putCount(status, "availableReplicas", sum(WorkloadReport::available));
    }

    /**
     * Reports at most {@code spec.replicas} once the members have just the pods that they should.
     * Helm 4 and Flux take a higher count for pods that have yet to terminate, and wait forever.
     */
    private void capReplicas(ObjectNode status) {
        int pods = sum(WorkloadReport::replicas);
        if (pods == expectedReplicas() && isObservedByAllMembers() && input.staged().isEmpty()) {
            status.put(
                    "replicas", Math.min(pods, input.template().at("spec", "replicas").asInt(1)));
        }
    }

    /**
     * Sets {@code observedGeneration} back while a change of overrides is on its way. Such a change
     * leaves the template's generation alone, so kubectl would take the old pods for the new ones.
     */
    private void withdrawObservedGeneration(ObjectNode status, boolean hasArrived) {
        long generation = input.template().at("metadata", "generation").asLong();
        if (!hasArrived
                && status.path("observedGeneration").asLong() >= generation
                && (input.desired().overrides().hasRules()
                        || input.copies().values().stream().anyMatch(ManagedMetadata::isOverridden))
                && input.desired().shares().keySet().stream()
                        .allMatch(member -> input.syncedView(member).isPresent())) {
            putCount(
                    status, "observedGeneration", Math.clamp(generation - 1, 0, Integer.MAX_VALUE));
        }
    }

    private void advanceObservedGeneration(ObjectNode status) {
        if (isObservedByAllMembers()) {
            status.put(
                    "observedGeneration", input.template().at("metadata", "generation").asLong());
        }
    }

    private boolean isObservedByAllMembers() {
        return input.allUpToDate()
                && reports.stream().allMatch(WorkloadReport::generationObserved)
                && input.desired().shares().keySet().stream()
                        .allMatch(member -> input.syncedView(member).isPresent());
    }

    /**
     * Returns the sum of the assigned or autoscaled replicas of all members, plus the unplaced
     * replicas.
     */
    private int expectedReplicas() {
        ResourceKey key = input.desired().key();
        // Overrides may ask for fewer replicas in all than the template does.
        int unplaced =
                input.desired().overrides().mayChangeReplicas(input.template())
                        ? input.desired().asked()
                        : input.template().at("spec", "replicas").asInt(1);
        int expected = 0;
        for (Map.Entry<ClusterName, Integer> share : input.desired().shares().entrySet()) {
            unplaced -= share.getValue();
            expected +=
                    input.syncedView(share.getKey())
                            .flatMap(view -> view.autoscaledReplicas(key))
                            .orElse(share.getValue());
        }
        return expected + Math.max(0, unplaced);
    }

    private Condition availableCondition(int available, int expected) {
        boolean isMet = available >= expected;
        String reason = isMet ? "MinimumReplicasAvailable" : "MinimumReplicasUnavailable";
        String message =
                available
                        + " of "
                        + MessageText.count(expected, "replica is", "replicas are")
                        + " available across the federation";
        return Condition.of("Available", isMet, reason, message, input.now());
    }

    private Condition progressingCondition(boolean complete) {
        String reason = complete ? "NewReplicaSetAvailable" : "ReplicaSetUpdated";
        String message =
                complete
                        ? "every member runs the newest template"
                        : "the rollout is still in progress" + inUnfinishedMembers();
        return Condition.of("Progressing", true, reason, message, input.now());
    }

    /**
     * Returns text such as {@code " in alpha and beta"}; empty if the rollout waits only for the
     * scheduler or for a write.
     */
    private String inUnfinishedMembers() {
        Set<ClusterName> members = new TreeSet<>(input.desired().shares().keySet());
        input.views()
                .forEach((member, view) -> {
                    WorkloadReport report = view.workloads().get(input.desired().key());
                    if (report != null && view.isReady()) {
                        if (isRolledOut(report)) {
                            members.remove(member);
                        } else {
                            members.add(member);
                        }
                    }
                });
        return members.isEmpty() ? "" : " in " + MessageText.list(members);
    }

    private static boolean isRolledOut(WorkloadReport report) {
        return report.generationObserved()
                && report.updated() >= Math.max(report.replicas(), report.desired())
                && report.available() >= report.updated();
    }

    private Optional<Condition> stalledCondition() {
        for (Map.Entry<ClusterName, Document> copy : input.placedCopies().entrySet()) {
            JsonNode found = ObjectFields.condition(copy.getValue(), "Progressing").orElse(null);
            if (found != null && found.path("reason").asText().equals(DEADLINE_EXCEEDED)) {
                String message = copy.getKey() + ": " + found.path("message").asText();
                return Optional.of(
                        Condition.of(
                                "Progressing", false, DEADLINE_EXCEEDED, message, input.now()));
            }
        }
        return Optional.empty();
    }

    private int sum(ToIntFunction<WorkloadReport> count) {
        return reports.stream().mapToInt(count).sum();
    }
}
