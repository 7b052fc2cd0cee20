package dev.portolan.api.kube.protocol;

/**
 * The rejection of an API request, with the Status to send to the client.
 */
public final class ApiException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Failure failure;

    public ApiException(Failure failure) {
        super(failure.message());
        this.failure = failure;
    }

    public Failure failure() {
        return failure;
    }
}
