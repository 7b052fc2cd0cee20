package dev.portolan.propagation.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;

import dev.portolan.members.UpdateLimits;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;

import java.time.Instant;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Moves a CronJob without killing or doubling a run. The old copy is suspended, and goes when its
 * Jobs have ended. The new one starts after the suspension or, unless runs may overlap, after that
 * end. Under {@code Replace}, only the next run may end the present one, so the old copy is
 * suspended between two runs.
 *
 * <p>A run whose pod the member refuses moves along. The template's {@code lastScheduleTime} then
 * is a second before that run, which tells Kubernetes that the run is still due. Pure.
 */
public final class CronJobMoveRule {
    private CronJobMoveRule() {}

    /** Returns true if a copy that moves away keeps its successor from starting. */
    public static boolean blocksSuccessor(Document copy) {
        return !isSuspended(copy) || (isRunning(copy) && !concurrencyOf(copy).equals("Allow"));
    }

    static Optional<String> reasonNotToStart(
            DesiredObject cronJob, Optional<Document> copy, Set<ClusterName> blocking) {
        return blocking.stream()
                .filter(member -> !cronJob.shares().containsKey(member))
                .min(Comparator.naturalOrder())
                .filter(_ -> copy.map(CronJobMoveRule::isSuspended).orElse(true))
                .map(member -> "waits until the runs in " + member + " have ended");
    }

    static boolean mayDelete(Document copy, Document template) {
        return isSuspended(copy) && (!isRunning(copy) || hasGivenUpRun(copy, template));
    }

    static boolean maySuspend(Document copy, Document template) {
        return isSuspended(copy)
                || hasGivenUpRun(copy, template)
                || !(isRunning(copy) && concurrencyOf(copy).equals("Replace"));
    }

    /**
     * Returns a template whose last run is due again, because the pod of its copy is refused. It is
     * unchanged if that could repeat finished pods, or if Kubernetes might not make up for the run.
     */
    public static Document withRunDue(Document template, Document copy) {
        JsonNode job = copy.at("spec", "jobTemplate", "spec");
        boolean isMovable =
                lastRun(copy).equals(lastRun(template))
                        && lastRun(copy).endsWith(":00Z")
                        && template.at("status", "active").size() == 1
                        && copy.at("status", "active")
                                .path(0)
                                .path("name")
                                .asText()
                                .endsWith("-" + Instant.parse(lastRun(copy)).getEpochSecond() / 60)
                        && job.path("completions").asInt(job.path("parallelism").asInt(1)) == 1
                        && !template.at("spec", "suspend").asBoolean()
                        && !copy.text("spec", "schedule").contains("@every")
                        && !copy.has("spec", "startingDeadlineSeconds");
        return isMovable ? withLastRun(template, secondBefore(lastRun(copy))) : template;
    }

    /** Undoes {@link #withRunDue} for as long as the run has a copy in which it may start. */
    public static Document withRunTaken(Document template, Document copy) {
        return hasGivenUpRun(copy, template) ? withNoRunDue(template) : template;
    }

    /** Undoes {@link #withRunDue}, as when it is unknown whether the run has started. */
    public static Document withNoRunDue(Document template) {
        String last = lastRun(template);
        return last.endsWith(":59Z")
                ? withLastRun(template, Instant.parse(last).plusSeconds(1).toString())
                : template;
    }

    /**
     * Returns the manifest for an assigned member. A copy that returns learns of the runs in other
     * members before it resumes, and a new one learns of a run that is due.
     */
    static Document arriving(Document manifest, Document copy, Document template) {
        String last = lastRun(template);
        boolean isDue = last.endsWith(":59Z");
        if (lastRun(copy).compareTo(last) >= 0 || (isDue && isRunning(template))) {
            return manifest;
        }
        if (!UpdateLimits.recordedOn(copy).isEmpty()) {
            return withLastRun(suspended(manifest), last);
        }
        return isDue ? withLastRun(manifest, last) : manifest;
    }

    /** Returns true if a write would make a copy forget a run. */
    static boolean forgetsRun(Document manifest, Document copy) {
        return !lastRun(manifest).isEmpty() && lastRun(copy).compareTo(lastRun(manifest)) > 0;
    }

    private static boolean hasGivenUpRun(Document copy, Document template) {
        return lastRun(copy).endsWith(":00Z")
                && lastRun(template).equals(secondBefore(lastRun(copy)));
    }

    /** Kubernetes writes times in UTC and whole seconds, so they sort as text. */
    private static String lastRun(Document cronJob) {
        return cronJob.text("status", "lastScheduleTime");
    }

    private static Document withLastRun(Document cronJob, String time) {
        return cronJob.edit(root -> root.withObject("/status").put("lastScheduleTime", time));
    }

    private static String secondBefore(String time) {
        return Instant.parse(time).minusSeconds(1).toString();
    }

    static Document suspended(Document manifest) {
        return isSuspended(manifest)
                ? manifest
                : UpdateLimits.impose(
                        manifest, Map.of(UpdateLimits.Field.SUSPEND, BooleanNode.TRUE));
    }

    /** The annotation suffices, because a policy may leave the field to the member. */
    private static boolean isSuspended(Document copy) {
        return copy.at("spec", "suspend").asBoolean() || !UpdateLimits.recordedOn(copy).isEmpty();
    }

    private static boolean isRunning(Document copy) {
        return !copy.at("status", "active").isEmpty();
    }

    private static String concurrencyOf(Document copy) {
        return copy.optionalText("spec", "concurrencyPolicy").orElse("Allow");
    }
}
