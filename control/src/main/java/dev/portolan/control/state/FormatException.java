package dev.portolan.control.state;

/**
 * A failure to decode a stored command or snapshot, because it is corrupt or was written by a newer version.
 */
public final class FormatException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public FormatException(String message) {
        super(message);
    }

    public FormatException(String message, Throwable cause) {
        super(message, cause);
    }
}
