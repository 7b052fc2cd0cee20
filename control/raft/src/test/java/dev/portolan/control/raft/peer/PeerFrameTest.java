package dev.portolan.control.raft.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

class PeerFrameTest {
    private static final int LENGTH = 300_000;

    private final byte[] sent = new byte[LENGTH];

    PeerFrameTest() {
        new Random(1).nextBytes(sent);
    }

    /** A stream that delivers 64 KiB per 30 ms. */
    private static final class SlowInputStream extends FilterInputStream {
        SlowInputStream(byte[] bytes) {
            super(new ByteArrayInputStream(bytes));
        }

        @Override
        public int read(byte[] target, int from, int length) throws IOException {
            try {
                TimeUnit.MILLISECONDS.sleep(30L * length / (64 * 1024));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return super.read(target, from, length);
        }
    }

    @Test
    void reportsProgressDuringSlowRead() throws IOException {
        AtomicInteger progressCalls = new AtomicInteger();
        DataInputStream in = new DataInputStream(new SlowInputStream(sent));
        assertThat(PeerFrame.readPayload(in, LENGTH, progressCalls::incrementAndGet))
                .isEqualTo(sent);
        assertThat(progressCalls.get()).isPositive();
    }

    @Test
    void failsOnTruncatedPayload() {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(sent));
        assertThatThrownBy(() -> PeerFrame.readPayload(in, LENGTH + 1))
                .isInstanceOf(EOFException.class);
    }
}
