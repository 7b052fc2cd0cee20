package dev.portolan.model.workload;

/**
 * A group of workloads in one namespace that are gang scheduled: either all are placed or none. An
 * example is a driver and its workers.
 *
 * @param size the expected number of workloads; 0 if unspecified, in which case the gang consists
 *     of the workloads that exist
 */
public record WorkloadGang(String name, int size) {
    /** The annotation with the name of a workload's gang. */
    public static final String NAME_ANNOTATION = "portolan.dev/set";

    /** The annotation with the number of workloads in the gang. */
    public static final String SIZE_ANNOTATION = "portolan.dev/set-size";

    public WorkloadGang {
        if (size < 0) {
            throw new IllegalArgumentException(
                    "the size of a gang must not be negative, but is " + size);
        }
    }
}
