package dev.portolan.propagation.runtime;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * A wake-up signal for one loop. Any thread may raise it; several raises coalesce into one wake-up.
 */
final class LoopSignal {
    private final Semaphore raised = new Semaphore(0);

    void raise() {
        raised.release();
    }

    /**
     * Waits for the signal and clears it. Returns immediately if it was raised since the last call.
     *
     * @return false on timeout
     * @throws InterruptedException if the thread is interrupted
     */
    boolean await(Duration timeout) throws InterruptedException {
        boolean woken = raised.tryAcquire(timeout.toMillis(), TimeUnit.MILLISECONDS);
        raised.drainPermits();
        return woken;
    }
}
