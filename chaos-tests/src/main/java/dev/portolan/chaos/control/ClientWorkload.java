package dev.portolan.chaos.control;

import dev.portolan.model.net.HostPort;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** The concurrent clients of a round, which run random operations until they are stopped. */
final class ClientWorkload {
    private static final int CLIENTS = 8;
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(1);

    private final ClientHistory history;
    private final Function<RandomGenerator, HostPort> addressPicker;
    private final SplittableRandom random;
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean stopped;

    /**
     * Creates the workload without starting it.
     *
     * @param addressPicker picks the node for each new connection
     */
    ClientWorkload(
            ClientHistory history, Function<RandomGenerator, HostPort> addressPicker, long seed) {
        this.history = history;
        this.addressPicker = addressPicker;
        this.random = new SplittableRandom(seed);
    }

    /** Creates the registers and lists, then starts the clients. */
    void start() throws InterruptedException {
        try (RecordingClient setupClient =
                new RecordingClient("c0", addressPicker, random.split(), history)) {
            for (int i = 0; i < RecordingClient.REGISTERS; i++) {
                create(setupClient, "register-" + i);
            }
            for (int i = 0; i < RecordingClient.LISTS; i++) {
                create(setupClient, "list-" + i);
            }
        }
        for (int i = 1; i <= CLIENTS; i++) {
            RecordingClient client =
                    new RecordingClient("c" + i, addressPicker, random.split(), history);
            SplittableRandom pauseRandom = random.split();
            threads.add(Thread.ofVirtual().start(() -> run(client, pauseRandom)));
        }
    }

    /** Waits until {@code writes} further writes are acknowledged. */
    void awaitMoreWrites(int writes, Duration timeout) throws InterruptedException {
        int target = history.acknowledgedCount() + writes;
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (history.acknowledgedCount() < target) {
            if (System.nanoTime() > deadlineNanos) {
                int acknowledged = writes - (target - history.acknowledgedCount());
                throw new ClusterStuckException(
                        "only %d of %d writes were acknowledged in %s"
                                .formatted(acknowledged, writes, timeout));
            }
            Thread.sleep(20);
        }
    }

    /** Counts the acknowledged writes that were invoked after a {@link System#nanoTime} value. */
    int acknowledgedSince(long sinceNanos) {
        return (int)
                history.acknowledged().stream()
                        .filter(write -> write.invokedNanos() - sinceNanos > 0)
                        .count();
    }

    /**
     * Stops the clients after their current operation, then reads every register and list once
     * more. Later calls do nothing.
     */
    void stop() throws InterruptedException {
        if (stopped) {
            return;
        }
        stopped = true;
        for (Thread thread : threads) {
            if (!thread.join(STOP_TIMEOUT)) {
                throw new IllegalStateException("a client did not stop in time");
            }
        }
        try (RecordingClient finalReader =
                new RecordingClient("last", addressPicker, random.split(), history)) {
            finalReader.readAll();
        }
    }

    private void run(RecordingClient client, SplittableRandom pauseRandom) {
        try (client) {
            while (!stopped) {
                client.runRandomOperation();
                Thread.sleep(pauseRandom.nextInt(5, 30));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void create(RecordingClient client, String key) throws InterruptedException {
        for (int attempts = 0; !client.create(key); attempts++) {
            if (attempts > 50) {
                throw new ClusterStuckException(key + " cannot be created");
            }
            Thread.sleep(100);
        }
    }
}
