package dev.portolan.control.peer;

/**
 * Thrown when bytes from a peer or a file cannot be decoded.
 */
public final class MalformedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public MalformedException(String message) {
        super(message);
    }

    public MalformedException(String message, Throwable cause) {
        super(message, cause);
    }
}
