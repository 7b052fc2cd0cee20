package dev.portolan.api.protocol;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The warnings of the request that the current thread handles. They reach the client even if the
 * request fails afterwards, and only once if a write is retried.
 */
public final class ResponseWarnings {
    private static final int MAX_WARNINGS = 32;
    private static final ScopedValue<Set<String>> CURRENT = ScopedValue.newInstance();

    private ResponseWarnings() {}

    /** Handles a request, and adds the warnings that arise meanwhile to its response. */
    public static ApiResponse collect(Supplier<ApiResponse> handler) {
        Set<String> warnings = new LinkedHashSet<>();
        ApiResponse response = ScopedValue.where(CURRENT, warnings).call(handler::get);
        if (warnings.isEmpty()) {
            return response;
        }
        return switch (response) {
            case ApiResponse.Buffered buffered -> buffered.withWarnings(List.copyOf(warnings));
            case ApiResponse.Chunked chunked -> chunked.withWarnings(List.copyOf(warnings));
            case ApiResponse.Proxied proxied -> proxied.withWarnings(List.copyOf(warnings));
            default -> response;
        };
    }

    /** Adds a warning. It is dropped in a gRPC call, which has no place for warnings. */
    public static void add(String warning) {
        if (CURRENT.isBound() && CURRENT.get().size() < MAX_WARNINGS) {
            CURRENT.get().add(warning);
        }
    }
}
