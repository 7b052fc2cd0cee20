package dev.portolan.api.kube.verb;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.primitives.Longs;

import dev.portolan.api.body.RequestBodyParser;
import dev.portolan.api.garbage.OwnerState;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ResponseJson;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.StoredObject;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The Kubernetes DeleteOptions of a request, from its body and query parameters.
 *
 * @param uid the UID precondition, or empty
 * @param resourceVersion the resourceVersion precondition, or empty
 * @param dryRun true to check the request without deleting
 * @param submitted the other options as the client sent them, for admission
 */
public record DeleteOptions(
        Optional<PropagationPolicy> propagation,
        String uid,
        String resourceVersion,
        boolean dryRun,
        Document submitted) {
    /** The treatment of a deleted object's dependents. The constants are spelled as in the API. */
    public enum PropagationPolicy {
        Background,
        Foreground,
        Orphan
    }

    /**
     * Parses the options.
     *
     * @throws ApiException 400 if the body or a parameter is malformed
     */
    public static DeleteOptions of(ResourceRequest resourceRequest) {
        ApiRequest request = resourceRequest.request();
        ObjectNode body =
                request.body().length == 0
                        ? ResponseJson.newObject()
                        : RequestBodyParser.parseObject(request);
        return of(resourceRequest, body);
    }

    /** Parses options that are a part of the body, as in an Eviction. */
    public static DeleteOptions of(ResourceRequest resourceRequest, JsonNode body) {
        String policy =
                resourceRequest
                        .request()
                        .parameter("propagationPolicy")
                        .orElse(body.path("propagationPolicy").asText(""));
        JsonNode preconditions = body.path("preconditions");
        return new DeleteOptions(
                parsePropagation(policy, body),
                preconditions.path("uid").asText(),
                preconditions.path("resourceVersion").asText(),
                resourceRequest.isDryRun() || parseDryRun(body),
                submitted(resourceRequest.request(), body));
    }

    private static Document submitted(ApiRequest request, JsonNode body) {
        ObjectNode options =
                body instanceof ObjectNode sent ? sent.deepCopy() : ResponseJson.newObject();
        options.retain(
                        "gracePeriodSeconds",
                        "orphanDependents",
                        "preconditions",
                        "propagationPolicy")
                .removeNulls();
        request.parameter("gracePeriodSeconds")
                .flatMap(text -> Optional.ofNullable(Longs.tryParse(text)))
                .ifPresent(seconds -> options.put("gracePeriodSeconds", seconds));
        request.parameter("propagationPolicy")
                .ifPresent(policy -> options.put("propagationPolicy", policy));
        return Document.wrap(options);
    }

    /**
     * Returns an object's finalizers with the one that makes the garbage collector enforce the
     * propagation policy. Without a policy, the finalizers that the object already has decide.
     */
    List<String> withPolicyFinalizer(List<String> finalizers) {
        if (propagation.isEmpty()) {
            return finalizers;
        }
        List<String> result = new ArrayList<>(finalizers);
        result.removeAll(List.of(OwnerState.FOREGROUND_FINALIZER, OwnerState.ORPHAN_FINALIZER));
        result.addAll(
                switch (propagation.get()) {
                    case Background -> List.<String>of();
                    case Foreground -> List.of(OwnerState.FOREGROUND_FINALIZER);
                    case Orphan -> List.of(OwnerState.ORPHAN_FINALIZER);
                });
        return result;
    }

    boolean hasPreconditions() {
        return !uid.isEmpty() || !resourceVersion.isEmpty();
    }

    /**
     * Checks the preconditions against an object.
     *
     * @throws ApiException 409 if one fails
     */
    public void checkPreconditions(StoredObject object) {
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

    private static boolean parseDryRun(JsonNode body) {
        for (JsonNode stage : body.path("dryRun")) {
            if (!stage.asText().equals("All")) {
                throw ApiErrors.badRequest("dryRun must be All, not \"" + stage.asText() + "\"");
            }
        }
        return !body.path("dryRun").isEmpty();
    }

    private static Optional<PropagationPolicy> parsePropagation(String policy, JsonNode body) {
        if (body.hasNonNull("orphanDependents")) {
            return Optional.of(
                    body.path("orphanDependents").asBoolean()
                            ? PropagationPolicy.Orphan
                            : PropagationPolicy.Background);
        }
        if (policy.isEmpty()) {
            return Optional.empty();
        }
        for (PropagationPolicy propagation : PropagationPolicy.values()) {
            if (propagation.name().equals(policy)) {
                return Optional.of(propagation);
            }
        }
        throw ApiErrors.badRequest(
                "propagationPolicy must be Background, Foreground or Orphan, not \""
                        + policy
                        + "\"");
    }
}
