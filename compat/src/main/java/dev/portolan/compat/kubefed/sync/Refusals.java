package dev.portolan.compat.kubefed.sync;

import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.FailureStatus;
import dev.portolan.api.protocol.StatusCause;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

import java.util.List;

/** Turns the refusal of a translated object into an error about its KubeFed object. */
final class Refusals {
    private Refusals() {}

    static ApiException invalid(Document source, List<StatusCause> causes) {
        return ApiErrors.invalid(
                ResourceType.groupOf(source.apiVersion()), source.kind(), source.name(), causes);
    }

    /** Returns the error for the object that stems from a field of the source. */
    static ApiException at(String field, Document source, ApiException refusal) {
        FailureStatus status = refusal.status();
        if (status.code() != 422 && status.code() != 400) {
            return new ApiException(
                    new FailureStatus(
                            status.code(),
                            status.reason(),
                            "%s \"%s\" is refused because of %s: %s"
                                    .formatted(
                                            source.kind(),
                                            source.name(),
                                            field,
                                            status.message())));
        }
        if (status.causes().isEmpty() || status.causes().getFirst().field().isEmpty()) {
            return invalid(source, List.of(StatusCause.invalid(field, status.message())));
        }
        return invalid(source, status.causes().stream().map(cause -> at(field, cause)).toList());
    }

    private static StatusCause at(String field, StatusCause cause) {
        if (field.equals("spec.template")) {
            return new StatusCause(cause.reason(), field + "." + cause.field(), cause.message());
        }
        return StatusCause.invalid(
                field,
                "the translated object has an error at " + cause.field() + ": " + cause.message());
    }
}
