package dev.portolan.control.raft.disk;

/** The startup error for a node whose log is corrupt or incomplete, with recovery instructions. */
public final class LogCorruption {
    private LogCorruption() {}

    /**
     * Returns the exception to throw.
     *
     * @param problem the damage that was found
     */
    public static IllegalStateException exception(String problem) {
        return new IllegalStateException(
                problem
                        + ". This node must not take part, because the other nodes rely on the data"
                        + " it has lost. If a majority of the other nodes has the log, remove this"
                        + " node from the control cluster, empty its data directory and add it"
                        + " again. Otherwise restore the newest backup");
    }
}
