package dev.portolan.chaos.control;

import dev.portolan.model.net.HostPort;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;

/**
 * A client that grows the Raft log by overwriting a few keys with large values. Not thread-safe.
 */
final class BulkWriter implements AutoCloseable {
    private static final int KEYS = 4;
    private static final int VALUE_BYTES = 200_000;
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration TOTAL_TIMEOUT = Duration.ofMinutes(5);

    /** Finds the client address of the leader, which handles large writes best. */
    interface LeaderLocator {
        HostPort find() throws InterruptedException;
    }

    private final LeaderLocator leaderLocator;
    private final long deadlineNanos = System.nanoTime() + TOTAL_TIMEOUT.toNanos();
    private @Nullable LineProtocolClient connection;

    /**
     * Creates a writer that connects on first use.
     *
     * @param leaderLocator called again after each failed write
     */
    BulkWriter(LeaderLocator leaderLocator) {
        this.leaderLocator = leaderLocator;
    }

    /**
     * Writes until at least {@code bytes} are acknowledged, then resets the keys to small values.
     */
    void write(long bytes) throws IOException, InterruptedException {
        for (int key = 0; key < KEYS; key++) {
            writeWithRetry("create", key, "small");
        }
        for (int i = 0; i * (long) VALUE_BYTES < bytes; i++) {
            writeWithRetry("put", i % KEYS, Integer.toString(i % 10).repeat(VALUE_BYTES));
        }
        for (int key = 0; key < KEYS; key++) {
            writeWithRetry("put", key, "small");
        }
    }

    @Override
    public void close() throws IOException {
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }

    private void writeWithRetry(String command, int key, String value)
            throws IOException, InterruptedException {
        String lastResponse = "the deadline passed before the first attempt";
        while (System.nanoTime() < deadlineNanos) {
            try {
                if (connection == null) {
                    connection = new LineProtocolClient(leaderLocator.find(), REQUEST_TIMEOUT);
                }
                lastResponse = connection.call(command + " bulk-" + key + " " + value).getFirst();
                if (lastResponse.equals("written") || lastResponse.equals("exists")) {
                    return;
                }
            } catch (IOException e) {
                lastResponse = e.toString();
            }
            close();
            Thread.sleep(100);
        }
        throw new ClusterStuckException(
                "a large write did not succeed in time; last response: " + lastResponse);
    }
}
