package dev.portolan.api.protocol;

/** The rejection of an API request, with the Status to send to the client. */
public final class ApiException extends RuntimeException {
    private final transient FailureStatus status;

    public ApiException(FailureStatus status) {
        super(status.message());
        this.status = status;
    }

    public ApiException(int code, String reason, String message) {
        this(new FailureStatus(code, reason, message));
    }

    public FailureStatus status() {
        return status;
    }
}
