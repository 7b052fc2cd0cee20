package dev.portolan.chaos.control;

/**
 * Thrown when the cluster does not reach an expected state in time.
 */
final class StuckException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    StuckException(String message) {
        super(message);
    }
}
