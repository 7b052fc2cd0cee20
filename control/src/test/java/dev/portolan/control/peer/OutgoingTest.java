package dev.portolan.control.peer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;

/**
 * Tests which thread writes a frame, and the order of frames.
 */
@Timeout(20)
final class OutgoingTest {
    private final Flow flow = new Flow();
    private final Wire wire = new Wire();

    @BeforeEach
    void begin() {
        flow.opened();
    }

    @AfterEach
    void end() throws InterruptedException {
        wire.room.release(1_000);
        for (Thread writer : wire.started) {
            writer.interrupt();
            writer.join();
        }
    }

    @Test
    void aShortFrameIsWrittenByWhoSendsItAndALongOneIsNot() throws Exception {
        Outgoing outgoing = open(new Outgoing(flow));
        flow.confirm(0);
        assertThat(outgoing.send(frame(100, 10))).isTrue();
        assertThat(wire.written()).contains(100L);
        assertThat(wire.writers).contains(Thread.currentThread());

        wire.writers.clear();
        assertThat(outgoing.send(frame(101, 5_000))).isTrue();
        wire.await(101);
        assertThat(wire.writers).doesNotContain(Thread.currentThread());
    }

    @Test
    void nothingOvertakesAFrameThatWaits() throws Exception {
        Outgoing outgoing = open(new Outgoing(flow));
        wire.room.acquire(wire.room.availablePermits());
        for (int id = 100; id < 140; id++) {
            assertThat(outgoing.send(frame(id, id % 2 == 0 ? 2_000 : 10))).isTrue();
        }
        wire.room.release(1_000);
        wire.await(139);
        assertThat(wire.written().stream().filter(id -> id >= 100)).isSorted().hasSize(40);
    }

    @Test
    void whoSendsIsNotHeldUpByANodeThatReadsNothing() throws Exception {
        Outgoing outgoing = open(new Outgoing(flow));
        for (int id = 100; id < 200; id++) {
            assertThat(outgoing.send(frame(id, 10))).isTrue();
        }
        wire.await(199);
        wire.writers.clear();
        wire.room.acquire(wire.room.availablePermits()); // simulates full socket buffers
        assertThat(outgoing.send(frame(200, 10))).isTrue();
        assertThat(wire.writers).doesNotContain(Thread.currentThread());
    }

    @Test
    void afterARefusalNothingElseIsSaid() throws Exception {
        Outgoing outgoing = open(new Outgoing(flow));
        assertThat(outgoing.enqueue(Frame.because(FrameType.REFUSAL, 0, 77, "no"))).isTrue();
        for (Thread writer : wire.started) {
            writer.join();
        }
        assertThat(outgoing.send(frame(78, 10))).isTrue();
        assertThat(wire.written()).endsWith(77L);
    }

    @Test
    void framesWaitUntilTheConnectionIsOpenAndTooManyAreTurnedAway() throws Exception {
        Outgoing outgoing = new Outgoing(flow);
        for (int id = 0; id < Outgoing.QUEUE; id++) {
            assertThat(outgoing.send(frame(id, 1))).isTrue();
        }
        assertThat(outgoing.send(frame(9_999, 1))).isFalse();
        start(outgoing);
        wire.await(Outgoing.QUEUE - 1);
        assertThat(wire.written()).isSorted().hasSize(Outgoing.QUEUE);
    }

    /**
 * Starts the writer thread and waits until it is idle.
 */
    private Outgoing open(Outgoing outgoing) throws Exception {
        Thread writer = start(outgoing);
        assertThat(outgoing.enqueue(frame(1, 10))).isTrue();
        wire.await(1);
        while (writer.getState() != Thread.State.WAITING) {
            Thread.sleep(1);
        }
        return outgoing;
    }

    private Thread start(Outgoing outgoing) {
        Thread writer =
                Thread.ofPlatform()
                        .daemon()
                        .start(() -> {
                            try {
                                outgoing.write(wire);
                            } catch (IOException | InterruptedException e) {
                                Thread.currentThread().interrupt();
                            }
                        });
        wire.started.add(writer);
        return writer;
    }

    private static Frame frame(long id, int length) {
        return Frame.of(FrameType.NOTICE, 1, id, new byte[length]);
    }

    /**
 * A stream that records the writing threads, and blocks when it runs out of permits.
 */
    private static final class Wire extends OutputStream {
        final Semaphore room = new Semaphore(1_000_000);
        final List<Thread> started = new ArrayList<>();
        final Set<Thread> writers = new HashSet<>();
        private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

        @Override
        public void write(int b) throws IOException {
            write(new byte[] {(byte) b}, 0, 1);
        }

        @Override
        public void write(byte[] buffer, int offset, int length) throws IOException {
            try {
                room.acquire();
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
            synchronized (this) {
                writers.add(Thread.currentThread());
                bytes.write(buffer, offset, length);
                notifyAll();
            }
        }

        /**
 * Returns the IDs of the completely written frames, in order.
 */
        synchronized List<Long> written() throws IOException {
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes.toByteArray()));
            List<Long> ids = new ArrayList<>();
            while (in.available() >= FrameHeader.BYTES) {
                FrameHeader header = FrameHeader.read(in);
                if (in.available() < header.length()) {
                    break;
                }
                in.skipNBytes(header.length());
                ids.add(header.id());
            }
            return ids;
        }

        synchronized void await(long id) throws Exception {
            while (!written().contains(id)) {
                wait();
            }
        }
    }
}
