package dev.portolan.members.apply;

/**
 * A workload's copy in one member, as far as a move depends on it.
 *
 * @param replicas that it is scaled to there
 * @param ready how many of them are ready
 */
public record Copy(int replicas, int ready) {
    /**
     * Returns the copy as an autoscaler sizes it: once all its pods are ready, it fills the share
     * that was last applied to it.
     */
    public Copy autoscaled(int appliedShare) {
        return replicas > 0 && ready >= replicas
                ? new Copy(replicas, Math.max(ready, appliedShare))
                : this;
    }
}
