package dev.portolan.api.kube.verb;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.kube.protocol.ApiErrors;
import dev.portolan.api.kube.protocol.ApiException;
import dev.portolan.api.kube.protocol.ApiRequest;
import dev.portolan.api.kube.protocol.ResponseJson;
import dev.portolan.model.resource.StoredObject;

import java.util.Optional;

/**
 * The Kubernetes DeleteOptions of a request, from its body and query parameters.
 *
 * @param uid the UID precondition, or empty
 * @param resourceVersion the resourceVersion precondition, or empty
 * @param dryRun true to check the request without deleting
 */
record DeleteOptions(
        PropagationPolicy propagation, String uid, String resourceVersion, boolean dryRun) {
    /** The treatment of a deleted object's dependents. The constants are spelled as in the API. */
    enum PropagationPolicy {
        Background,
        Foreground,
        Orphan
    }

    /**
     * Parses the options.
     *
     * @throws ApiException 400 if the body or a parameter is malformed
     */
    static DeleteOptions of(ResourceRequest resourceRequest) {
        ApiRequest request = resourceRequest.request();
        ObjectNode body =
                request.body().length == 0
                        ? ResponseJson.newObject()
                        : RequestBodyParser.parseObject(request);
        String policy =
                request.parameter("propagationPolicy")
                        .orElse(
                                body.path("propagationPolicy")
                                        .asText(PropagationPolicy.Background.name()));
        JsonNode preconditions = body.path("preconditions");
        return new DeleteOptions(
                parsePropagation(policy, body),
                preconditions.path("uid").asText(),
                preconditions.path("resourceVersion").asText(),
                resourceRequest.isDryRun() || parseDryRun(body));
    }

    /**
     * Returns the finalizer that makes the garbage collector enforce the propagation policy, if one
     * is needed.
     */
    Optional<String> finalizer() {
        return switch (propagation) {
            case Background -> Optional.empty();
            case Foreground -> Optional.of("foregroundDeletion");
            case Orphan -> Optional.of("orphan");
        };
    }

    boolean hasPreconditions() {
        return !uid.isEmpty() || !resourceVersion.isEmpty();
    }

    /**
     * Checks the preconditions against an object.
     *
     * @throws ApiException 409 if one fails
     */
    void checkPreconditions(StoredObject object) {
        String actual = object.content().uid();
        if (!uid.isEmpty() && !uid.equals(actual)) {
            throw ApiErrors.conflict(
                    object.key(),
                    "Precondition failed: UID in precondition: "
                            + uid
                            + ", UID in object meta: "
                            + actual);
        }
        if (!resourceVersion.isEmpty() && !resourceVersion.equals(object.revision().toString())) {
            throw ApiErrors.conflict(
                    object.key(),
                    "Precondition failed: ResourceVersion in precondition: "
                            + resourceVersion
                            + ", ResourceVersion in object meta: "
                            + object.revision());
        }
    }

    private static boolean parseDryRun(ObjectNode body) {
        for (JsonNode stage : body.path("dryRun")) {
            if (!stage.asText().equals("All")) {
                throw ApiErrors.badRequest("dryRun must be All, not \"" + stage.asText() + "\"");
            }
        }
        return !body.path("dryRun").isEmpty();
    }

    private static PropagationPolicy parsePropagation(String policy, ObjectNode body) {
        if (body.path("orphanDependents").asBoolean(false)) {
            return PropagationPolicy.Orphan;
        }
        for (PropagationPolicy propagation : PropagationPolicy.values()) {
            if (propagation.name().equals(policy)) {
                return propagation;
            }
        }
        throw ApiErrors.badRequest(
                "propagationPolicy must be Background, Foreground or Orphan, not \""
                        + policy
                        + "\"");
    }
}
