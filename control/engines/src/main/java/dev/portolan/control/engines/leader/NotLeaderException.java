package dev.portolan.control.engines.leader;

/**
 * Thrown when a request reaches a node that is not the leader. The request had no effect and can be
 * retried.
 */
public final class NotLeaderException extends RuntimeException {
    public NotLeaderException() {
        super("this node is not the leader");
    }
}
