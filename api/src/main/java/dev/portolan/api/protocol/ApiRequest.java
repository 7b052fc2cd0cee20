package dev.portolan.api.protocol;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.api.security.UserIdentity;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * An authenticated HTTP request with its complete body.
 *
 * @param method the HTTP method in upper case
 * @param path the decoded path, without the query
 * @param query the decoded parameters, each with its values in order
 * @param accept the {@code Accept} header, or empty
 * @param contentType the {@code Content-Type} header, or empty
 * @param userAgent the {@code User-Agent} header, or empty
 * @param body the request body, possibly empty
 */
@SuppressWarnings("ArrayRecordComponent") // Never compared; the array avoids a copy.
@RecordBuilder
public record ApiRequest(
        String method,
        String path,
        Map<String, List<String>> query,
        String accept,
        String contentType,
        String userAgent,
        byte[] body,
        UserIdentity caller)
        implements ApiRequestBuilder.With {
    public ApiRequest {
        query = Map.copyOf(query);
    }

    /** Returns an in-process request with a JSON body, which for {@code PATCH} is a merge patch. */
    public static ApiRequest json(
            String method, String path, JsonNode body, String userAgent, UserIdentity caller) {
        String type = method.equals("PATCH") ? "application/merge-patch+json" : "application/json";
        return new ApiRequest(
                method, path, Map.of(), "", type, userAgent, ResponseJson.toBytes(body), caller);
    }

    /** Returns the first value of a query parameter, unless it is absent or empty. */
    public Optional<String> parameter(String name) {
        List<String> values = query.getOrDefault(name, List.of());
        return values.isEmpty() || values.getFirst().isEmpty()
                ? Optional.empty()
                : Optional.of(values.getFirst());
    }

    /**
     * Returns the first value of a query parameter.
     *
     * @throws ApiException 400 if it is absent or empty
     */
    public String requiredParameter(String name) {
        return parameter(name)
                .orElseThrow(
                        () -> ApiErrors.badRequest(path + " needs the query parameter " + name));
    }

    /**
     * Returns true if a boolean query parameter is set, as in {@code ?watch=true}, {@code ?watch=1}
     * or {@code ?watch}.
     */
    public boolean flag(String name) {
        return isTrue(query.getOrDefault(name, List.of()));
    }

    /** Returns true if the values of a parameter set a {@link #flag}. */
    public static boolean isTrue(List<String> values) {
        if (values.isEmpty()) {
            return false;
        }
        return switch (values.getFirst()) {
            case "", "1", "t", "true", "True", "TRUE" -> true;
            default -> false;
        };
    }

    /** Returns a copy in which a query parameter has the given value. */
    public ApiRequest withParameter(String name, String value) {
        Map<String, List<String>> changed = new HashMap<>(query);
        changed.put(name, List.of(value));
        return new ApiRequest(method, path, changed, accept, contentType, userAgent, body, caller);
    }
}
