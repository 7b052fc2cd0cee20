package dev.portolan.control.raft.peer;

import static org.assertj.core.api.Assertions.assertThat;

import org.awaitility.Awaitility;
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
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;

/**
 * Tests which thread writes a frame to a peer, and the order of frames. To save a thread handoff,
 * the caller writes a small frame itself (inline), but only if nothing is queued and the peer has
 * read nearly everything. All other frames go through the writer thread, so sending never blocks.
 */
@Timeout(20)
final class PeerFrameSenderTest {
    private final PeerFlowControl flow = new PeerFlowControl();
    private final RecordingStream stream = new RecordingStream();

    @BeforeEach
    void setUp() {
        flow.resetOutbound();
    }

    @AfterEach
    void stopWriters() throws InterruptedException {
        stream.writePermits.release(1_000);
        for (Thread writer : stream.started) {
            writer.interrupt();
            writer.join();
        }
    }

    @Test
    void boundsQueuedRequestBytesUntilTheyAreWritten() throws Exception {
        var sender = new PeerFrameSender(null);
        PeerFrame request =
                PeerFrame.of(
                        FrameType.REQUEST,
                        1,
                        1,
                        new byte[PeerFrameSender.MAX_QUEUED_REQUEST_BYTES / 64]);
        for (int i = 0; i < 64; i++) {
            assertThat(sender.send(request)).isTrue();
        }

        assertThat(sender.send(request)).isFalse();
        assertThat(sender.send(PeerFrame.of(FrameType.ONE_WAY, 1, 1, new byte[1]))).isTrue();

        stream.started.add(
                Thread.startVirtualThread(
                        new FutureTask<>(() -> {
                            sender.runWriter(OutputStream.nullOutputStream());
                            return null;
                        })));
        Awaitility.await().until(() -> sender.send(request));
    }

    @Test
    void writesSmallFrameInlineAndQueuesLargeFrame() throws Exception {
        PeerFrameSender sender = open(new PeerFrameSender(flow));
        flow.acknowledge(0);
        assertThat(sender.send(frame(100, 10))).isTrue();
        assertThat(stream.writtenIds()).contains(100L);
        assertThat(stream.writers).contains(Thread.currentThread());

        stream.writers.clear();
        assertThat(sender.send(frame(101, 5_000))).isTrue();
        stream.await(101);
        assertThat(stream.writers).doesNotContain(Thread.currentThread());
    }

    @Test
    void inlineWriteNeverOvertakesQueuedFrame() throws Exception {
        PeerFrameSender sender = open(new PeerFrameSender(flow));
        stream.writePermits.acquire(stream.writePermits.availablePermits());
        for (int id = 100; id < 140; id++) {
            assertThat(sender.send(frame(id, id % 2 == 0 ? 2_000 : 10))).isTrue();
        }
        stream.writePermits.release(1_000);
        stream.await(139);
        assertThat(stream.writtenIds().stream().filter(id -> id >= 100)).isSorted().hasSize(40);
    }

    @Test
    void sendDoesNotBlockWhenPeerStopsReading() throws Exception {
        PeerFrameSender sender = open(new PeerFrameSender(flow));
        for (int id = 100; id < 200; id++) {
            assertThat(sender.send(frame(id, 10))).isTrue();
        }
        stream.await(199);
        stream.writers.clear();
        stream.writePermits.acquire(
                stream.writePermits.availablePermits()); // simulates full socket buffers
        assertThat(sender.send(frame(200, 10))).isTrue();
        assertThat(stream.writers).doesNotContain(Thread.currentThread());
    }

    @Test
    void sendsNothingAfterProtocolError() throws Exception {
        PeerFrameSender sender = open(new PeerFrameSender(flow));
        assertThat(sender.enqueue(PeerFrame.withReason(FrameType.PROTOCOL_ERROR, 0, 77, "no")))
                .isTrue();
        for (Thread writer : stream.started) {
            writer.join();
        }
        assertThat(sender.send(frame(78, 10))).isTrue();
        assertThat(stream.writtenIds()).endsWith(77L);
    }

    @Test
    void queuesUpToCapacityUntilConnectionOpens() throws Exception {
        PeerFrameSender sender = new PeerFrameSender(flow);
        for (int id = 0; id < PeerFrameSender.QUEUE_CAPACITY; id++) {
            assertThat(sender.send(frame(id, 1))).isTrue();
        }
        assertThat(sender.send(frame(9_999, 1))).isFalse();
        start(sender);
        stream.await(PeerFrameSender.QUEUE_CAPACITY - 1);
        assertThat(stream.writtenIds()).isSorted().hasSize(PeerFrameSender.QUEUE_CAPACITY);
    }

    /** Starts the writer thread and waits until it is idle. */
    private PeerFrameSender open(PeerFrameSender sender) throws Exception {
        Thread writer = start(sender);
        assertThat(sender.enqueue(frame(1, 10))).isTrue();
        stream.await(1);
        while (writer.getState() != Thread.State.WAITING) {
            Thread.sleep(1);
        }
        return sender;
    }

    private Thread start(PeerFrameSender sender) {
        Thread writer =
                Thread.ofPlatform()
                        .daemon()
                        .start(() -> {
                            try {
                                sender.runWriter(stream);
                            } catch (IOException | InterruptedException e) {
                                Thread.currentThread().interrupt();
                            }
                        });
        stream.started.add(writer);
        return writer;
    }

    private static PeerFrame frame(long id, int length) {
        return PeerFrame.of(FrameType.ONE_WAY, 1, id, new byte[length]);
    }

    /** A stream that records the writing threads, and blocks when it runs out of permits. */
    private static final class RecordingStream extends OutputStream {
        final Semaphore writePermits = new Semaphore(1_000_000);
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
                writePermits.acquire();
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
            synchronized (this) {
                writers.add(Thread.currentThread());
                bytes.write(buffer, offset, length);
                notifyAll();
            }
        }

        /** Returns the IDs of the completely written frames, in order. */
        synchronized List<Long> writtenIds() throws IOException {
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
            while (!writtenIds().contains(id)) {
                wait();
            }
        }
    }
}
