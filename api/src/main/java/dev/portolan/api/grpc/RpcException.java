package dev.portolan.api.grpc;

import dev.portolan.api.protocol.ApiException;

import java.util.function.Supplier;

/**
 * Thrown to reject a gRPC call. The message is sent to the client, and the reason determines the
 * status code.
 */
public final class RpcException extends RuntimeException {
    /** The category of the error. {@link GrpcStatusMapper} maps it to a gRPC status code. */
    public enum Reason {
        /** The request is malformed, or fails validation or admission. */
        INVALID,
        /** The object does not exist. */
        NOT_FOUND,
        /** The object already exists. */
        EXISTS,
        /** No policy selects the object. */
        NOT_SELECTED,
        /** The credentials are no longer valid. */
        UNAUTHENTICATED,

        /** The caller lacks a required permission. */
        FORBIDDEN,
        /** The request conflicts with the current state or a concurrent change. */
        CONFLICT,
        /** The membership change would endanger the control cluster. */
        UNSAFE,
        /** The scheduler did not decide in time. The request may still take effect. */
        UNDECIDED,
        /** The client reads too slowly, or too many calls are in flight. */
        OVERLOADED
    }

    private final Reason reason;

    public RpcException(Reason reason, String message) {
        super(message);
        this.reason = reason;
    }

    /** Converts an error of the Kubernetes API. */
    static RpcException from(ApiException error) {
        Reason reason =
                switch (error.status().code()) {
                    case 403 -> Reason.FORBIDDEN;
                    case 404 -> Reason.NOT_FOUND;
                    case 409 -> Reason.CONFLICT;
                    default -> Reason.INVALID;
                };
        return new RpcException(reason, error.status().message());
    }

    static RpcException invalid(String message) {
        return new RpcException(Reason.INVALID, message);
    }

    /** Builds a value from request fields, and reports a rejected argument as invalid. */
    static <T> T validated(Supplier<T> constructor) {
        try {
            return constructor.get();
        } catch (IllegalArgumentException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
    }

    public Reason reason() {
        return reason;
    }
}
