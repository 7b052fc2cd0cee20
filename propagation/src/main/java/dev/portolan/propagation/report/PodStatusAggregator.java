package dev.portolan.propagation.report;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.workload.JobOutcome;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Aggregates the status of a bare Pod in the control cluster from its copies. The template shows
 * the status of the copy that is furthest behind. It finishes by the rules of a Job: when every
 * member has a result, and for good. Pure.
 */
final class PodStatusAggregator {
    private static final Comparator<Document> PROGRESS =
            Comparator.comparing((Document pod) -> !pod.text("status", "phase").equals("Pending"))
                    .thenComparing(PodStatusAggregator::isReady);

    private PodStatusAggregator() {}

    static void aggregate(StatusAggregationInput input, ObjectNode status) {
        if (JobOutcome.of(input.template()).isPresent()) {
            return;
        }
        Map<ClusterName, Document> copies = input.copies();
        copies.values().removeIf(input.desired()::isNewerThan);
        Map<String, JobOutcome> results = BatchStatusAggregator.results(input, copies);
        if (BatchStatusAggregator.isFinished(input, copies.keySet(), results.keySet())) {
            putResult(status, copies, results);
        } else {
            putProgress(input, status, copies, results.keySet());
        }
        results.forEach((member, result) -> {
            Condition condition = result.toMemberCondition(member, input.now());
            ObjectFields.condition(input.template(), condition.type())
                    .ifPresentOrElse(
                            status.withArrayProperty("conditions")::add,
                            () -> condition.putInto(status));
        });
        status.remove("observedGeneration");
        // kubectl wait ignores a condition with an older generation, and a copy counts its own.
        status.path("conditions")
                .forEach(condition -> ((ObjectNode) condition).remove("observedGeneration"));
    }

    private static void putResult(
            ObjectNode status, Map<ClusterName, Document> copies, Map<String, JobOutcome> results) {
        String phase =
                results.values().stream().anyMatch(JobOutcome::failed) ? "Failed" : "Succeeded";
        replace(
                status,
                copies.values().stream()
                        .filter(copy -> copy.text("status", "phase").equals(phase))
                        .findFirst(),
                phase);
    }

    private static void putProgress(
            StatusAggregationInput input,
            ObjectNode status,
            Map<ClusterName, Document> copies,
            Set<String> finished) {
        List<ClusterName> unfinished =
                input.desired().shares().keySet().stream()
                        .filter(member -> !finished.contains(member.value()))
                        .sorted()
                        .toList();
        List<ClusterName> reachable =
                unfinished.stream().filter(member -> input.syncedView(member).isPresent()).toList();
        Optional<Document> slowest =
                copies.keySet().containsAll(reachable)
                        ? reachable.stream()
                                .flatMap(member -> Stream.ofNullable(copies.get(member)))
                                .min(PROGRESS)
                        : Optional.empty();
        String phaseWithoutCopy =
                reachable.isEmpty() && !unfinished.isEmpty() ? "Unknown" : "Pending";
        replace(
                status,
                slowest,
                slowest.flatMap(copy -> copy.optionalText("status", "phase"))
                        .orElse(phaseWithoutCopy));
    }

    private static void replace(ObjectNode status, Optional<Document> copy, String phase) {
        status.retain("qosClass");
        if (copy.isPresent() && copy.get().at("status") instanceof ObjectNode reported) {
            status.setAll(reported.deepCopy());
        }
        status.put("phase", phase);
    }

    private static boolean isReady(Document pod) {
        return ObjectFields.conditionStatus(pod, "Ready").equals("True");
    }
}
