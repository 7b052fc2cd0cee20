package dev.portolan.chaos.control;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;

/**
 * A client that grows the Raft log by overwriting a few keys with large values. Not thread-safe.
 */
final class Bulk implements AutoCloseable {
    private static final int KEYS = 4;
    private static final int VALUE_BYTES = 200_000;
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration IN_ALL = Duration.ofMinutes(5);

    /**
 * Finds the client address of the leader, which handles large writes best.
 */
    interface Door {
        Network.Address find() throws InterruptedException;
    }

    private final Door door;
    private final long end = System.nanoTime() + IN_ALL.toNanos();
    private @Nullable DoorClient connection;

    /**
 * Creates a writer that connects on first use.
 * @param door called again after each failed write
 */
    Bulk(Door door) {
        this.door = door;
    }

    /**
 * Writes until at least {@code bytes} are acknowledged, then resets the keys to small values.
 */
    void write(long bytes) throws IOException, InterruptedException {
        for (int key = 0; key < KEYS; key++) {
            write("create", key, "small");
        }
        for (int i = 0; i * (long) VALUE_BYTES < bytes; i++) {
            write("put", i % KEYS, Integer.toString(i % 10).repeat(VALUE_BYTES));
        }
        for (int key = 0; key < KEYS; key++) {
            write("put", key, "small");
        }
    }

    @Override
    public void close() throws IOException {
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }

    private void write(String how, int key, String value) throws IOException, InterruptedException {
        String last = "the deadline passed before the first attempt";
        while (System.nanoTime() < end) {
            try {
                if (connection == null) {
                    connection = new DoorClient(door.find(), PATIENCE);
                }
                last = connection.ask(how + " bulk-" + key + " " + value).getFirst();
                if (last.equals("written") || last.equals("exists")) {
                    return;
                }
            } catch (IOException e) {
                last = e.toString();
            }
            close();
            Thread.sleep(100);
        }
        throw new StuckException("a large write did not succeed in time; last response: " + last);
    }
}
