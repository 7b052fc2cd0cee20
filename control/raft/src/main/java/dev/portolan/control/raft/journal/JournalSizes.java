package dev.portolan.control.raft.journal;

/**
 * The disk and memory budgets of a journal.
 *
 * @param segmentBytes the preallocated size of a segment; one spare segment always exists
 * @param retainedBytes the amount of recent log that compaction keeps, so that a slightly lagging
 *     follower needs no snapshot
 * @param cacheBytes the amount of recent log that is cached in memory
 */
record JournalSizes(int segmentBytes, long retainedBytes, long cacheBytes) {
    private static final int MEBIBYTE = 1024 * 1024;
    static final JournalSizes DEFAULT =
            new JournalSizes(16 * MEBIBYTE, 32 * MEBIBYTE, 16 * MEBIBYTE);

    JournalSizes {
        if (segmentBytes < 2 * JournalSegmentHeader.BYTES || retainedBytes < 0 || cacheBytes < 0) {
            throw new IllegalArgumentException(
                    "invalid journal sizes: "
                            + segmentBytes
                            + ", "
                            + retainedBytes
                            + ", "
                            + cacheBytes);
        }
    }
}
