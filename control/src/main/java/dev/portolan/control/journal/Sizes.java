package dev.portolan.control.journal;

/**
 * The disk and memory budgets of a journal.
 * @param file the preallocated size of a segment; one spare segment always exists
 * @param kept the amount of recent log that compaction keeps, so that a slightly lagging follower needs no snapshot
 * @param tail the amount of recent log that is cached in memory
 */
record Sizes(int file, long kept, long tail) {
    private static final int MEBIBYTE = 1024 * 1024;
    static final Sizes USUAL = new Sizes(16 * MEBIBYTE, 32 * MEBIBYTE, 16 * MEBIBYTE);

    Sizes {
        if (file < 2 * FileHeader.BYTES || kept < 0 || tail < 0) {
            throw new IllegalArgumentException("invalid journal sizes: " + file + ", " + kept + ", " + tail);
        }
    }
}
