package dev.portolan.api.kube.verb;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.body.FieldValidation;
import dev.portolan.api.body.RequestBodyParser;
import dev.portolan.api.patch.StrategicMergePatch;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.StatusCause;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.interpreters.patch.JsonMergePatch;
import dev.portolan.interpreters.patch.JsonPatch;
import dev.portolan.interpreters.patch.PatchResult;

import java.util.ArrayList;
import java.util.List;

/**
 * The handler for {@code PATCH}. The content type selects JSON patch, merge patch, strategic merge
 * patch or server-side apply.
 */
public final class PatchHandler {
    private static final String JSON_PATCH = "application/json-patch+json";
    private static final String MERGE_PATCH = "application/merge-patch+json";
    private static final String STRATEGIC_PATCH = "application/strategic-merge-patch+json";

    private final UpdateHandler updateHandler;
    private final ScaleHandler scaleHandler;
    private final ApplyHandler applyHandler;

    PatchHandler(
            UpdateHandler updateHandler, ScaleHandler scaleHandler, ApplyHandler applyHandler) {
        this.updateHandler = updateHandler;
        this.scaleHandler = scaleHandler;
        this.applyHandler = applyHandler;
    }

    /** Patches an object, its status or its scale. */
    ApiResponse.Buffered patch(ResourceRequest request) {
        String mediaType = RequestBodyParser.mediaType(request.request());
        boolean isScale = request.isScale();
        if (mediaType.equals(RequestBodyParser.APPLY_PATCH)) {
            return isScale
                    ? scaleHandler.apply(request, applyHandler)
                    : applyHandler.apply(request);
        }
        ObjectMutation mutation = parsePatch(request, mediaType);
        return isScale
                ? scaleHandler.update(request, mutation.change())
                : updateHandler.update(request, mutation);
    }

    /** Applies a request's patch to an object that is not stored. Takes ownership of it. */
    public static ObjectNode applyTo(ObjectNode object, ResourceRequest request) {
        String mediaType = RequestBodyParser.mediaType(request.request());
        if (mediaType.equals(RequestBodyParser.APPLY_PATCH)) {
            throw ApiErrors.unsupportedMediaType(
                    String.join(", ", JSON_PATCH, MERGE_PATCH, STRATEGIC_PATCH));
        }
        ObjectNode patched = parsePatch(request, mediaType).change().apply(object);
        ObjectLimits.check(patched);
        return patched;
    }

    private static ObjectMutation parsePatch(ResourceRequest request, String mediaType) {
        ServedKind kind = request.requestedKind();
        List<String> duplicates = new ArrayList<>();
        JsonNode patch = RequestBodyParser.parsePatch(request.request(), duplicates);
        if (mediaType.equals(JSON_PATCH)) {
            duplicates.replaceAll(message -> "json patch " + message);
        }
        FieldValidation.report(duplicates, request.request());
        return switch (mediaType) {
            case JSON_PATCH ->
                    new ObjectMutation(
                            current -> unwrap(request, JsonPatch.applyLeniently(current, patch)),
                            patched -> ExplicitFields.ofJsonPatch(patch, kind.schema(), patched));
            case MERGE_PATCH ->
                    new ObjectMutation(
                            current -> unwrap(request, JsonMergePatch.apply(current, patch)),
                            _ -> ExplicitFields.ofMergePatch(patch));
            case STRATEGIC_PATCH -> {
                if (!kind.supportsStrategicMergePatch()) {
                    throw ApiErrors.unsupportedMediaType(supportedMediaTypes(kind));
                }
                yield new ObjectMutation(
                        current ->
                                unwrap(
                                        request,
                                        StrategicMergePatch.apply(kind.schema(), current, patch)),
                        _ -> ExplicitFields.ofMergePatch(patch));
            }
            default -> throw ApiErrors.unsupportedMediaType(supportedMediaTypes(kind));
        };
    }

    private static ObjectNode unwrap(ResourceRequest request, PatchResult result) {
        return switch (result) {
            case PatchResult.Patched(ObjectNode object) -> object;
            case PatchResult.Rejected(PatchResult.Reason reason, String message) ->
                    throw toApiException(request, reason, message);
        };
    }

    private static ApiException toApiException(
            ResourceRequest request, PatchResult.Reason reason, String message) {
        return switch (reason) {
            case MALFORMED -> ApiErrors.badRequest(message);
            case UNAPPLICABLE ->
                    request.invalid(request.name(), StatusCause.invalid("patch", message));
        };
    }

    private static String supportedMediaTypes(ServedKind kind) {
        return String.join(
                ", ",
                kind.supportsStrategicMergePatch()
                        ? List.of(
                                JSON_PATCH,
                                MERGE_PATCH,
                                STRATEGIC_PATCH,
                                RequestBodyParser.APPLY_PATCH)
                        : List.of(JSON_PATCH, MERGE_PATCH, RequestBodyParser.APPLY_PATCH));
    }
}
