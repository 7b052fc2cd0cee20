package dev.portolan.cli.client;

import java.util.Objects;

/** An expected failure of a command. The command line prints its message without a stack trace. */
public final class ClientException extends RuntimeException {
    /** The kind of a failure, which tells whether the request can have had an effect. */
    public enum Reason {
        /** The input is invalid, or the server rejected the request. */
        REJECTED,
        /** The request did not reach a server that could execute it. */
        UNREACHABLE,
        /** The request timed out or its connection broke, so it may have taken effect. */
        NO_RESULT,
        /** The change was accepted, and did not complete within the command's timeout. */
        UNFINISHED
    }

    private final Reason reason;

    public ClientException(String message) {
        this(Reason.REJECTED, message);
    }

    public ClientException(String message, Throwable cause) {
        this(Reason.REJECTED, message, cause);
    }

    public ClientException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    public ClientException(Reason reason, String message, Throwable cause) {
        super(withDetail(message, cause), cause);
        this.reason = reason;
    }

    private static String withDetail(String message, Throwable cause) {
        String detail =
                Objects.requireNonNullElse(cause.getMessage(), cause.getClass().getSimpleName());
        return message.startsWith(detail) ? message : message + " (" + detail + ")";
    }

    public Reason reason() {
        return reason;
    }
}
