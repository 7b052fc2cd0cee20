package dev.portolan.model.cluster;

import dev.portolan.model.resource.MessageText;

/** A failed request to a member cluster. The message is abbreviated, since it quotes the member. */
public final class MemberException extends RuntimeException {
    public enum Reason {
        /** The request timed out, the connection failed, or the member is unknown. */
        UNREACHABLE,
        /**
         * The member's API server was overloaded or failed. A write may still have taken effect.
         */
        SERVER_ERROR,
        /** The member's API server refused the object; the message says why. */
        REFUSED,
        /** The member's API server found the object or its change invalid (HTTP 422). */
        INVALID,
        /** The member has an object of that name which this federation does not manage. */
        NOT_OWNED,
        /** The request was not sent, because the control cluster is paused. */
        PAUSED,
        /** A leader with a higher Raft term has already written the object. */
        FENCED
    }

    private final Reason reason;

    public MemberException(ClusterName member, Reason reason, String message) {
        super(MessageText.abbreviateMiddle(member + ": " + message));
        this.reason = reason;
    }

    public MemberException(ClusterName member, Reason reason, String message, Throwable cause) {
        super(MessageText.abbreviateMiddle(member + ": " + message), cause);
        this.reason = reason;
    }

    private MemberException(MemberException cause, Reason reason) {
        super(cause.getMessage(), cause);
        this.reason = reason;
    }

    public MemberException withReason(Reason other) {
        return new MemberException(this, other);
    }

    public static MemberException unreachable(ClusterName member, String message) {
        return new MemberException(member, Reason.UNREACHABLE, message);
    }

    public static MemberException refused(ClusterName member, String message) {
        return new MemberException(member, Reason.REFUSED, message);
    }

    public Reason reason() {
        return reason;
    }
}
