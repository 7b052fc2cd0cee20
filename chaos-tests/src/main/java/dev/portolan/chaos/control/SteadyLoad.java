package dev.portolan.chaos.control;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The load of a soak test: writers that overwrite a fixed set of keys at a constant rate.
 */
final class SteadyLoad {
    private static final int WRITERS = 8;
    private static final int KEYS_EACH = 50;
    private static final String VALUE = "x".repeat(4_000);
    private static final Duration EACH = Duration.ofMillis(40);
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final Duration ENDING = Duration.ofMinutes(1);

    private final List<Network.Address> doors;
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicLong written = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private volatile boolean ended;

    SteadyLoad(List<Network.Address> doors) {
        this.doors = List.copyOf(doors);
    }

    void begin() {
        for (int i = 0; i < WRITERS; i++) {
            int writer = i;
            threads.add(Thread.ofVirtual().start(() -> run(writer)));
        }
    }

    /**
 * Returns the number of acknowledged writes.
 */
    long written() {
        return written.get();
    }

    /**
 * Returns the number of writes that were not acknowledged.
 */
    long failed() {
        return failed.get();
    }

    void end() throws InterruptedException {
        ended = true;
        for (Thread thread : threads) {
            if (!thread.join(ENDING)) {
                throw new IllegalStateException("a writer did not stop in time");
            }
        }
    }

    private void run(int writer) {
        long next = System.nanoTime();
        for (int count = 0; !ended; ) {
            try (DoorClient client =
                    new DoorClient(doors.get((writer + count) % doors.size()), PATIENCE)) {
                for (boolean fine = true; fine && !ended; count++) {
                    fine = write(client, writer + "-" + count % KEYS_EACH);
                    next = Math.max(next + EACH.toNanos(), System.nanoTime() - EACH.toNanos());
                    Thread.sleep(Duration.ofNanos(Math.max(0, next - System.nanoTime())));
                }
            } catch (IOException e) {
                failed.incrementAndGet();
                count++;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    private boolean write(DoorClient client, String key) throws IOException {
        String answer = client.ask("put " + key + " " + VALUE).getFirst();
        if (answer.equals("missing")) {
            answer = client.ask("create " + key + " " + VALUE).getFirst();
        }
        boolean fine = answer.equals("written");
        (fine ? written : failed).incrementAndGet();
        return fine;
    }
}
