package dev.portolan.propagation.observe;

import com.google.common.primitives.Ints;

import dev.portolan.members.UpdateLimits;
import dev.portolan.members.informer.PodGroup;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.workload.StatefulSetOrdinals;
import dev.portolan.propagation.apply.PodEvidence;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A pod that holds up its StatefulSet, usually because it is neither ready nor up to date. Under
 * {@code OrderedReady}, Kubernetes waits for it to become ready before it replaces any pod, even
 * this one (see "Forced rollback" in its documentation of StatefulSets).
 *
 * @param isAbandoned whether the StatefulSet has never completed an update to the pod's revision.
 *     False under a partition, where no update completes
 */
public record BlockingPod(String name, String uid, boolean isAbandoned) {

    /** Returns the blocking pods of a copy, by name; none if it is no StatefulSet. */
    static List<BlockingPod> find(Document copy, List<PodGroup> pods) {
        if (!copy.text("spec", "podManagementPolicy").equals("OrderedReady")
                || !copy.text("spec", "updateStrategy", "type").equals("RollingUpdate")) {
            return List.of();
        }
        String current = copy.text("status", "currentRevision");
        Predicate<PodGroup> isAbandoned =
                pod ->
                        StatefulSetOrdinals.partition(copy) == 0
                                && !pod.spec().revision().equals(current);
        return pods.stream()
                .filter(pod -> blocks(pod, copy))
                .map(pod ->
                        new BlockingPod(
                                pod.traits().name(), pod.traits().uid(), isAbandoned.test(pod)))
                .sorted(Comparator.comparing(BlockingPod::name))
                .toList();
    }

    /**
     * Returns the pod that must go before a renumbered copy has room for its next one. Under {@code
     * OrderedReady}, Kubernetes keeps the pods outside the range until all within it are ready.
     */
    static Optional<BlockingPod> findSurplus(Document copy, List<PodGroup> pods) {
        int replicas = copy.at("spec", "replicas").asInt(1);

        if (!copy.text("spec", "podManagementPolicy").equals("OrderedReady")
                || pods.stream().anyMatch(PodGroup::isTerminating)
                || PodGroup.count(pods, PodGroup::isServing) < replicas) {
            return Optional.empty();
        }
        return pods.stream()
                .filter(pod -> isOutOfRange(pod, copy))
                .max(Comparator.comparing(pod -> ordinalOf(pod).orElseThrow()))
                .map(pod -> new BlockingPod(pod.traits().name(), pod.traits().uid(), false));
    }

    static boolean isOutOfRange(PodGroup pod, Document copy) {
        int start = StatefulSetOrdinals.start(copy);
        return ordinalOf(pod)
                .filter(n -> n < start || n - start >= copy.at("spec", "replicas").asInt(1))
                .isPresent();
    }

    /** See {@link PodEvidence#hasOldPod}. */
    static boolean hasOldPod(Document copy, List<PodGroup> pods) {
        int counted = copy.at("status", "replicas").asInt();
        if (counted <= copy.at("spec", "replicas").asInt(1)) {
            return false;
        }
        Document unlimited = UpdateLimits.lift(copy);
        // The old pod may have just gone, while the status still counts it as available.
        return counted > PodGroup.count(pods)
                || pods.stream().anyMatch(pod -> isOld(pod, unlimited) && !isOutOfRange(pod, copy));
    }

    private static boolean blocks(PodGroup pod, Document copy) {
        return !pod.isReady() && isOld(pod, copy);
    }

    private static boolean isOld(PodGroup pod, Document copy) {
        return !pod.isTerminating()
                && !pod.spec().revision().isEmpty()
                && !pod.spec().revision().equals(copy.text("status", "updateRevision"))
                && isToBeUpdated(pod, copy);
    }

    /** The pods below the partition keep their revision. */
    private static boolean isToBeUpdated(PodGroup pod, Document copy) {
        int first = StatefulSetOrdinals.start(copy) + StatefulSetOrdinals.partition(copy);
        return ordinalOf(pod).filter(n -> n >= first).isPresent();
    }

    private static Optional<Integer> ordinalOf(PodGroup pod) {
        return Optional.ofNullable(
                Ints.tryParse(
                        pod.traits().name().substring(pod.traits().name().lastIndexOf('-') + 1)));
    }

    /** Returns true if the member's pod of this name is still this one, and still not ready. */
    public boolean stillBlocks(Document live) {
        return live.uid().equals(uid) && !ObjectFields.isReady(live);
    }
}
