package dev.portolan.members.connect;

/**
 * The evidence from the latest health probe that a member cluster is alive. Unlike the Ready
 * condition, it has no timeout or flap damping.
 */
public enum ProbeLiveness {
    /** The probe succeeded. */
    ANSWERING,
    /** The API server responded with an error, which proves that the member is up. */
    REFUSING,
    /** The probe found no sign that the member can run pods. */
    NONE,
    /** No probe was sent. */
    NOT_PROBED
}
