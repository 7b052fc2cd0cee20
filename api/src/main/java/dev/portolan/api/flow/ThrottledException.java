package dev.portolan.api.flow;

import java.time.Duration;

/**
 * Thrown when flow control rejects a request. Has no stack trace, because a flood produces many of
 * these.
 */
public final class ThrottledException extends RuntimeException {
    /** The delay before a rejection is sent, which slows down clients that retry immediately. */
    public static final Duration RESPONSE_DELAY = Duration.ofSeconds(1);

    private final int retryAfterSeconds;

    ThrottledException(String reason, int retryAfterSeconds) {
        super(reason + "; try again in " + retryAfterSeconds + " s", null, false, false);
        this.retryAfterSeconds = retryAfterSeconds;
    }

    public int retryAfterSeconds() {
        return retryAfterSeconds;
    }
}
