package dev.portolan.control.disk;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.ByteBuffer;

class TrickleTest {
    private static final int PART = 512 * 1024;
    private static final int PARTS = 9;

    /**
 * A file that only counts unsynced bytes.
 */
    private static final class Counting implements DiskFile {
        private long size;
        private long waiting;
        private long mostWaiting;

        @Override
        public long size() {
            return size;
        }

        @Override
        public void write(ByteBuffer bytes, long position) {
            size = Math.max(size, position + bytes.remaining());
            waiting += bytes.remaining();
            mostWaiting = Math.max(mostWaiting, waiting);
        }

        @Override
        public void read(ByteBuffer target, long position) {
            throw new UnsupportedOperationException("this file is write-only");
        }

        @Override
        public void force() {
            waiting = 0;
        }

        @Override
        public void close() {}
    }

    @Test
    void neverHasMoreThanALittleWaitForTheDisk() throws IOException {
        Counting file = new Counting();
        Trickle trickle = new Trickle(file);
        for (int part = 0; part < PARTS; part++) {
            trickle.write(ByteBuffer.allocate(PART), (long) part * PART);
        }
        assertThat(file.size).isEqualTo((long) PARTS * PART);
        assertThat(file.mostWaiting).isEqualTo(4L * PART);
        assertThat(file.waiting).isEqualTo(PART);
    }
}
