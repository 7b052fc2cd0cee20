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

    /**
     * @param failure the start of the message after a timeout
     */
    static void until(Duration timeout, String failure, Check check) throws IOException {
        long startNanos = System.nanoTime();
        try {
            while (!check.holds()) {
                if (System.nanoTime() - startNanos > timeout.toNanos()) {
                    throw new IOException(failure + " within " + timeout.toSeconds() + " s");
                }
                Thread.sleep(POLL_INTERVAL);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(failure + " before an interrupt");
        }
    }
}
