package dev.portolan.control.raft.disk;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Tests that a large file is synced after every 2 MiB. A single fsync at the end would stall other
 * fsyncs on the same disk.
 */
class IncrementalSyncWriterTest {
    private static final int CHUNK_BYTES = 512 * 1024;
    private static final int CHUNKS = 9;

    /** A file that only counts unsynced bytes. */
    private static final class CountingFile implements DiskFile {
        private long size;
        private long unsyncedBytes;
        private long maxUnsyncedBytes;

        @Override
        public long size() {
            return size;
        }

        @Override
        public void write(ByteBuffer bytes, long position) {
            size = Math.max(size, position + bytes.remaining());
            unsyncedBytes += bytes.remaining();
            maxUnsyncedBytes = Math.max(maxUnsyncedBytes, unsyncedBytes);
        }

        @Override
        public void read(ByteBuffer target, long position) {
            throw new UnsupportedOperationException("this file is write-only");
        }

        @Override
        public void sync() {
            unsyncedBytes = 0;
        }

        @Override
        public void close() {}
    }

    @Test
    void boundsUnsyncedBytes() throws IOException {
        CountingFile file = new CountingFile();
        IncrementalSyncWriter writer = new IncrementalSyncWriter(file);
        for (int chunk = 0; chunk < CHUNKS; chunk++) {
            writer.write(ByteBuffer.allocate(CHUNK_BYTES), (long) chunk * CHUNK_BYTES);
        }
        assertThat(file.size).isEqualTo((long) CHUNKS * CHUNK_BYTES);
        assertThat(file.maxUnsyncedBytes).isEqualTo(4L * CHUNK_BYTES);
        assertThat(file.unsyncedBytes).isEqualTo(CHUNK_BYTES);
    }
}
