package dev.portolan.model.workload;

/**
 * A workload's scheduling priority, from the PriorityClass of its pods.
 *
 * @param value higher values are scheduled first
 * @param preempts whether the workload may preempt workloads of lower priority when capacity is
 *     short
 */
public record Priority(int value, boolean preempts) {
    /** The priority of pods without a PriorityClass, if there is no global default. */
    public static final Priority NORMAL = new Priority(0, true);

    private static final int NODE_CRITICAL = 2_000_001_000;
    private static final int CLUSTER_CRITICAL = 2_000_000_000;

    /**
     * Returns the priority of one of Kubernetes' built-in classes, or {@link #NORMAL} for any other
     * name.
     */
    public static Priority builtIn(String className) {
        return switch (className) {
            case "system-node-critical" -> new Priority(NODE_CRITICAL, true);
            case "system-cluster-critical" -> new Priority(CLUSTER_CRITICAL, true);
            default -> NORMAL;
        };
    }
}
