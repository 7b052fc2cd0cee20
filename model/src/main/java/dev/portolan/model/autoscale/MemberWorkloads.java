package dev.portolan.model.autoscale;

import dev.portolan.model.resource.ResourceKey;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The workloads that the leader has observed in one Ready member. Immutable. */
public interface MemberWorkloads {
    /**
     * The copy of a template.
     *
     * @param readyReplicas the count in the copy's status
     * @param autoscaler the name of a HorizontalPodAutoscaler in the member that targets the copy
     * @param autoscaledReplicas the count that this autoscaler has set
     */
    record Copy(
            int readyReplicas, Optional<String> autoscaler, Optional<Integer> autoscaledReplicas) {
        public static final Copy NONE = new Copy(0, Optional.empty(), Optional.empty());
    }

    /** Returns true if the member has this federation's copy of a template. */
    boolean hasCopy(ResourceKey template);

    /**
     * Returns a template's copy, or {@link Copy#NONE} if the member has no object of that name but
     * perhaps its own.
     */
    Copy copyOf(ResourceKey template);

    /**
     * Starts to read the pods of a template's copy that have not ended. Callers share the future,
     * and must not cancel it.
     */
    CompletableFuture<List<ObservedPod>> readPods(ResourceKey template);
}
