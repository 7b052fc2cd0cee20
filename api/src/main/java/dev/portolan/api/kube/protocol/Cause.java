package dev.portolan.api.kube.protocol;

/**
 * One field error in the {@code details.causes} of a Kubernetes Status. Long texts are abbreviated.
 * @param reason the error type, such as {@code FieldValueInvalid} or {@code FieldValueRequired}
 * @param field the field path, such as {@code spec.replicas.mode}
 * @param message an explanation for the author of the manifest
 */
public record Cause(String reason, String field, String message) {
    private static final int MAX_LENGTH = 2048;

    public Cause {
        field = Failure.abbreviate(field, MAX_LENGTH);
        message = Failure.abbreviate(message, MAX_LENGTH);
    }

    public static Cause invalid(String field, String message) {
        return new Cause("FieldValueInvalid", field, "Invalid value: " + message);
    }

    public static Cause required(String field, String message) {
        return new Cause("FieldValueRequired", field, "Required value: " + message);
    }

    public static Cause forbidden(String field, String message) {
        return new Cause("FieldValueForbidden", field, "Forbidden: " + message);
    }
}
