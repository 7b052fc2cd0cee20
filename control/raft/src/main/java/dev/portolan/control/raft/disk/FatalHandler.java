package dev.portolan.control.raft.disk;

/**
 * A callback that stops the process when continuing could lose or corrupt acknowledged writes. It
 * may be called more than once.
 */
@FunctionalInterface
public interface FatalHandler {
    /**
     * Stops the process.
     *
     * @param message a one-sentence description of the failure
     */
    void stop(String message, Throwable cause);
}
