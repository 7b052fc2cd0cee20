package dev.portolan.api.body;

import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ResponseWarnings;
import dev.portolan.api.protocol.StatusCause;

import java.util.List;

/** The parameter {@code fieldValidation}, which decides on unknown and repeated fields. */
public final class FieldValidation {
    private FieldValidation() {}

    /**
     * Ignores the findings, or adds them to the response as warnings.
     *
     * @throws ApiException under {@code Strict}: 422 for a patch other than an apply, and else 400
     */
    public static void report(List<String> findings, ApiRequest request) {
        if (findings.isEmpty()) {
            return;
        }
        String mode = request.parameter("fieldValidation").orElse("Warn");
        switch (mode) {
            case "Strict" -> {
                String message = "strict decoding error: " + String.join(", ", findings);
                throw RequestBodyParser.mediaType(request).endsWith("-patch+json")
                        ? ApiErrors.invalid(
                                "", "", "", List.of(StatusCause.invalid("patch", message)))
                        : ApiErrors.badRequest(message);
            }
            case "Warn" -> findings.forEach(ResponseWarnings::add);
            case "Ignore" -> {}
            default ->
                    throw ApiErrors.badRequest(
                            "fieldValidation must be Strict, Warn or Ignore, not \"" + mode + "\"");
        }
    }
}
