package dev.portolan.propagation.observe;

import com.google.common.primitives.Ints;

import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.workload.StatefulSetOrdinals;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A StatefulSet's pod that is neither ready nor up to date. Under {@code OrderedReady}, Kubernetes
 * waits for it to become ready before it replaces any pod, even this one (see "Forced rollback" in
 * its documentation of StatefulSets).
 *
 * @param isAbandoned whether the StatefulSet has never completed an update to the pod's revision.
 *     False under a partition, where no update completes
 */
public record BlockingPod(String name, String uid, boolean isAbandoned) {
    static final String REVISION_LABEL = "controller-revision-hash";

    /** Returns the blocking pods of a copy, by name; none if it is no StatefulSet. */
    static List<BlockingPod> find(Document copy, List<Document> pods) {
        if (!copy.text("spec", "podManagementPolicy").equals("OrderedReady")
                || !copy.text("spec", "updateStrategy", "type").equals("RollingUpdate")) {
            return List.of();
        }
        String current = copy.text("status", "currentRevision");
        Predicate<Document> isAbandoned =
                pod -> StatefulSetOrdinals.partition(copy) == 0 && !revision(pod).equals(current);
        return pods.stream()
                .filter(pod -> blocks(pod, copy))
                .map(pod -> new BlockingPod(pod.name(), pod.uid(), isAbandoned.test(pod)))
                .sorted(Comparator.comparing(BlockingPod::name))
                .toList();
    }

    private static boolean blocks(Document pod, Document copy) {
        return !ObjectFields.isReady(pod)
                && !ObjectFields.isTerminating(pod)
                && !revision(pod).isEmpty()
                && !revision(pod).equals(copy.text("status", "updateRevision"))
                && isToBeUpdated(pod, copy);
    }

    /** The pods below the partition keep their revision. */
    private static boolean isToBeUpdated(Document pod, Document copy) {
        int first = StatefulSetOrdinals.start(copy) + StatefulSetOrdinals.partition(copy);
        String ordinal = pod.name().substring(pod.name().lastIndexOf('-') + 1);
        return Optional.ofNullable(Ints.tryParse(ordinal)).filter(n -> n >= first).isPresent();
    }

    private static String revision(Document pod) {
        return pod.text("metadata", "labels", REVISION_LABEL);
    }

    /** Returns true if the member's pod of this name is still this one, and still not ready. */
    public boolean stillBlocks(Document live) {
        return live.uid().equals(uid) && !ObjectFields.isReady(live);
    }
}
