package dev.portolan.model.workload;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.resource.Condition;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import java.time.DateTimeException;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * The final result of a Job or a bare Pod, as its status records it.
 *
 * @param failed true for the condition {@code Failed}, false for {@code Complete}
 */
public record JobOutcome(boolean failed, String reason, String message) {
    public static final String COMPLETE = "Complete";
    public static final String FAILED = "Failed";

    /**
     * The prefix of the condition types that record the result in one member. The member's name
     * follows it.
     */
    public static final String MEMBER_CONDITION_PREFIX = "portolan.dev/FinishedOn.";

    /** Helm 4 fails a hook whose deletion reaches it right behind the completion. */
    private static final int MIN_TTL_SECONDS = 5;

    /** Returns true for Jobs and Pods, which never run again once they have finished. */
    public static boolean appliesTo(ResourceType type) {
        return type.equals(ResourceType.JOBS) || type.equals(ResourceType.PODS);
    }

    /** Returns the result of a Job or a Pod, or empty while it runs. */
    public static Optional<JobOutcome> of(Document job) {
        String phase = job.text("status", "phase");
        if (phase.equals("Succeeded") || phase.equals(FAILED)) {
            return Optional.of(
                    new JobOutcome(
                            phase.equals(FAILED),
                            job.optionalText("status", "reason").orElse(phase),
                            job.text("status", "message")));
        }
        return terminalCondition(job)
                .map(condition ->
                        new JobOutcome(
                                condition.path("type").asText().equals(FAILED),
                                condition.path("reason").asText(),
                                condition.path("message").asText()));
    }

    /**
     * Returns true if the object is a Job, a Pod or a {@link CustomRun} that has completed or
     * failed.
     */
    public static boolean isFinished(StoredObject object) {
        ResourceType type = object.key().type();
        return appliesTo(type)
                ? of(object.content()).isPresent()
                : type.group().contains(".") && CustomRun.of(object.content()).finished();
    }

    /**
     * Returns the per-member results that the control cluster's Job object records in its
     * conditions, sorted by member name.
     */
    public static Map<String, JobOutcome> byMember(Document template) {
        Map<String, JobOutcome> results = new TreeMap<>();
        for (JsonNode condition : template.items("status", "conditions")) {
            String type = condition.path("type").asText();
            String reason = condition.path("reason").asText();
            if (type.startsWith(MEMBER_CONDITION_PREFIX)) {
                results.put(
                        type.substring(MEMBER_CONDITION_PREFIX.length()),
                        new JobOutcome(
                                !reason.equals(COMPLETE),
                                reason,
                                condition.path("message").asText()));
            }
        }
        return results;
    }

    /** Returns the condition from which {@link #byMember} reads this result back. */
    public Condition toMemberCondition(String member, Instant now) {
        return Condition.of(
                MEMBER_CONDITION_PREFIX + member, true, failed ? reason : COMPLETE, message, now);
    }

    /**
     * Returns the time at which {@code ttlSecondsAfterFinished} runs out; empty for other objects,
     * and for Jobs without a TTL or a valid finish time.
     */
    public static Optional<Instant> expiry(StoredObject object) {
        Document job = object.content();
        if (!appliesTo(object.key().type())
                || !isFinished(object)
                || !job.has("spec", "ttlSecondsAfterFinished")) {
            return Optional.empty();
        }
        try {
            return terminalCondition(job)
                    .map(condition -> Instant.parse(condition.path("lastTransitionTime").asText()))
                    .map(end ->
                            end.plusSeconds(
                                    Math.max(
                                            MIN_TTL_SECONDS,
                                            job.at("spec", "ttlSecondsAfterFinished").asInt())));
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    private static Optional<JsonNode> terminalCondition(Document job) {
        return job.items("status", "conditions").stream()
                .filter(condition -> condition.path("status").asText().equals("True"))
                .filter(condition ->
                        Set.of(COMPLETE, FAILED).contains(condition.path("type").asText()))
                .findFirst();
    }
}
