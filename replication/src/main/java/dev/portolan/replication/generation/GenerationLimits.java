package dev.portolan.replication.generation;

import dev.portolan.replication.pages.PageDigest;

import java.io.IOException;

/**
 * The bounds on one generation, which keep a tenant's files or a peer's manifest from exhausting
 * the agent. Exceeding one fails the snapshot or the transfer, and leaves the stored generations.
 */
public final class GenerationLimits {
    /** The heap that is set aside for a page: its index entry in two generations, and slack. */
    private static final int HEAP_BYTES_PER_PAGE = 256;

    /** The most pages with data, and the most entries. About a million for 256 MiB of heap. */
    public static final int MAX_PAGES =
            (int) Math.min(Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_PAGE, 1 << 24);

    public static final long MAX_MANIFEST_BYTES = 1L << 30;

    /** The most directories above an entry. Each takes a stack frame and two descriptors. */
    static final int MAX_DEPTH = 256;

    /** The longest path in a volume, as PATH_MAX. */
    static final int MAX_PATH_BYTES = 4096;

    /** The most bytes of one entry's extended attributes. */
    static final int MAX_ATTRIBUTE_BYTES = 256 << 10;

    /** The heap for the names that a scan holds: open directories' lists, and hard link targets. */
    static final long MAX_NAME_HEAP_BYTES = Runtime.getRuntime().maxMemory() / 4;

    private GenerationLimits() {}

    static void checkSize(long entries, long pages) throws IOException {
        if (entries > MAX_PAGES || pages > MAX_PAGES) {
            throw new IOException(
                    "the volumes exceed "
                            + MAX_PAGES
                            + " files or "
                            + MAX_PAGES / ((1 << 20) / PageDigest.PAGE_BYTES)
                            + " MiB of data, counting a full page of 16 KiB for each file; give"
                            + " the volume agent more memory");
        }
    }
}
