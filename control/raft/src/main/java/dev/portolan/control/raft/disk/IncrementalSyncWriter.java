package dev.portolan.control.raft.disk;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A writer for large files that syncs after every 2 MiB. A single fsync at the end would stall
 * other fsyncs on the same disk, by about 250 ms per gigabyte. Not thread-safe.
 */
public final class IncrementalSyncWriter {
    private static final long SYNC_INTERVAL_BYTES = 2 * 1024 * 1024;

    private final DiskFile file;
    private long unsyncedBytes;

    public IncrementalSyncWriter(DiskFile file) {
        this.file = file;
    }

    /**
     * Writes all remaining bytes at {@code position}. The caller must sync the file after the last
     * write.
     */
    public void write(ByteBuffer bytes, long position) throws IOException {
        unsyncedBytes += bytes.remaining();
        file.write(bytes, position);
        if (unsyncedBytes >= SYNC_INTERVAL_BYTES) {
            file.sync();
            unsyncedBytes = 0;
        }
    }
}
