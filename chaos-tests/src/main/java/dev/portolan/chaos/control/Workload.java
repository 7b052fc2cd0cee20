package dev.portolan.chaos.control;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * The concurrent clients of a round, which run random operations until they are stopped.
 */
final class Workload {
    private static final int CLIENTS = 8;
    private static final Duration ENDING = Duration.ofMinutes(1);

    private final Notes notes;
    private final Function<RandomGenerator, Network.Address> door;
    private final SplittableRandom random;
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean ended;

    /**
 * Creates the workload without starting it.
 * @param door picks the node for each new connection
 */
    Workload(Notes notes, Function<RandomGenerator, Network.Address> door, long seed) {
        this.notes = notes;
        this.door = door;
        this.random = new SplittableRandom(seed);
    }

    /**
 * Creates the registers and lists, then starts the clients.
 */
    void begin() throws InterruptedException {
        try (Client first = new Client("c0", door, random.split(), notes)) {
            for (int i = 0; i < Client.REGISTERS; i++) {
                create(first, "register-" + i);
            }
            for (int i = 0; i < Client.LISTS; i++) {
                create(first, "list-" + i);
            }
        }
        for (int i = 1; i <= CLIENTS; i++) {
            Client client = new Client("c" + i, door, random.split(), notes);
            SplittableRandom pauses = random.split();
            threads.add(Thread.ofVirtual().start(() -> run(client, pauses)));
        }
    }

    /**
 * Waits until {@code writes} further writes are acknowledged.
 */
    void awaitMore(int writes, Duration patience) throws InterruptedException {
        int target = notes.acknowledgedCount() + writes;
        long end = System.nanoTime() + patience.toNanos();
        while (notes.acknowledgedCount() < target) {
            if (System.nanoTime() > end) {
                throw new StuckException(
                        "only %d of %d writes were acknowledged in %s"
                                .formatted(
                                        writes - (target - notes.acknowledgedCount()),
                                        writes,
                                        patience));
            }
            Thread.sleep(20);
        }
    }

    /**
 * Counts the acknowledged writes that were invoked after a {@link System#nanoTime} value.
 */
    int acknowledgedSince(long moment) {
        return (int)
                notes.acknowledged().stream().filter(write -> write.invoked() - moment > 0).count();
    }

    /**
 * Stops the clients after their current operation, then reads every register and list once more.
 */
    void end() throws InterruptedException {
        ended = true;
        for (Thread thread : threads) {
            if (!thread.join(ENDING)) {
                throw new IllegalStateException("a client did not stop in time");
            }
        }
        try (Client last = new Client("last", door, random.split(), notes)) {
            last.readEverything();
        }
    }

    private void run(Client client, SplittableRandom pauses) {
        try (client) {
            while (!ended) {
                client.act();
                Thread.sleep(pauses.nextInt(5, 30));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void create(Client client, String key) throws InterruptedException {
        for (int tries = 0; !client.create(key); tries++) {
            if (tries > 50) {
                throw new StuckException(key + " cannot be created");
            }
            Thread.sleep(100);
        }
    }
}
