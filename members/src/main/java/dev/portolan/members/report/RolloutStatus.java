package dev.portolan.members.report;

import static dev.portolan.members.report.StatusFields.putCondition;
import static dev.portolan.members.report.StatusFields.putCount;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.members.observe.WorkloadReport;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.ResourceKey;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToIntFunction;

/**
 * Aggregates the status of Deployments, StatefulSets, ReplicaSets and DaemonSets across member clusters. Pure.
 * 
 * <p>{@code kubectl rollout status} compares the counts with {@code spec.replicas}, which one member alone can satisfy if replicas are duplicated. If the counts could mislead it, {@code observedGeneration} is held back until the rollout is complete.
 */
final class RolloutStatus {
    private static final String DEADLINE_EXCEEDED = "ProgressDeadlineExceeded";

    private final StatusInput input;
    private final List<WorkloadReport> reports;

    private RolloutStatus(StatusInput input) {
        this.input = input;
        this.reports = input.reports();
    }

    static void deployment(StatusInput input, ObjectNode status) {
        var rollout = new RolloutStatus(input);
        rollout.putReplicas(status);
        int expected = rollout.expected();
        int updated = rollout.sum(WorkloadReport::updated);
        int available = rollout.sum(WorkloadReport::available);
        putCount(status, "updatedReplicas", updated);
        putCount(status, "unavailableReplicas", Math.max(0, expected - available));
        boolean replaced = rollout.sum(WorkloadReport::replicas) <= updated && available >= updated;
        boolean complete = rollout.isSettled() && replaced && updated >= expected;
        boolean countsTell = input.template().at("spec", "replicas").asInt() >= expected;
        Optional<Condition> stalled = rollout.isSettled() ? rollout.stalled() : Optional.empty();
        if (complete || countsTell || stalled.isPresent()) {
            rollout.observe(status);
        }
        putCondition(
                status,
                Condition.of(
                        "Available",
                        available >= expected,
                        available >= expected
                                ? "MinimumReplicasAvailable"
                                : "MinimumReplicasUnavailable",
                        available + " of " + expected + " replicas are available across the federation",
                        input.now()));
        putCondition(
                status,
                stalled.orElseGet(() ->
                        Condition.of(
                                "Progressing",
                                true,
                                complete ? "NewReplicaSetAvailable" : "ReplicaSetUpdated",
                                complete
                                        ? "every member runs the newest template"
                                        : "the rollout is still in progress in some members",
                                input.now())));
    }

    static void statefulSet(StatusInput input, ObjectNode status) {
        var rollout = new RolloutStatus(input);
        rollout.putReplicas(status);
        status.put("availableReplicas", rollout.sum(WorkloadReport::available));
        putCount(status, "updatedReplicas", rollout.sum(WorkloadReport::updated));
        int partition =
                input.template().at("spec", "updateStrategy", "rollingUpdate", "partition").asInt();
        boolean onDelete =
                input.template().text("spec", "updateStrategy", "type").equals("OnDelete");
        boolean complete =
                rollout.sum(WorkloadReport::ready) >= rollout.expected()
                        && (onDelete
                                || rollout.reports.stream()
                                        .allMatch(report ->
                                                report.updated() >= report.wanted() - partition));
        // Revision hashes differ between members, so only observedGeneration can show kubectl that
        // an update is in progress.
        if (complete) {
            rollout.observe(status);
        }
    }

    static void replicaSet(StatusInput input, ObjectNode status) {
        var rollout = new RolloutStatus(input);
        rollout.putReplicas(status);
        rollout.observe(status);
    }

    static void daemonSet(StatusInput input, ObjectNode status) {
        var rollout = new RolloutStatus(input);
        status.put("desiredNumberScheduled", rollout.sum(WorkloadReport::wanted));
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
                rollout.sum(report -> Math.max(0, report.wanted() - report.available())));
        rollout.observe(status);
    }

    private void putReplicas(ObjectNode status) {
        status.put("replicas", sum(WorkloadReport::replicas));
        putCount(status, "readyReplicas", sum(WorkloadReport::ready));
        putCount(status, "availableReplicas", sum(WorkloadReport::available));
    }

    private void observe(ObjectNode status) {
        if (isSettled()) {
            status.put(
                    "observedGeneration", input.template().at("metadata", "generation").asLong());
        }
    }

    private boolean isSettled() {
        return input.everywhere()
                && reports.stream().allMatch(WorkloadReport::settled)
                && input.intent().shares().keySet().stream()
                        .allMatch(member -> input.answering(member).isPresent());
    }

    /**
 * Returns the sum of the assigned or autoscaled replicas of all members, plus the unplaced replicas.
 */
    private int expected() {
        ResourceKey key = input.intent().key();
        int unplaced = input.template().at("spec", "replicas").asInt(1);
        int expected = 0;
        for (Map.Entry<ClusterName, Integer> share : input.intent().shares().entrySet()) {
            unplaced -= share.getValue();
            expected +=
                    input.answering(share.getKey())
                            .flatMap(view -> view.autoscaledReplicas(key))
                            .orElse(share.getValue());
        }
        return expected + Math.max(0, unplaced);
    }

    private Optional<Condition> stalled() {
        return input.placedCopies().entrySet().stream()
                .flatMap(copy ->
                        StatusFields.condition(copy.getValue(), "Progressing")
                                .filter(condition ->
                                        condition.path("reason").asText().equals(DEADLINE_EXCEEDED))
                                .map(condition ->
                                        Condition.of(
                                                "Progressing",
                                                false,
                                                DEADLINE_EXCEEDED,
                                                copy.getKey()
                                                        + ": "
                                                        + condition.path("message").asText(),
                                                input.now()))
                                .stream())
                .findFirst();
    }

    private int sum(ToIntFunction<WorkloadReport> count) {
        return reports.stream().mapToInt(count).sum();
    }
}
