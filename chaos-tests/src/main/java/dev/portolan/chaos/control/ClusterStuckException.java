package dev.portolan.chaos.control;

/** Thrown when the cluster does not reach an expected state in time. */
final class ClusterStuckException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ClusterStuckException(String message) {
        super(message);
    }
}
