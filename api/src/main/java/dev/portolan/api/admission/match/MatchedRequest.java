package dev.portolan.api.admission.match;

import static dev.portolan.api.protocol.ResponseJson.putUnlessEmpty;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Suppliers;

import dev.portolan.api.convert.KindConversion;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

import java.util.HashMap;
import java.util.Map;

/** A request that a rule has selected, converted to the version that the rule names. */
public final class MatchedRequest {
    private final AdmissionRequest request;
    private final ServedKind kind;
    private final AdmissionContext context;

    MatchedRequest(AdmissionRequest request, ServedKind kind, AdmissionContext context) {
        this.request = request;
        this.kind = kind;
        this.context = context;
    }

    public JsonNode object() {
        return toMatchedVersion(request.object().get());
    }

    public JsonNode oldObject() {
        return toMatchedVersion(request.oldObject().get());
    }

    private JsonNode toMatchedVersion(JsonNode object) {
        return object instanceof ObjectNode root && needsConversion()
                ? KindConversion.of(kind).toRequested(throughWebhook(root.deepCopy(), kind))
                : object;
    }

    /**
     * Converts a changed {@link #object} back to the version of the request's objects. Takes
     * ownership of it.
     */
    public ObjectNode toRequestVersion(ObjectNode object) {
        return needsConversion()
                ? KindConversion.of(kind)
                        .toStored(throughWebhook(object, request.kinds().stored()))
                        .put("apiVersion", request.kinds().stored().apiVersion())
                : object;
    }

    private static ObjectNode throughWebhook(ObjectNode object, ServedKind target) {
        return target.conversionWebhook()
                .map(webhook ->
                        webhook.convert(Document.wrap(object), target.apiVersion()).mutableCopy())
                .orElse(object);
    }

    private boolean needsConversion() {
        return !kind.apiVersion().equals(request.kinds().stored().apiVersion()) && !hasOwnKind();
    }

    /** Returns true if the subresource has a kind of its own, such as Scale. */
    private boolean hasOwnKind() {
        return !request.subresource().isEmpty() && !request.subresource().equals("status");
    }

    /** Returns the {@code request} of an AdmissionReview, without its UID and objects. */
    public ObjectNode attributes() {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.set("kind", kindOf(kind));
        json.set("resource", resourceOf(kind));
        json.set("requestKind", kindOf(request.kind()));
        json.set("requestResource", resourceOf(request.kind()));
        putUnlessEmpty(json, "subResource", request.subresource());
        putUnlessEmpty(json, "requestSubResource", request.subresource());
        putUnlessEmpty(json, "name", request.key().name());
        putUnlessEmpty(json, "namespace", request.namespace().name());
        json.put("operation", request.operation().name());
        json.set("userInfo", request.caller().toUserInfo());
        json.put("dryRun", request.dryRun());
        return json.set("options", request.options().get());
    }

    private ObjectNode kindOf(ServedKind resource) {
        String apiVersion =
                hasOwnKind() ? object().path("apiVersion").asText() : resource.apiVersion();
        return JsonNodeFactory.instance
                .objectNode()
                .put("group", ResourceType.groupOf(apiVersion))
                .put("version", apiVersion.substring(apiVersion.indexOf('/') + 1))
                .put("kind", hasOwnKind() ? object().path("kind").asText() : resource.kind());
    }

    private static ObjectNode resourceOf(ServedKind resource) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("group", resource.group())
                .put("version", resource.version())
                .put("resource", resource.plural());
    }

    /**
     * Returns a new map with the values of the variables of {@link
     * AdmissionExpression#ENVIRONMENT}.
     */
    public Map<String, Object> variables() {
        Map<String, Object> variables =
                new HashMap<>(AuthorizerFunctions.variables(request, context.authorizer()));
        variables.put("object", Suppliers.memoize(this::object));
        variables.put("oldObject", Suppliers.memoize(this::oldObject));
        variables.put("request", Suppliers.memoize(this::attributes));
        variables.put("namespaceObject", Suppliers.memoize(() -> context.namespaceOf(request)));
        return variables;
    }
}
