package dev.portolan.api;

/**
 * Thrown when the Kubernetes API server or the gRPC server cannot open its port.
 */
public final class ApiServerException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ApiServerException(String message, Throwable cause) {
        super(message, cause);
    }
}
