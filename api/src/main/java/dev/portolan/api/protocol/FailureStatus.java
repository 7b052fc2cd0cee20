package dev.portolan.api.protocol;

import static dev.portolan.api.protocol.ResponseJson.putUnlessEmpty;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.MessageText;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.util.List;
import java.util.OptionalInt;

/**
 * A Kubernetes {@code Status} that reports a failed request. The message and the list of causes are
 * limited in length.
 *
 * @param code the HTTP status code
 * @param reason a machine-readable reason, such as {@code NotFound}
 * @param message a human-readable description
 * @param retryAfterSeconds the delay before the client should retry
 * @param continueToken the token with which an expired list can go on, or empty
 */
@RecordBuilder
public record FailureStatus(
        int code,
        String reason,
        String message,
        Subject subject,
        List<StatusCause> causes,
        OptionalInt retryAfterSeconds,
        String continueToken)
        implements FailureStatusBuilder.With {
    /**
     * The object that the failure concerns. As in Kubernetes, {@code kind} holds the plural
     * resource name, except in validation errors.
     */
    public record Subject(String group, String kind, String name) {
        public static final Subject NONE = new Subject("", "", "");
    }

    private static final int MAX_CAUSES = 100;
    private static final int MAX_MESSAGE_LENGTH = 32 * 1024;

    public FailureStatus {
        message = MessageText.abbreviateMiddle(message, MAX_MESSAGE_LENGTH);
        causes = causes.stream().limit(MAX_CAUSES).toList();
    }

    public FailureStatus(int code, String reason, String message) {
        this(code, reason, message, Subject.NONE, List.of(), OptionalInt.empty(), "");
    }

    public FailureStatus withRetryAfter(int seconds) {
        return withRetryAfterSeconds(OptionalInt.of(seconds));
    }

    public ObjectNode toJson() {
        ObjectNode status = ResponseJson.newTypedObject("v1", "Status");
        putUnlessEmpty(status.withObjectProperty("metadata"), "continue", continueToken);
        status.put("status", "Failure");
        status.put("message", message);
        status.put("reason", reason);
        ObjectNode details = ResponseJson.newObject();
        putUnlessEmpty(details, "name", subject.name());
        putUnlessEmpty(details, "group", subject.group());
        putUnlessEmpty(details, "kind", subject.kind());
        if (!causes.isEmpty()) {
            ArrayNode list = details.putArray("causes");
            for (StatusCause cause : causes) {
                list.addObject()
                        .put("reason", cause.reason())
                        .put("message", cause.message())
                        .put("field", cause.field());
            }
        }
        retryAfterSeconds.ifPresent(seconds -> details.put("retryAfterSeconds", seconds));
        // kubectl debug crashes on a 404 without details.
        if (!details.isEmpty() || code == 404) {
            status.set("details", details);
        }
        status.put("code", code);
        return status;
    }

    /** Returns the HTTP response, with a {@code Retry-After} header if a delay is set. */
    public ApiResponse.Buffered toResponse() {
        ApiResponse.Buffered response = ApiResponse.json(code, toJson());
        return retryAfterSeconds.isPresent()
                ? response.withHeader(
                        new ApiResponse.Header(
                                "Retry-After", Integer.toString(retryAfterSeconds.getAsInt())))
                : response;
    }
}
