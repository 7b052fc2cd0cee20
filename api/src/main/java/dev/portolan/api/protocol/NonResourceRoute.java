package dev.portolan.api.protocol;

/**
 * An additional endpoint on the API server, outside the Kubernetes API.
 *
 * @param prefix a path prefix such as {@code /portolan/v1/}; the longest matching prefix wins
 * @param handlerAuthorizes true if the handler checks the caller's permissions on the objects that
 *     it reveals; if false, RBAC authorizes the path as a non-resource URL
 */
public record NonResourceRoute(String prefix, boolean handlerAuthorizes, Handler handler) {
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

    /** Returns a route for GET requests to one path, whose handler authorizes them. */
    public static NonResourceRoute query(String path, Handler handler) {
        return of("GET", path, handler);
    }

    /** Returns a route for one method and path, whose handler authorizes the requests. */
    public static NonResourceRoute of(String method, String path, Handler handler) {
        return new NonResourceRoute(
                path,
                true,
                request -> {
                    if (!request.path().equals(path)) {
                        throw ApiErrors.pathNotFound();
                    }
                    if (!request.method().equals(method)) {
                        throw ApiErrors.methodNotAllowed();
                    }
                    return handler.handle(request);
                });
    }
}
