package dev.portolan.control.peer;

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

class FrameTest {
    private static final int LENGTH = 300_000;

    private final byte[] sent = new byte[LENGTH];

    FrameTest() {
        new Random(1).nextBytes(sent);
    }

    /**
 * A stream that delivers 64 KiB per 30 ms.
 */
    private static final class Narrow extends FilterInputStream {
        Narrow(byte[] bytes) {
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
    void saysNowAndThenThatMoreHasArrived() throws IOException {
        AtomicInteger notices = new AtomicInteger();
        DataInputStream in = new DataInputStream(new Narrow(sent));
        assertThat(Frame.payload(in, LENGTH, notices::incrementAndGet)).isEqualTo(sent);
        assertThat(notices.get()).isBetween(1, 3);
    }

    @Test
    void isNotThereWhenTheConnectionEndsInsideIt() {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(sent));
        assertThatThrownBy(() -> Frame.payload(in, LENGTH + 1)).isInstanceOf(EOFException.class);
    }
}
