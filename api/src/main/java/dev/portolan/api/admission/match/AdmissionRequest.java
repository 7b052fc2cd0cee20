package dev.portolan.api.admission.match;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.api.convert.KindConversion;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.security.UserIdentity;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.util.function.Supplier;

/**
 * A request as admission policies and webhooks see it. The JSON parts are computed only if a rule
 * selects the request, and must not be modified.
 *
 * @param kinds the resource in the URL, and the version of it that the objects here have
 * @param options the CreateOptions, UpdateOptions or DeleteOptions, or a null node
 * @param object the served form of the new object, or a null node for a delete
 * @param oldObject the served form of the stored object, or a null node
 */
@RecordBuilder
public record AdmissionRequest(
        Operation operation,
        KindConversion kinds,
        String subresource,
        ResourceKey key,
        UserIdentity caller,
        boolean dryRun,
        Supplier<JsonNode> options,
        Supplier<JsonNode> object,
        Supplier<JsonNode> oldObject)
        implements AdmissionRequestBuilder.With {

    /** The operations that a rule can name. A patch or an apply is an update or a create. */
    public enum Operation {
        CREATE,
        UPDATE,
        DELETE,
        CONNECT
    }

    /** Returns the resource in the URL. */
    public ServedKind kind() {
        return kinds.requested();
    }

    public AdmissionRequest withObject(JsonNode changed) {
        return withObject(() -> changed);
    }

    boolean isForNamespace() {
        return key.type().equals(ResourceType.NAMESPACES);
    }

    /** Returns the namespace of the request. For a Namespace, that is its own name. */
    Namespace namespace() {
        return isForNamespace() ? Namespace.of(key.name()) : key.namespace();
    }
}
