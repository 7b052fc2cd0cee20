package dev.portolan.api.protocol;

import dev.portolan.model.resource.MessageText;

/**
 * One field error in the {@code details.causes} of a Kubernetes Status. Long texts are abbreviated.
 *
 * @param reason the error type, such as {@code FieldValueInvalid} or {@code FieldValueRequired}
 * @param field the field path, such as {@code spec.replicas.mode}
 * @param message an explanation for the author of the manifest
 */
public record StatusCause(String reason, String field, String message) {
    private static final int MAX_LENGTH = 2048;

    public StatusCause {
        field = MessageText.abbreviateMiddle(field, MAX_LENGTH);
        message = MessageText.abbreviateMiddle(message, MAX_LENGTH);
    }

    public static StatusCause invalid(String field, String message) {
        return new StatusCause("FieldValueInvalid", field, "Invalid value: " + message);
    }

    public static StatusCause required(String field, String message) {
        return new StatusCause("FieldValueRequired", field, "Required value: " + message);
    }

    public static StatusCause forbidden(String field, String message) {
        return new StatusCause("FieldValueForbidden", field, "Forbidden: " + message);
    }
}
