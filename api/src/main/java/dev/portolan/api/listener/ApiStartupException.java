package dev.portolan.api.listener;

/** Thrown when the Kubernetes API server or the gRPC server cannot open its port. */
public final class ApiStartupException extends RuntimeException {
    public ApiStartupException(String message, Throwable cause) {
        super(message, cause);
    }
}
