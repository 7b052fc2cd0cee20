package dev.portolan.members.observe;

/** The sign of life in the latest probe of a member, without any damping. */
public enum Contact {
    /** The probe succeeded. */
    ANSWERING,
    /** The API server refused the probe, which proves that the member is up. */
    REFUSING,
    /** The probe found no sign that the member can run pods. */
    NONE,
    /** No probe was sent. */
    NOT_PROBED
}
