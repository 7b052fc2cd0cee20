package dev.portolan.propagation.apply;

import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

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
 * Jobs have ended. The new one starts after the suspension or, under {@code Forbid}, after that
 * end. Under {@code Replace}, the old copy is suspended between two runs or during a stuck one, and
 * only the next run ends the present one.
 *
 * <p>A stuck run moves along: the template names it as due, and once the old copy is gone, the new
 * one gets a {@code lastScheduleTime} just before it, so that Kubernetes makes up for it. Pure.
 */
public final class CronJobMoveRule {
    /** The annotation of a template whose last run has yet to start, with that run's time. */
    static final String DUE_RUN = "portolan.dev/due-run";

    private CronJobMoveRule() {}

    /** Returns true if a copy that moves away keeps its successor from starting. */
    public static boolean blocksSuccessor(Document copy) {
        return !isSuspended(copy) || (isRunning(copy) && hasPolicy(copy, "Forbid"));
    }

    static Optional<String> reasonNotToStart(
            DesiredObject cronJob, Optional<Document> copy, Set<ClusterName> blocking) {
        return blocking.stream()
                .filter(member -> !cronJob.shares().containsKey(member))
                .min(Comparator.naturalOrder())
                .filter(_ -> copy.map(CronJobMoveRule::isSuspended).orElse(true))
                .map(member -> "waits until the runs in " + member + " have ended");
    }

    /** A due run that has started after all keeps its copy, or the next one would repeat it. */
    static boolean mayDelete(Document copy, PodEvidence pods, Document template) {
        if (hasDueRun(copy, template)) {
            return isSuspended(copy) && pods.isRunStuck();
        }
        boolean isReplaced = hasPolicy(copy, "Replace") && ranLater(template, copy);
        return isSuspended(copy) && (!isRunning(copy) || isReplaced);
    }

    static boolean maySuspend(Document copy, PodEvidence pods) {
        return isSuspended(copy)
                || pods.isRunStuck()
                || !isRunning(copy)
                || !hasPolicy(copy, "Replace");
    }

    /**
     * Returns a template whose last run is due again, because it is stuck in a copy. It is
     * unchanged if Kubernetes might not make up for the run.
     */
    public static Document withRunDue(Document template, Document copy) {
        String last = lastRun(copy);
        boolean isMovable =
                !last.isEmpty()
                        && last.equals(lastRun(template))
                        && template.at("status", "active").size() == 1
                        && copy.at("status", "active")
                                .path(0)
                                .path("name")
                                .asText()
                                .endsWith("-" + Instant.parse(last).getEpochSecond() / 60)
                        && !template.at("spec", "suspend").asBoolean()
                        && !copy.text("spec", "schedule").contains("@every")
                        && !copy.has("spec", "startingDeadlineSeconds");
        return isMovable
                ? template.edit(root -> root.withObject("/metadata/annotations").put(DUE_RUN, last))
                : template;
    }

    /**
     * Undoes {@link #withRunDue} if the run has a copy in which it may start, or is not the last.
     */
    public static Document withRunTaken(Document template, Document copy) {
        return !isDue(template) || hasDueRun(copy, template) ? withNoRunDue(template) : template;
    }

    /** Undoes {@link #withRunDue}, as when it is unknown whether the run has started. */
    public static Document withNoRunDue(Document template) {
        return template.has("metadata", "annotations", DUE_RUN)
                ? template.edit(root -> {
                    ObjectNode annotations = root.withObject("/metadata/annotations");
                    annotations.remove(DUE_RUN);
                    if (annotations.isEmpty()) {
                        root.withObject("/metadata").remove("annotations");
                    }
                })
                : template;
    }

    /**
     * Returns the manifest for an assigned member. A copy that returns learns of the runs in other
     * members before it resumes, and a new one learns of a run that is due.
     */
    static Document arriving(Document manifest, Document copy, Document template) {
        boolean isDue = isDue(template);
        String last =
                isDue
                        ? Instant.parse(lastRun(template)).minusSeconds(1).toString()
                        : lastRun(template);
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
        return !lastRun(manifest).isEmpty() && ranLater(copy, manifest);
    }

    private static boolean isDue(Document template) {
        return template.optionalText("metadata", "annotations", DUE_RUN)
                .filter(run -> !run.isEmpty() && run.equals(lastRun(template)))
                .isPresent();
    }

    private static boolean hasDueRun(Document copy, Document template) {
        return isDue(template) && lastRun(copy).equals(lastRun(template));
    }

    /** Kubernetes writes times in UTC and whole seconds, so they sort as text. */
    private static boolean ranLater(Document cronJob, Document other) {
        return lastRun(cronJob).compareTo(lastRun(other)) > 0;
    }

    private static String lastRun(Document cronJob) {
        return cronJob.text("status", "lastScheduleTime");
    }

    private static Document withLastRun(Document cronJob, String time) {
        return cronJob.edit(root -> root.withObject("/status").put("lastScheduleTime", time));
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

    private static boolean hasPolicy(Document copy, String concurrencyPolicy) {
        return copy.text("spec", "concurrencyPolicy").equals(concurrencyPolicy);
    }
}
