package dev.portolan.api.kube.protocol;

/**
 * An additional endpoint on the API server, outside the Kubernetes API. RBAC authorizes it as a
 * non-resource URL.
 *
 * @param prefix a path prefix such as {@code /portolan/v1/}; the longest matching prefix wins
 */
public record NonResourceRoute(String prefix, Handler handler) {
    /** The handler of a route. It runs on a virtual thread and may block. */
    @FunctionalInterface
    public interface Handler {
        /**
         * Returns the response to a request.
         *
         * @throws ApiException to reject the request
         */
        ApiResponse handle(ApiRequest request);
    }

    public NonResourceRoute {
        if (!prefix.startsWith("/")) {
            throw new IllegalArgumentException("a route prefix must start with '/': " + prefix);
        }
    }
}
