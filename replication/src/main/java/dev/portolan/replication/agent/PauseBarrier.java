package dev.portolan.replication.agent;

/**
 * A hook through which the simulator blocks the volume agent while its member cluster is paused.
 */
@FunctionalInterface
public interface PauseBarrier {
    /** A barrier that never blocks. */
    PauseBarrier NEVER_PAUSED = () -> {};

    /** Blocks until the member is running. */
    void await() throws InterruptedException;
}
