package dev.portolan.api.kube.verb;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.body.RequestBodyParser;
import dev.portolan.api.patch.StrategicMergePatch;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.StatusCause;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.model.patch.JsonMergePatch;
import dev.portolan.model.patch.JsonPatch;
import dev.portolan.model.patch.PatchResult;

import java.util.List;

/**
 * The handler for {@code PATCH}. The content type selects JSON patch, merge patch, strategic merge
 * patch or server-side apply.
 */
final class PatchHandler {
    private static final String JSON_PATCH = "application/json-patch+json";
    private static final String MERGE_PATCH = "application/merge-patch+json";
    private static final String STRATEGIC_PATCH = "application/strategic-merge-patch+json";
    private static final String APPLY_PATCH = "application/apply-patch+yaml";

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
    ApiResponse.Buffered patch(ResourceRequest resourceRequest) {
        String mediaType = RequestBodyParser.mediaType(resourceRequest.request());
        boolean isScale = resourceRequest.subresource().equals("scale");
        if (mediaType.equals(APPLY_PATCH)) {
            return isScale
                    ? scaleHandler.apply(resourceRequest, applyHandler)
                    : applyHandler.apply(resourceRequest);
        }
        ObjectMutation mutation = parsePatch(resourceRequest, mediaType);
        return isScale
                ? scaleHandler.update(resourceRequest, mutation)
                : updateHandler.update(resourceRequest, mutation);
    }

    private static ObjectMutation parsePatch(ResourceRequest resourceRequest, String mediaType) {
        ServedKind kind = resourceRequest.requestedKind();
        JsonNode patch = RequestBodyParser.parseJson(resourceRequest.request());
        return switch (mediaType) {
            case JSON_PATCH ->
                    ObjectMutation.of(
                            current -> unwrap(resourceRequest, JsonPatch.apply(current, patch)),
                            patched -> ExplicitFields.ofJsonPatch(patch, kind.schema(), patched));
            case MERGE_PATCH ->
                    ObjectMutation.of(
                            current ->
                                    unwrap(resourceRequest, JsonMergePatch.apply(current, patch)),
                            _ -> ExplicitFields.ofMergePatch(patch));
            case STRATEGIC_PATCH -> {
                if (!kind.supportsStrategicMergePatch()) {
                    throw ApiErrors.unsupportedMediaType(supportedMediaTypes(kind));
                }
                yield ObjectMutation.of(
                        current ->
                                unwrap(
                                        resourceRequest,
                                        StrategicMergePatch.apply(kind.schema(), current, patch)),
                        _ -> ExplicitFields.ofMergePatch(patch));
            }
            default -> throw ApiErrors.unsupportedMediaType(supportedMediaTypes(kind));
        };
    }

    private static ObjectNode unwrap(ResourceRequest resourceRequest, PatchResult result) {
        return switch (result) {
            case PatchResult.Patched(ObjectNode object) -> object;
            case PatchResult.Rejected(PatchResult.Reason reason, String message) ->
                    throw toApiException(resourceRequest, reason, message);
        };
    }

    private static ApiException toApiException(
            ResourceRequest resourceRequest, PatchResult.Reason reason, String message) {
        return switch (reason) {
            case MALFORMED -> ApiErrors.badRequest(message);
            case UNAPPLICABLE ->
                    ApiErrors.invalid(
                            resourceRequest.kind().group(),
                            resourceRequest.kind().kind(),
                            resourceRequest.name(),
                            List.of(StatusCause.invalid("patch", message)));
        };
    }

    private static String supportedMediaTypes(ServedKind kind) {
        return String.join(
                ", ",
                kind.supportsStrategicMergePatch()
                        ? List.of(JSON_PATCH, MERGE_PATCH, STRATEGIC_PATCH, APPLY_PATCH)
                        : List.of(JSON_PATCH, MERGE_PATCH, APPLY_PATCH));
    }
}
