package dev.portolan.propagation.report;

import static dev.portolan.propagation.report.StatusFields.putCount;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.workload.JobOutcome;

import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Aggregates the status of a Job or CronJob in the control cluster (the template) from its copies
 * in member clusters. Each assigned member runs the whole Job, and its result is recorded as a
 * condition. The Job finishes when all results are in, and fails if any is a failure. This outcome
 * is final, even if the copies, members or policy are removed. Pure.
 */
final class BatchStatusAggregator {
    /** The conditions that precede the final ones, while the last pods stop (KEP-3998). */
    private static final String FAILURE_TARGET = "FailureTarget";

    private static final String SUCCESS_CRITERIA_MET = "SuccessCriteriaMet";

    private BatchStatusAggregator() {}

    static void aggregateJob(StatusAggregationInput input, ObjectNode status) {
        if (JobOutcome.of(input.template()).isPresent()) {
            return;
        }
        Map<ClusterName, Document> copies = input.copies();
        copies.values().removeIf(input.desired()::isNewerThan);
        putProgress(status, copies.values());
        putSuspended(input, status, copies.values());
        Map<String, JobOutcome> results = results(input, copies);
        if (isFinished(input, copies.keySet(), results.keySet())) {
            putResult(status, results, copies.values(), input.now());
        } else {
            copies.forEach((member, copy) ->
                    ObjectFields.condition(copy, FAILURE_TARGET)
                            .filter(_ -> input.desired().shares().containsKey(member))
                            .ifPresent(target ->
                                    Condition.of(
                                                    FAILURE_TARGET,
                                                    true,
                                                    target.path("reason").asText(),
                                                    member + ": " + target.path("message").asText(),
                                                    input.now())
                                            .putInto(status)));
        }
        results.forEach(
                (member, result) -> result.toMemberCondition(member, input.now()).putInto(status));
    }

    /** Returns the recorded results, and those of the copies that have finished since. */
    static Map<String, JobOutcome> results(
            StatusAggregationInput input, Map<ClusterName, Document> copies) {
        Map<String, JobOutcome> results = new TreeMap<>(JobOutcome.byMember(input.template()));
        Set<ClusterName> members = input.desired().shares().keySet();
        // A failure on a member that the Job has left counts only if its replacement has not
        // started.
        boolean superseded =
                members.stream()
                        .noneMatch(member ->
                                !results.containsKey(member.value())
                                        && hasNotStarted(input, copies.keySet(), member));
        copies.forEach((member, copy) ->
                JobOutcome.of(copy)
                        .filter(result ->
                                !result.failed() || members.contains(member) || !superseded)
                        .ifPresent(result -> results.putIfAbsent(member.value(), result)));
        return results;
    }

    static void aggregateCronJob(StatusAggregationInput input, ObjectNode status) {
        Collection<Document> copies = input.copies().values();
        for (String field : List.of("lastScheduleTime", "lastSuccessfulTime")) {
            StatusFields.timestamps(status, copies, field)
                    .max(Comparator.naturalOrder())
                    .ifPresent(time -> status.put(field, time));
        }
        status.remove("active");
        // The federated view shows a run as NAME.MEMBER.
        input.copies()
                .forEach((member, copy) ->
                        copy.items("status", "active")
                                .forEach(job ->
                                        status.withArrayProperty("active")
                                                .addObject()
                                                .<ObjectNode>setAll((ObjectNode) job)
                                                .put(
                                                        "name",
                                                        job.path("name").asText() + "." + member)));
    }

    private static void putProgress(ObjectNode status, Collection<Document> copies) {
        putCount(status, "active", sum(copies, "active"));
        if (!copies.isEmpty() || status.has("ready")) {
            status.put("ready", sum(copies, "ready"))
                    .put("terminating", sum(copies, "terminating"));
        }
        for (String field : List.of("succeeded", "failed")) {
            putCount(status, field, Math.max(status.path(field).asInt(), sum(copies, field)));
        }
        StatusFields.timestamps(status, copies, "startTime")
                .min(Comparator.naturalOrder())
                .ifPresent(time -> status.put("startTime", time));
        // Every copy runs all indexes, so report those of the slowest copy.
        copies.stream()
                .min(Comparator.comparingInt(copy -> copy.at("status", "succeeded").asInt()))
                .ifPresent(slowest -> {
                    for (String field : List.of("completedIndexes", "failedIndexes")) {
                        slowest.optionalText("status", field)
                                .ifPresent(indexes -> status.put(field, indexes));
                    }
                });
    }

    private static void putSuspended(
            StatusAggregationInput input, ObjectNode status, Collection<Document> copies) {
        List<String> states =
                copies.stream()
                        .flatMap(copy -> ObjectFields.condition(copy, "Suspended").stream())
                        .map(condition -> condition.path("status").asText())
                        .toList();
        if (!states.isEmpty()) {
            boolean allSuspended = Collections.frequency(states, "True") == copies.size();
            String reason = allSuspended ? "JobSuspended" : "JobResumed";
            String message = allSuspended ? "Job suspended" : "Job resumed";
            Condition.of("Suspended", allSuspended, reason, message, input.now()).putInto(status);
        }
    }

    /**
     * Returns true if there is one result per assigned member. A result from a former member counts
     * if its replacement has not started.
     */
    static boolean isFinished(
            StatusAggregationInput input, Set<ClusterName> started, Set<String> finished) {
        Set<ClusterName> members = input.desired().shares().keySet();
        return !members.isEmpty()
                && finished.size() >= members.size()
                && members.stream()
                        .allMatch(member ->
                                finished.contains(member.value())
                                        || hasNotStarted(input, started, member));
    }

    private static boolean hasNotStarted(
            StatusAggregationInput input, Set<ClusterName> started, ClusterName member) {
        return input.syncedView(member).isPresent() && !started.contains(member);
    }

    private static void putResult(
            ObjectNode status,
            Map<String, JobOutcome> results,
            Collection<Document> copies,
            Instant now) {
        status.put("ready", 0).put("terminating", 0).remove("active");
        for (Map.Entry<String, JobOutcome> result : results.entrySet()) {
            JobOutcome outcome = result.getValue();
            if (outcome.failed()) {
                String message = result.getKey() + ": " + outcome.message();
                List.of(FAILURE_TARGET, JobOutcome.FAILED)
                        .forEach(type ->
                                Condition.of(type, true, outcome.reason(), message, now)
                                        .putInto(status));
                return;
            }
        }
        // The copy that was about to fail has been replaced by one in another member.
        status.withArrayProperty("conditions")
                .removeIf(condition -> condition.path("type").asText().equals(FAILURE_TARGET));
        status.put("completionTime", now.toString());
        String message = "completed in " + MessageText.list(results.keySet());
        String reason =
                copies.stream()
                                .flatMap(copy -> JobOutcome.of(copy).stream())
                                .anyMatch(outcome -> outcome.reason().equals("SuccessPolicy"))
                        ? "SuccessPolicy"
                        : "CompletionsReached";
        List.of(SUCCESS_CRITERIA_MET, JobOutcome.COMPLETE)
                .forEach(type -> Condition.of(type, true, reason, message, now).putInto(status));
    }

    private static int sum(Collection<Document> copies, String field) {
        return copies.stream()
                .mapToInt(copy -> Math.max(0, copy.at("status", field).asInt()))
                .sum();
    }
}
