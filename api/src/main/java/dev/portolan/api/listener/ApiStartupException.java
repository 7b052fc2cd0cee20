package dev.portolan.api.listener;

/** Thrown when the Kubernetes API server or the gRPC server cannot open its port. */
public final class ApiStartupException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ApiStartupException(String message, Throwable cause) {
        super(message, cause);
    }
}
