package dev.portolan.chaos.control;

import dev.portolan.model.net.HostPort;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/** The load of a soak test: writers that overwrite a fixed set of keys at a constant rate. */
final class SteadyLoad {
    private static final int WRITERS = 8;
    private static final int KEYS_PER_WRITER = 50;
    private static final String VALUE = "x".repeat(4_000);
    private static final Duration WRITE_INTERVAL = Duration.ofMillis(40);
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Duration STOP_TIMEOUT = Duration.ofMinutes(1);

    private final List<HostPort> clientAddresses;
    private final List<Thread> threads = new ArrayList<>();
    private final AtomicLong written = new AtomicLong();
    private final AtomicLong failed = new AtomicLong();
    private volatile boolean stopped;

    SteadyLoad(List<HostPort> clientAddresses) {
        this.clientAddresses = List.copyOf(clientAddresses);
    }

    void start() {
        for (int i = 0; i < WRITERS; i++) {
            int writer = i;
            threads.add(Thread.ofVirtual().start(() -> run(writer)));
        }
    }

    /** Returns the number of acknowledged writes. */
    long written() {
        return written.get();
    }

    /** Returns the number of writes that were not acknowledged. */
    long failed() {
        return failed.get();
    }

    void stop() throws InterruptedException {
        stopped = true;
        for (Thread thread : threads) {
            if (!thread.join(STOP_TIMEOUT)) {
                throw new IllegalStateException("a writer did not stop in time");
            }
        }
    }

    private void run(int writer) {
        long nextWriteNanos = System.nanoTime();
        for (int count = 0; !stopped; ) {
            try (LineProtocolClient client =
                    new LineProtocolClient(
                            clientAddresses.get((writer + count) % clientAddresses.size()),
                            TIMEOUT)) {
                for (boolean succeeded = true; succeeded && !stopped; count++) {
                    succeeded = write(client, writer + "-" + count % KEYS_PER_WRITER);
                    nextWriteNanos =
                            Math.max(
                                    nextWriteNanos + WRITE_INTERVAL.toNanos(),
                                    System.nanoTime() - WRITE_INTERVAL.toNanos());
                    Thread.sleep(Duration.ofNanos(Math.max(0, nextWriteNanos - System.nanoTime())));
                }
            } catch (IOException e) {
                failed.incrementAndGet();
                count++;
                LockSupport.parkNanos(WRITE_INTERVAL.toNanos());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    private boolean write(LineProtocolClient client, String key) throws IOException {
        String response = client.call("put " + key + " " + VALUE).getFirst();
        if (response.equals("missing")) {
            response = client.call("create " + key + " " + VALUE).getFirst();
        }
        boolean succeeded = response.equals("written");
        (succeeded ? written : failed).incrementAndGet();
        return succeeded;
    }
}
