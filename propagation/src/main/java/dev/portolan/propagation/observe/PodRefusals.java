package dev.portolan.propagation.observe;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.members.informer.PodGroup;
import dev.portolan.members.informer.PodRecord;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the workloads whose pods a member refuses to create. Pure.
 *
 * <p>Deployments and ReplicaSets have the condition {@code ReplicaFailure}. The other controllers
 * only record a {@code FailedCreate} event, which outlives the refusal by an hour. An event
 * therefore counts only while the controller lacks a pod and has created none since.
 */
public final class PodRefusals {
    static final String FAILED_CREATE = "FailedCreate";

    /** The newest event of each object, by its UID. */
    private final Map<String, Document> events = new HashMap<>();

    /**
     * @param failedCreates the member's events with the reason {@link #FAILED_CREATE}
     */
    PodRefusals(Collection<Document> failedCreates) {
        for (Document event : failedCreates) {
            events.merge(
                    event.text("involvedObject", "uid"),
                    event,
                    (a, b) -> lastTimestamp(a).compareTo(lastTimestamp(b)) >= 0 ? a : b);
        }
    }

    /**
     * Returns the refusal that currently blocks a workload, if any. A refusal is movable if another
     * member could run the missing pods. This excludes the surge pods of a rollout, DaemonSets, and
     * Jobs that have started.
     *
     * @param pods the workload's pods that have not terminated
     */
    Optional<WorkloadReport.Refused> find(
            ResourceType type, Document workload, List<PodGroup> pods) {
        boolean lacksReplicas = PodGroup.count(pods) < workload.at("spec", "replicas").asInt(1);
        if (type.equals(ResourceType.DEPLOYMENTS)
                || type.equals(ResourceType.REPLICA_SETS)
                || type.equals(ResourceType.REPLICATION_CONTROLLERS)) {
            return trueConditions(workload)
                    .filter(condition -> condition.path("reason").asText().equals(FAILED_CREATE))
                    .findFirst()
                    .map(condition ->
                            new WorkloadReport.Refused(
                                    PodGroup.count(pods),
                                    lacksReplicas,
                                    condition.path("message").asText()));
        }
        if (type.equals(ResourceType.STATEFUL_SETS)
                && PodGroup.count(pods, pod -> !BlockingPod.isOutOfRange(pod, workload))
                        < workload.at("spec", "replicas").asInt(1)
                && !waitsForPredecessor(workload, pods)) {
            return fromEvent(workload.uid(), pods, lacksReplicas);
        }
        if (type.equals(ResourceType.JOBS)
                && Math.max(PodGroup.count(pods), statusCount(workload, "active"))
                        < desiredJobPods(workload)) {
            boolean started = !pods.isEmpty() || hasPods(workload);
            return fromEvent(workload.uid(), pods, !started);
        }
        if (type.equals(ResourceType.CRON_JOBS) && pods.isEmpty()) {
            return subjectsOf(type, workload)
                    .flatMap(job -> fromEvent(job, pods, true).stream())
                    .findFirst();
        }
        if (type.equals(ResourceType.DAEMON_SETS)
                && PodGroup.count(pods) < statusCount(workload, "desiredNumberScheduled")) {
            return fromEvent(workload.uid(), pods, false);
        }
        return Optional.empty();
    }

    /** Returns the UIDs of the objects whose events concern a copy: itself, or a CronJob's runs. */
    static Stream<String> subjectsOf(ResourceType type, Document copy) {
        return type.equals(ResourceType.CRON_JOBS)
                ? copy.items("status", "active").stream().map(job -> job.path("uid").asText())
                : Stream.of(copy.uid());
    }

    private Optional<WorkloadReport.Refused> fromEvent(
            String uid, List<PodGroup> pods, boolean movable) {
        return Optional.ofNullable(events.get(uid))
                .filter(event ->
                        pods.stream()
                                .map(PodGroup::lastCreatedAt)
                                .allMatch(created -> created.compareTo(lastTimestamp(event)) <= 0))
                .map(event ->
                        new WorkloadReport.Refused(
                                PodGroup.count(pods), movable, event.text("message")));
    }

    /** A Job's status knows pods that have ended, and those that a summary does not show yet. */
    static boolean hasPods(Document job) {
        return statusCount(job, "active")
                        + statusCount(job, "succeeded")
                        + statusCount(job, "failed")
                > 0;
    }

    private static boolean waitsForPredecessor(Document statefulSet, List<PodGroup> pods) {
        return !statefulSet.text("spec", "podManagementPolicy").equals("Parallel")
                && !pods.stream().allMatch(PodGroup::isReady);
    }

    /**
     * Returns the number of pods that a Job should run. Any true condition means that it is
     * suspended, terminating or finished, and needs none.
     */
    public static int desiredJobPods(Document job) {
        if (trueConditions(job).findAny().isPresent()) {
            return 0;
        }
        int parallelism = job.at("spec", "parallelism").asInt(1);
        return Math.min(
                parallelism,
                job.at("spec", "completions").asInt(parallelism) - statusCount(job, "succeeded"));
    }

    private static Stream<JsonNode> trueConditions(Document workload) {
        return workload.items("status", "conditions").stream()
                .filter(condition -> condition.path("status").asText().equals("True"));
    }

    private static int statusCount(Document workload, String field) {
        return workload.at("status", field).asInt();
    }

    private static Instant lastTimestamp(Document event) {
        return PodRecord.timeOf(event.at("lastTimestamp"));
    }
}
