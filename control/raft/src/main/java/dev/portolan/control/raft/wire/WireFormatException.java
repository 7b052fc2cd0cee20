package dev.portolan.control.raft.wire;

/** Thrown when bytes from a peer or a file cannot be decoded. */
public final class WireFormatException extends RuntimeException {
    public WireFormatException(String message) {
        super(message);
    }

    public WireFormatException(String message, Throwable cause) {
        super(message, cause);
    }
}
