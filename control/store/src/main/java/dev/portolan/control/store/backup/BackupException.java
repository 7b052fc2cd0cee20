package dev.portolan.control.store.backup;

/**
 * A failure to create, read or restore a backup. The message names the file, the cause and the
 * remedy.
 */
public final class BackupException extends RuntimeException {
    public BackupException(String message) {
        super(message);
    }

    public BackupException(String message, Throwable cause) {
        super(message, cause);
    }
}
