package dev.portolan.api.protocol;

import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoreException;

import java.util.List;
import java.util.stream.Collectors;

/**
 * Factories for the standard Kubernetes API errors. Reasons and messages follow kube-apiserver,
 * because clients match on them.
 */
public final class ApiErrors {
    private static final int RETRY_SECONDS = 1;

    private ApiErrors() {}

    public static ApiException badRequest(String message) {
        return new ApiException(400, "BadRequest", message);
    }

    public static ApiException tooLarge(String message) {
        return new ApiException(413, "RequestEntityTooLarge", message);
    }

    public static ApiException unauthorized() {
        return new ApiException(401, "Unauthorized", "Unauthorized");
    }

    public static ApiException pathNotFound() {
        return new ApiException(
                404, "NotFound", "the server could not find the requested resource");
    }

    public static ApiException notFound(ResourceKey key) {
        return about(key, 404, "NotFound", describe(key) + " not found");
    }

    public static ApiException alreadyExists(ResourceKey key) {
        return about(key, 409, "AlreadyExists", describe(key) + " already exists");
    }

    public static ApiException conflict(ResourceKey key, String detail) {
        return about(
                key,
                409,
                "Conflict",
                "Operation cannot be fulfilled on " + describe(key) + ": " + detail);
    }

    /** Returns the 409 error for an optimistic concurrency conflict. */
    public static ApiException staleResourceVersion(ResourceKey key) {
        return conflict(
                key,
                "the object has been modified; please apply your changes to the latest version and"
                        + " try again");
    }

    public static ApiException forbidden(ResourceKey key, String detail) {
        return about(key, 403, "Forbidden", describe(key) + " is forbidden: " + detail);
    }

    /** Returns the 422 error for an object that fails validation. */
    public static ApiException invalid(
            String group, String kind, String name, List<StatusCause> causes) {
        String causeText =
                causes.stream()
                        .map(cause -> cause.field() + ": " + cause.message())
                        .collect(Collectors.joining(", "));
        String message =
                (group.isEmpty() ? kind : kind + "." + group)
                        + " \""
                        + name
                        + "\" is invalid: "
                        + (causes.size() == 1 ? causeText : "[" + causeText + "]");
        return new ApiException(
                new FailureStatus(422, "Invalid", message)
                        .withSubject(new FailureStatus.Subject(group, kind, name))
                        .withCauses(causes));
    }

    public static ApiException methodNotAllowed() {
        return new ApiException(
                405,
                "MethodNotAllowed",
                "the server does not allow this method on the requested resource");
    }

    public static ApiException notAcceptable(String offered) {
        return new ApiException(
                406, "NotAcceptable", "only the following media types are accepted: " + offered);
    }

    public static ApiException unsupportedMediaType(String accepted) {
        return new ApiException(
                415,
                "UnsupportedMediaType",
                "the body of the request was in an unknown format - accepted media types"
                        + " include: "
                        + accepted);
    }

    public static FailureStatus expired(String detail) {
        return new FailureStatus(410, "Expired", detail);
    }

    public static FailureStatus internal(String detail) {
        return new FailureStatus(500, "InternalError", "Internal error occurred: " + detail);
    }

    /** Returns the answer to a write that may have taken effect. */
    public static FailureStatus outcomeUnknown(String detail) {
        return new FailureStatus(
                504,
                "Timeout",
                "the change may or may not have been made; read the object before trying again: "
                        + detail);
    }

    /** Maps a store error to a Status. */
    public static FailureStatus fromStoreException(StoreException e) {
        String message = String.valueOf(e.getMessage());
        return switch (e.reason()) {
            case UNAVAILABLE, CLOSED ->
                    new FailureStatus(
                                    503,
                                    "ServiceUnavailable",
                                    "the request had no effect: " + message)
                            .withRetryAfter(RETRY_SECONDS);
            case AMBIGUOUS -> outcomeUnknown(message);
            case EXPIRED ->
                    expired(
                            "The resourceVersion for the provided watch or list is too old: "
                                    + message);
            case QUOTA_EXCEEDED -> new FailureStatus(403, "Forbidden", message);
            case TOO_LARGE -> new FailureStatus(413, "RequestEntityTooLarge", message);
        };
    }

    private static ApiException about(ResourceKey key, int code, String reason, String message) {
        var subject =
                new FailureStatus.Subject(key.type().group(), key.type().plural(), key.name());
        return new ApiException(new FailureStatus(code, reason, message).withSubject(subject));
    }

    private static String describe(ResourceKey key) {
        ResourceType type = key.type();
        return type + " \"" + key.name() + "\"";
    }
}
