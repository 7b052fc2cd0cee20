package dev.portolan.api.kube.verb;

import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.model.resource.StoredObject;

import java.time.Instant;
import java.util.List;

/** The object that a create or update has stored, with the response's status code and warnings. */
record WriteResult(int code, StoredObject object, List<String> warnings) {
    ApiResponse.Buffered toResponse(ResourceRequest request, Instant now) {
        return ApiResponse.json(code, request.renderer(now).render(object)).withWarnings(warnings);
    }
}
