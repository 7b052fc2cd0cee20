package dev.portolan.replication.generation;

/**
 * The bounds on one generation, which keep a tenant's files or a peer's manifest from exhausting
 * the agent. Exceeding one fails the snapshot or the transfer, and leaves the stored generations.
 */
public final class GenerationLimits {
    /**
     * Enough for almost 4 TiB of data. It also keeps the numbers of entries and pages within an
     * int.
     */
    public static final long MAX_MANIFEST_BYTES = 8L << 30;

    /** The most directories above an entry. Each takes a stack frame and two descriptors. */
    static final int MAX_DEPTH = 256;

    /** The longest path in a volume, as PATH_MAX. */
    static final int MAX_PATH_BYTES = 4096;

    /** The most bytes of one entry's extended attributes. */
    static final int MAX_ATTRIBUTE_BYTES = 256 << 10;

    /** The heap for the names of one directory, outside a snapshot. */
    static final long MAX_NAME_HEAP_BYTES = Runtime.getRuntime().maxMemory() / 4;

    private GenerationLimits() {}
}
