package dev.portolan.api.listener;

import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ApiResponse;

import io.vertx.core.MultiMap;

import java.util.function.Supplier;

/**
 * A hook around the handlers of both APIs, for distributed tracing. Each method runs the handler
 * once, on the calling thread, and passes on its result or exception. Thread-safe.
 */
public interface RequestTracer {
    /** The tracer of an endpoint that records nothing. */
    RequestTracer NONE = new RequestTracer() {};

    /** Runs the handler of a Kubernetes API request. */
    default ApiResponse traceRequest(
            ApiRequest request, MultiMap headers, Supplier<ApiResponse> handler) {
        return handler.get();
    }

    /** Runs the handler of an authenticated unary gRPC call. */
    default <T> T traceCall(String method, MultiMap headers, Supplier<T> handler) {
        return handler.get();
    }
}
