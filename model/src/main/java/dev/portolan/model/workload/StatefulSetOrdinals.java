package dev.portolan.model.workload;

import dev.portolan.model.resource.Document;

/** The fields that number a StatefulSet's pods. Pure. */
public final class StatefulSetOrdinals {
    private StatefulSetOrdinals() {}

    /** Returns the ordinal of the first pod. */
    public static int start(Document statefulSet) {
        return Math.max(0, statefulSet.at("spec", "ordinals", "start").asInt());
    }

    /** Returns the number of pods, counted from the first, that a rolling update leaves alone. */
    public static int partition(Document statefulSet) {
        return statefulSet.at("spec", "updateStrategy", "rollingUpdate", "partition").asInt();
    }

    /**
     * Returns the StatefulSet with another first pod, and a partition that ends at the same pod.
     */
    public static Document startingAt(Document statefulSet, long first) {
        long shift = first - start(statefulSet);
        return shift == 0
                ? statefulSet
                : statefulSet.edit(root -> {
                    root.withObject("/spec/ordinals").put("start", first);
                    if (partition(statefulSet) > 0) {
                        root.withObject("/spec/updateStrategy/rollingUpdate")
                                .put("partition", Math.max(0, partition(statefulSet) - shift));
                    }
                });
    }
}
