package dev.portolan.control.store.snapshot;

/**
 * A failure to write, read or fetch a snapshot. The message names the snapshot, the cause and the
 * remedy.
 */
public final class SnapshotException extends RuntimeException {
    public SnapshotException(String message) {
        super(message);
    }

    public SnapshotException(String message, Throwable cause) {
        super(message, cause);
    }
}
