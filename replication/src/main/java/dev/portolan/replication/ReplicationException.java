package dev.portolan.replication;

/**
 * A retryable failure of a disk, a peer agent or an API during replication. The message names the
 * operation and the object.
 */
public final class ReplicationException extends RuntimeException {
    public ReplicationException(String message) {
        super(message);
    }

    public ReplicationException(String message, Throwable cause) {
        super(message + ": " + cause.getMessage(), cause);
    }
}
