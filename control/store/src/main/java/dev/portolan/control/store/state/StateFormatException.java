package dev.portolan.control.store.state;

/**
 * A failure to decode a stored command or snapshot, because it is corrupt or was written by a newer
 * version.
 */
public final class StateFormatException extends RuntimeException {
    public StateFormatException(String message) {
        super(message);
    }

    public StateFormatException(String message, Throwable cause) {
        super(message, cause);
    }
}
