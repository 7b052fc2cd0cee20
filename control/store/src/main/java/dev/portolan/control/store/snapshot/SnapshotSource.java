package dev.portolan.control.store.snapshot;

import dev.portolan.control.store.log.LogIndex;

import java.util.Optional;

/**
 * A source of snapshots: the local directory or a peer. Calls block for a bounded time.
 * Implementations are thread-safe.
 */
public interface SnapshotSource {
    /**
     * Returns the manifest of the newest snapshot if its index is at least {@code minIndex}.
     *
     * @throws SnapshotException if the source cannot be read
     */
    Optional<SnapshotManifest> newestManifest(LogIndex minIndex);

    /**
     * Returns the content of one chunk.
     *
     * @throws SnapshotException if the snapshot has been deleted or the chunk is damaged
     */
    byte[] readChunk(LogIndex index, int number);
}
