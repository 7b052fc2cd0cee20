package dev.portolan.propagation.observe;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.informer.PodGroup;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.workload.WorkloadInterpreter;
import dev.portolan.propagation.apply.DesiredObject;
import dev.portolan.propagation.apply.MemberReplicaCounts;
import dev.portolan.propagation.apply.PodEvidence;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The observed state of a propagated object in one member cluster. Pod counts come from the kind's
 * own fields, and are 0 for kinds without pods.
 *
 * @param appliedRevision the template revision from which the object was rendered
 * @param contentDigest the digest of the applied manifest
 * @param generationObserved whether the member's controller has observed the latest generation
 * @param desired the desired number of pods, such as {@code spec.replicas}
 * @param podRequests the total resource requests of its scheduled pods
 * @param running the number of its pods that are bound to nodes
 * @param unschedulable the unschedulable pods, if any
 * @param refused present while the member refuses to create pods
 * @param confirmedReady the ready pods that a move may rely on; see {@link ReadinessProbation}
 * @param runsPods whether the object is a workload
 * @param interpreterError the reason why the ready replicas of a custom workload are unknown, or
 *     empty
 * @param containers the trouble in the pods of a staged workload; only its failure for any other
 * @param unreadyOld the pods of earlier templates that are not ready, during a rolling update
 * @param surplus see {@link BlockingPod#findSurplus}
 * @param staleReplicaSet see {@link #isStalledBy}
 */
@RecordBuilder
public record WorkloadReport(
        Optional<Revision> appliedRevision,
        String contentDigest,
        boolean generationObserved,
        int desired,
        int replicas,
        int ready,
        int updated,
        int available,
        ResourceVector podRequests,
        int running,
        Optional<UnschedulablePods> unschedulable,
        Optional<Refused> refused,
        int confirmedReady,
        boolean runsPods,
        String interpreterError,
        ContainerTrouble containers,
        int unreadyOld,
        PodEvidence evidence,
        Optional<BlockingPod> surplus,
        Optional<ResourceKey> staleReplicaSet)
        implements WorkloadReportBuilder.With {
    /** The annotation in which a ReplicaSet notes the replicas of its Deployment. */
    public static final String DESIRED_REPLICAS = "deployment.kubernetes.io/desired-replicas";

    /**
     * A refusal to create pods, for example by a quota.
     *
     * @param accepted the number of pods that exist
     * @param movable whether another member could run the missing pods
     * @param message the member's error message
     */
    public record Refused(int accepted, boolean movable, String message) {}

    /**
     * The pods of a workload that fit on no node.
     *
     * @param others the workload's other pods, except those that terminate
     * @param isNominated whether the member is preempting pods for one of them
     * @param message the message of the member's scheduler for the oldest
     */
    public record UnschedulablePods(int pods, int others, boolean isNominated, String message) {
        static Optional<UnschedulablePods> among(List<PodGroup> pods) {
            List<PodGroup> staying = pods.stream().filter(pod -> !pod.isTerminating()).toList();
            Predicate<PodGroup> isRejected = pod -> pod.state().unschedulable().isPresent();
            return staying.stream()
                    .filter(isRejected)
                    .min(
                            Comparator.comparing(PodGroup::lastCreatedAt)
                                    .thenComparing(
                                            pod -> pod.state().unschedulable().orElseThrow()))
                    .map(oldest ->
                            new UnschedulablePods(
                                    PodGroup.count(staying, isRejected),
                                    PodGroup.count(staying, isRejected.negate()),
                                    staying.stream().anyMatch(pod -> pod.state().isNominated()),
                                    oldest.state().unschedulable().orElseThrow()));
        }
    }

    /** Returns a report for pods whose workload is already deleted or not yet in the cache. */
    static WorkloadReport ofOrphanedPods(ResourceVector podRequests, int running) {
        return new WorkloadReport(
                Optional.empty(),
                "",
                false,
                0,
                running,
                0,
                0,
                0,
                podRequests,
                running,
                Optional.empty(),
                Optional.empty(),
                0,
                true,
                "",
                ContainerTrouble.NONE,
                0,
                PodEvidence.NONE,
                Optional.empty(),
                Optional.empty());
    }

    static WorkloadReport of(
            ResourceKey key,
            Document live,
            ResourceVector podRequests,
            int running,
            Optional<UnschedulablePods> unschedulable) {
        long generation = live.at("metadata", "generation").asLong();
        boolean generationObserved =
                !reportsGeneration(key.type())
                        || live.at("status", "observedGeneration").asLong() >= generation;
        Counts counts = counts(key.type(), live);
        return new WorkloadReport(
                ManagedMetadata.revision(live),
                ManagedMetadata.contentDigest(live),
                generationObserved,
                counts.desired(),
                counts.replicas(),
                counts.ready(),
                counts.updated(),
                counts.available(),
                podRequests,
                running,
                unschedulable,
                Optional.empty(),
                counts.ready(),
                DesiredObject.isWorkload(key.type()),
                "",
                ContainerTrouble.NONE,
                0,
                PodEvidence.NONE,
                Optional.empty(),
                Optional.empty());
    }

    /**
     * Returns the report with the counts of a custom workload. If an expression fails, no replica
     * counts as ready, so that no move relies on the copy.
     *
     * @param pods the pods that the copy owns
     */
    WorkloadReport interpreted(
            WorkloadInterpreter interpreter, Document live, List<PodGroup> pods) {
        int readyPods = PodGroup.count(pods, PodGroup::isServing);
        int wholeObject = readyPods > 0 && readyPods == PodGroup.count(pods) ? 1 : 0;
        int readyReplicas = 0;
        String error = "";
        try {
            readyReplicas =
                    interpreter
                            .readyReplicas(live)
                            .orElse(interpreter.isScalable() ? readyPods : wholeObject);
        } catch (DocumentException e) {
            error = String.valueOf(e.getMessage());
        }
        int wanted = Math.max(0, interpreter.replicas(live).asInt(1));
        return with().desired(wanted)
                .replicas(wanted)
                .ready(readyReplicas)
                .updated(readyReplicas)
                .available(readyReplicas)
                .confirmedReady(readyReplicas)
                .runsPods(true)
                .interpreterError(error)
                .build();
    }

    /**
     * Returns a copy with the refusal and the trouble set, and {@code confirmedReady} capped at the
     * limit.
     */
    WorkloadReport withPodFindings(
            Optional<Refused> refusal, int readyLimit, ContainerTrouble trouble) {
        return with().refused(refusal)
                .confirmedReady(Math.min(ready, readyLimit))
                .containers(trouble)
                .build();
    }

    /** Returns true if a pod is unschedulable or refused. */
    public boolean lacksRoom() {
        return unschedulable.isPresent() || refused.isPresent();
    }

    /** Returns a copy without {@link #lacksRoom}, and without all that follows from it. */
    WorkloadReport withoutLackOfRoom() {
        return with().unschedulable(Optional.empty())
                .refused(Optional.empty())
                .surplus(Optional.empty())
                .evidence(new PodEvidence(evidence.hasOldPod(), /* isRunStuck= */ false))
                .build();
    }

    /**
     * Returns true for a ReplicaSet that has all replicas of this Deployment, but notes another
     * number.
     */
    public boolean isStalledBy(Document replicaSet) {
        return replicaSet.at("spec", "replicas").asInt() == desired
                && replicaSet.at("metadata", "annotations", DESIRED_REPLICAS).asInt(desired)
                        != desired;
    }

    private record Counts(int desired, int replicas, int ready, int updated, int available) {
        static final Counts NONE = new Counts(0, 0, 0, 0, 0);
    }

    private static boolean reportsGeneration(ResourceType type) {
        return DesiredObject.SCALABLE_TYPES.contains(type) || type.equals(ResourceType.DAEMON_SETS);
    }

    private static Counts counts(ResourceType type, Document live) {
        if (DesiredObject.SCALABLE_TYPES.contains(type)) {
            return new Counts(
                    live.at("spec", "replicas").asInt(1),
                    statusCount(live, "replicas"),
                    statusCount(live, "readyReplicas"),
                    statusCount(live, "updatedReplicas"),
                    statusCount(live, "availableReplicas"));
        }
        if (type.equals(ResourceType.DAEMON_SETS)) {
            return new Counts(
                    statusCount(live, "desiredNumberScheduled"),
                    statusCount(live, "currentNumberScheduled"),
                    statusCount(live, "numberReady"),
                    statusCount(live, "updatedNumberScheduled"),
                    statusCount(live, "numberAvailable"));
        }
        if (type.equals(ResourceType.JOBS)) {
            int active = statusCount(live, "active");
            int succeeded = statusCount(live, "succeeded");
            int completions = live.at("spec", "completions").asInt(1);
            // Active pods include Pending ones.
            int ready = statusCount(live, "ready") + succeeded;
            return new Counts(completions, active + succeeded, ready, active + succeeded, ready);
        }
        if (type.equals(ResourceType.PODS)) {
            int ready =
                    ObjectFields.isReady(live) || live.text("status", "phase").equals("Succeeded")
                            ? 1
                            : 0;
            return new Counts(1, 1, ready, 1, ready);
        }
        return Counts.NONE;
    }

    private static int statusCount(Document live, String field) {
        return Math.max(0, live.at("status", field).asInt());
    }

    /**
     * Returns the counts that pace a move. Ready pods above the desired number are about to
     * terminate and do not count.
     */
    MemberReplicaCounts replicaCounts() {
        return new MemberReplicaCounts(
                desired,
                Math.min(desired, confirmedReady),
                desired > 0 && ready == 0 && generationObserved && interpreterError.isEmpty());
    }
}
