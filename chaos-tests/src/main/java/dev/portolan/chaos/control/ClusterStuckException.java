package dev.portolan.chaos.control;

/** Thrown when the cluster does not reach an expected state in time. */
final class ClusterStuckException extends RuntimeException {
    ClusterStuckException(String message) {
        super(message);
    }
}
