package dev.portolan.replication.agent;

/**
 * A hook through which the simulator blocks the volume agent while its member cluster is paused.
 */
@FunctionalInterface
public interface Running {
    /**
 * A barrier that never blocks.
 */
    Running ALWAYS = () -> {};

    /**
 * Blocks until the member is running.
 */
    void await() throws InterruptedException;
}
