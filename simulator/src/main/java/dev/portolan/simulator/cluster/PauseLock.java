package dev.portolan.simulator.cluster;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Pauses and resumes the threads of a simulated member cluster, like SIGSTOP and SIGCONT. Threads
 * do their work in steps; a pause lets the steps in flight finish and blocks new ones. Clocks keep
 * running. Thread-safe.
 */
public final class PauseLock {
    /** The maximum time that a pause waits for steps in flight. */
    private static final Duration PAUSE_TIMEOUT = Duration.ofSeconds(2);

    private boolean running = true; // guarded by this
    private int stepsInFlight; // guarded by this

    public synchronized boolean isRunning() {
        return running;
    }

    /** Blocks while the member is paused. */
    public synchronized void awaitRunning() throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        while (!running) {
            wait();
        }
    }

    /** Waits until the member is running, then runs one step. */
    public void runStep(Runnable step) throws InterruptedException {
        synchronized (this) {
            awaitRunning();
            stepsInFlight++;
        }
        try {
            step.run();
        } finally {
            synchronized (this) {
                stepsInFlight--;
                notifyAll();
            }
        }
    }

    /**
     * Blocks new steps and waits for those in flight.
     *
     * @return false if some are still running after the timeout
     */
    public synchronized boolean pause() throws InterruptedException {
        running = false;
        long deadlineNanos = System.nanoTime() + PAUSE_TIMEOUT.toNanos();
        while (stepsInFlight > 0 && deadlineNanos - System.nanoTime() > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, deadlineNanos - System.nanoTime());
        }
        return stepsInFlight == 0;
    }

    /** Unblocks the waiting steps. */
    public synchronized void resume() {
        running = true;
        notifyAll();
    }
}
