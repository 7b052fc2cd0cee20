package dev.portolan.replication.node;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;

/**
 * A bounded wait for a state of the kernel or the watchdog, neither of which notifies the agent.
 */
final class NodeWait {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(2);

    interface Check {
        boolean holds() throws IOException;
    }

    private NodeWait() {}

    static void until(Duration timeout, String failure, Check check) throws IOException {
        until(timeout, failure, "", check);
    }

    /**
     * @param failure the start of the message after a timeout
     * @param remedy its end, or empty
     */
    static void until(Duration timeout, String failure, String remedy, Check check)
            throws IOException {
        long startNanos = System.nanoTime();
        try {
            while (!check.holds()) {
                if (System.nanoTime() - startNanos > timeout.toNanos()) {
                    String message = failure + " within " + timeout.toSeconds() + " s";
                    throw new IOException(remedy.isEmpty() ? message : message + "; " + remedy);
                }
                Thread.sleep(POLL_INTERVAL);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(failure + " before an interrupt");
        }
    }
}
