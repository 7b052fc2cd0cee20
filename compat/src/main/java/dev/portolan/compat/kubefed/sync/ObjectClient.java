package dev.portolan.compat.kubefed.sync;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.garbage.OwnerState;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.FailureStatus;
import dev.portolan.api.protocol.ResponseJson;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.StoredObject;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Writes objects through the request handling of this process, on behalf of a user. All methods
 * throw {@link ApiException} if the request is refused, and otherwise return its warnings.
 */
public record ObjectClient(Transport transport, boolean isDryRun) {
    private static final Pattern WARNING = Pattern.compile("299 - \"(.*)\"");

    /** The handler of a request, which may throw an error or return it as a Status. */
    @FunctionalInterface
    public interface Transport {
        /** Handles a request for an object, or for a collection if the key has no name. */
        ApiResponse handle(ServedKind kind, ResourceKey key, ApiRequest request);
    }

    ObjectClient forDryRuns() {
        return new ObjectClient(transport, true);
    }

    /**
     * Creates an object. A dry run passes if only the name is taken, which is checked last: the
     * controller may have created the object meanwhile.
     */
    List<String> create(UserIdentity user, ServedKind kind, Document object) {
        try {
            return send(
                    user,
                    "POST",
                    kind,
                    new ResourceKey(kind.type(), object.namespace(), ""),
                    object.node());
        } catch (ApiException e) {
            if (isDryRun && e.status().reason().equals("AlreadyExists")) {
                return List.of();
            }
            throw e;
        }
    }

    /** Sends a merge patch that applies only to the given revision. Modifies {@code patch}. */
    List<String> patch(UserIdentity user, ServedKind kind, StoredObject object, ObjectNode patch) {
        if (!isDryRun) {
            patch.withObject("/metadata").put("resourceVersion", object.revision().toString());
        }
        return send(user, "PATCH", kind, object.key(), patch);
    }

    List<String> delete(UserIdentity user, ServedKind kind, StoredObject object) {
        ObjectNode options = ResponseJson.newObject();
        options.putObject("preconditions").put("uid", object.content().uid());
        if (!OwnerState.hasPolicyFinalizer(object.content())) {
            options.put("propagationPolicy", "Background");
        }
        return send(user, "DELETE", kind, object.key(), options);
    }

    private List<String> send(
            UserIdentity user, String method, ServedKind kind, ResourceKey key, JsonNode body) {
        var request = ApiRequest.json(method, kind.pathOf(key), body, "kubefed-translator", user);
        if (isDryRun) {
            request = request.withParameter("dryRun", "All");
        }
        var response = (ApiResponse.Buffered) transport.handle(kind, key, request);
        if (response.code() >= 300) {
            Document status = Document.parse(response.body());
            throw new ApiException(
                    new FailureStatus(
                            response.code(), status.text("reason"), status.text("message")));
        }
        return response.headers().stream()
                .map(header -> WARNING.matcher(header.value()))
                .filter(Matcher::matches)
                .map(warning -> warning.group(1).replace("\\\"", "\""))
                .toList();
    }
}
