package dev.portolan.simulator.cluster;

import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Pauses and resumes the threads of a simulated member cluster, like SIGSTOP and SIGCONT. Threads
 * do their work in steps; a pause lets the steps in flight finish and blocks new ones. Clocks keep
 * running. Thread-safe.
 */
public final class PauseLock {
    /** The maximum time that a pause waits for steps in flight. */
    private static final Duration PAUSE_TIMEOUT = Duration.ofSeconds(2);

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private boolean running = true; // guarded by lock
    private int stepsInFlight; // guarded by lock

    public boolean isRunning() {
        lock.lock();
        try {
            return running;
        } finally {
            lock.unlock();
        }
    }

    /** Blocks while the member is paused. */
    public void awaitRunning() throws InterruptedException {
        lock.lockInterruptibly();
        try {
            while (!running) {
                changed.await();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Waits until the member is running, then runs one step. */
    public void runStep(Runnable step) throws InterruptedException {
        lock.lockInterruptibly();
        try {
            while (!running) {
                changed.await();
            }
            stepsInFlight++;
        } finally {
            lock.unlock();
        }
        try {
            step.run();
        } finally {
            lock.lock();
            try {
                stepsInFlight--;
                changed.signalAll();
            } finally {
                lock.unlock();
            }
        }
    }

    /**
     * Blocks new steps and waits for those in flight.
     *
     * @return false if some are still running after the timeout
     */
    public boolean pause() throws InterruptedException {
        lock.lockInterruptibly();
        try {
            running = false;
            long remainingNanos = PAUSE_TIMEOUT.toNanos();
            while (stepsInFlight > 0 && remainingNanos > 0) {
                remainingNanos = changed.awaitNanos(remainingNanos);
            }
            return stepsInFlight == 0;
        } finally {
            lock.unlock();
        }
    }

    /** Unblocks the waiting steps. */
    public void resume() {
        lock.lock();
        try {
            running = true;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
