package dev.portolan.control.store.snapshot;

import dev.portolan.control.store.log.LogIndex;

/**
 * The size, chunking and digest of a snapshot, used to download and verify it.
 *
 * @param index the last log entry included
 * @param chunkBytes the content size of every chunk but the last
 * @param bytes the total content size
 * @param digest the SHA-256 of the content, in hexadecimal
 */
public record SnapshotManifest(
        LogIndex index, int chunkBytes, int chunks, long bytes, String digest) {
    public SnapshotManifest {
        if (chunkBytes < 1
                || digest.length() != 2 * SnapshotFormat.DIGEST_BYTES
                || bytes < 0
                || chunks != (bytes + chunkBytes - 1) / chunkBytes) {
            throw new IllegalArgumentException(
                    "invalid manifest: %s chunks of %s bytes for a total of %s"
                            .formatted(chunks, chunkBytes, bytes));
        }
    }

    /** Returns the number of content bytes in a chunk. */
    int chunkLength(int chunk) {
        return (int) Math.min(chunkBytes, bytes - (long) chunk * chunkBytes);
    }

    /** Returns the size of the file, including headers and trailer. */
    long fileBytes() {
        return SnapshotFormat.HEADER_BYTES
                + bytes
                + (long) chunks * SnapshotFormat.CHUNK_HEADER_BYTES
                + SnapshotFormat.TRAILER_BYTES;
    }
}
