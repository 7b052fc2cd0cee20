package dev.portolan.control.store.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.control.raft.disk.MemoryDisk;
import dev.portolan.control.store.log.LogIndex;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;

@Timeout(60)
class BackgroundSnapshotWriterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final MemoryDisk disk = new MemoryDisk();
    private final SnapshotDirectory files = new SnapshotDirectory(disk, 16);
    private final BackgroundSnapshotWriter writer = new BackgroundSnapshotWriter(files);

    @AfterEach
    void close() {
        writer.close();
    }

    @Test
    void closeWaitsForInterruptedWriteToCleanUp() throws IOException {
        var started = new CountDownLatch(1);
        writer.submit(
                new LogIndex(5),
                _ -> {
                    started.countDown();
                    await(new CountDownLatch(1));
                });
        await(started);

        writer.close();

        assertThat(disk.listFiles()).isEmpty();
    }

    @Test
    void submitDoesNotWaitForDisk() {
        CountDownLatch diskReady = new CountDownLatch(1);
        writer.submit(
                new LogIndex(5),
                target -> {
                    await(diskReady);
                    target.write(1);
                });
        assertThat(files.indexes()).isEmpty();
        assertThatThrownBy(() -> writer.awaitWritten(Duration.ofMillis(1)))
                .isInstanceOf(SnapshotException.class)
                .hasMessageContaining("too slow");

        diskReady.countDown();
        writer.awaitWritten(TIMEOUT);
        assertThat(files.indexes()).containsExactly(new LogIndex(5));
    }

    @Test
    void keepsTwoNewestSnapshots() {
        for (int index = 1; index <= 5; index++) {
            byte[] content = {(byte) index};
            writer.submit(new LogIndex(index), target -> target.write(content));
        }
        writer.awaitWritten(TIMEOUT);

        assertThat(files.indexes()).containsExactly(new LogIndex(4), new LogIndex(5));
    }

    @Test
    void awaitWrittenReportsWriteFailure() {
        writer.submit(
                new LogIndex(5),
                target -> {
                    throw new IOException("no space left on device");
                });

        assertThatThrownBy(() -> writer.awaitWritten(TIMEOUT))
                .isInstanceOf(SnapshotException.class)
                .hasMessageContaining("no space left on device");
    }

    private static void await(CountDownLatch latch) throws IOException {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IOException(e);
        }
    }
}
