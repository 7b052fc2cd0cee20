package dev.portolan.api.kube.verb;

import dev.portolan.api.protocol.ApiResponse;

import java.util.function.Supplier;

/**
 * A handler that sees each resource request before the store's handlers do, and may answer in their
 * place.
 */
@FunctionalInterface
public interface ResourceInterceptor {
    ResourceInterceptor NONE = (_, _, stored) -> stored.get();

    /**
     * Handles a request that is authenticated but not yet authorized.
     *
     * @param stored authorizes the request and answers it from the store
     */
    ApiResponse handle(ResourceRequest request, boolean isWatch, Supplier<ApiResponse> stored);
}
