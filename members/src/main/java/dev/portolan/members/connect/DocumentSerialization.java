package dev.portolan.members.connect;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.resource.Document;

import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.GenericKubernetesResourceList;
import io.fabric8.kubernetes.api.model.ListMeta;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.api.model.WatchEvent;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;

import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;

/**
 * The JSON codec of the members' clients. It parses the objects of a list or a watch once, into the
 * tree of a {@link Document}, and shows the informer only their identity. The default codec would
 * convert each object three times, through deserializers for the whole typed model. Thread-safe.
 */
public final class DocumentSerialization extends KubernetesSerialization {
    private static final String TREE = "tree";

    DocumentSerialization() {
        super(new JsonMapper(), /* searchClassloaders= */ false);
    }

    /**
     * Returns a listed or watched object, without its managed fields, which are most of its bytes.
     * An object to which another client has copied Portolan's metadata keeps its managers' names,
     * which prove that it is no copy.
     */
    public static Document documentOf(GenericKubernetesResource object) {
        var root = (ObjectNode) Objects.requireNonNull(object.getAdditionalProperties().get(TREE));
        if (root.get("metadata") instanceof ObjectNode metadata) {
            if (metadata.path("annotations").has(ManagedMetadata.CONTENT_DIGEST)
                    && ManagedMetadata.isWrittenOnlyByOthers(Document.wrap(root))) {
                metadata.path("managedFields")
                        .valueStream()
                        .filter(JsonNode::isObject)
                        .forEach(entry -> ((ObjectNode) entry).retain("manager"));
            } else {
                metadata.remove("managedFields");
            }
        }
        // List items lack apiVersion and kind, which fabric8 sets only on the wrapper.
        return Document.wrap(
                root.put("apiVersion", object.getApiVersion()).put("kind", object.getKind()));
    }

    @Override
    public <T> T unmarshal(String json, Class<T> type) {
        if (!type.equals(WatchEvent.class)) {
            return super.unmarshal(json, type);
        }
        Document event = Document.parse(json);
        JsonNode object = event.at("object");
        boolean isStatus =
                event.text("object", "kind").equals("Status")
                        && event.text("object", "apiVersion").equals("v1");
        return type.cast(
                new WatchEvent(
                        isStatus
                                ? super.unmarshal(object.toString(), Status.class)
                                : resourceOf(object),
                        event.text("type")));
    }

    @Override
    @SuppressWarnings("unchecked") // The first line checks the type.
    public <T> T unmarshal(InputStream json, TypeReference<T> type) {
        if (!type.getType().equals(GenericKubernetesResourceList.class)) {
            return super.unmarshal(json, type);
        }
        try {
            return (T) listOf(Document.parse(json.readAllBytes()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A response without items, such as a proxy's, must not pass for an empty list. */
    private static GenericKubernetesResourceList listOf(Document page) {
        var metadata = new ListMeta();
        page.optionalText("metadata", "resourceVersion").ifPresent(metadata::setResourceVersion);
        page.optionalText("metadata", "continue").ifPresent(metadata::setContinue);
        var list = new GenericKubernetesResourceList();
        list.setMetadata(metadata);
        list.setItems(
                page.node()
                        .required("items")
                        .valueStream()
                        .map(DocumentSerialization::resourceOf)
                        .toList());
        return list;
    }

    /** Wraps an object for an informer; the inverse of {@link #documentOf}. */
    public static GenericKubernetesResource resourceOf(JsonNode object) {
        JsonNode source = object.path("metadata");
        var metadata = new ObjectMeta();
        metadata.setNamespace(source.path("namespace").textValue());
        metadata.setName(source.path("name").textValue());
        metadata.setResourceVersion(source.path("resourceVersion").textValue());
        var resource = new GenericKubernetesResource();
        resource.setApiVersion(object.path("apiVersion").textValue());
        resource.setKind(object.path("kind").textValue());
        resource.setMetadata(metadata);
        resource.setAdditionalProperty(TREE, object);
        return resource;
    }
}
