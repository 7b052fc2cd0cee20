package dev.portolan.model.resource;

/** A failed or timed-out operation of the {@link ResourceStore}. */
public final class StoreException extends RuntimeException {
    /** The cause of the failure, which determines whether a retry is safe. */
    public enum Reason {
        /** No leader or quorum was available in time. The operation had no effect. */
        UNAVAILABLE,
        /** A write timed out and may or may not take effect. Check the state before retrying it. */
        AMBIGUOUS,
        /** The requested revision has been compacted (HTTP 410). */
        EXPIRED,
        /** The write exceeds the store's maximum size. */
        TOO_LARGE,
        /** The store is closed. */
        CLOSED,
        /** The write would exceed a storage limit and had no effect. */
        QUOTA_EXCEEDED
    }

    private final Reason reason;

    public StoreException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    public StoreException(Reason reason, String message, Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }

    /** Returns true if a write has failed because of its own size, and not of the store's state. */
    public boolean isRefusal() {
        return reason() == Reason.QUOTA_EXCEEDED || reason() == Reason.TOO_LARGE;
    }
}
