package dev.portolan.members.connect;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Preconditions;
import com.google.common.reflect.TypeToken;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;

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
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * The JSON codec of the members' clients. It parses the objects of a list or a watch once, into the
 * tree of a {@link Document}, and shows the informer only their identity. The default codec would
 * convert each object three times, through deserializers for the whole typed model. Thread-safe.
 */
public final class DocumentSerialization extends KubernetesSerialization {
    private static final String CONTENT = "content";
    private static final Set<String> IDENTITY =
            Set.of("apiVersion", "kind", "namespace", "name", "resourceVersion", "continue");

    private interface Content {
        ObjectNode tree();
    }

    DocumentSerialization() {
        super(new JsonMapper(), /* searchClassloaders= */ false);
    }

    /**
     * Returns a listed or watched object, without its managed fields, which are most of its bytes.
     * An object to which another client has copied Portolan's metadata keeps its managers' names,
     * which prove that it is no copy.
     */
    public static Document documentOf(GenericKubernetesResource object) {
        ObjectNode root =
                ((Content) Objects.requireNonNull(object.getAdditionalProperties().get(CONTENT)))
                        .tree();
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
                                ? convertValue(Json.read(object, Object.class), Status.class)
                                : resourceOf(object),
                        event.text("type")));
    }

    @Override
    @SuppressWarnings("unchecked") // The type is checked before the cast.
    public <T> T unmarshal(InputStream json, TypeReference<T> type) {
        try {
            byte[] bytes = json.readAllBytes();
            if (type.getType().equals(GenericKubernetesResourceList.class)) {
                return (T) listOf(bytes);
            }
            // fabric8 would read anything else as YAML, whose aliases expand without a limit.
            Preconditions.checkArgument(
                    new JsonCost().of(bytes) <= JsonCost.MAX_OBJECT_BYTES,
                    "an object needs too much memory");
            return (T)
                    convertValue(
                            Json.read(Json.readObject(bytes), Object.class),
                            TypeToken.of(type.getType()).getRawType());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Leaves each item as bytes until the informer stores it. The trees of a whole page take ten
     * times its size, outlive young collections, and so would make the heap grow.
     */
    private static GenericKubernetesResourceList listOf(byte[] page) throws IOException {
        var list = new GenericKubernetesResourceList();
        list.setMetadata(new ListMeta());
        boolean hasItems = false;
        try (JsonParser parser = Json.mapper().createParser(page)) {
            parser.nextToken();
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                String field = parser.currentName();
                JsonToken value = parser.nextToken();
                hasItems |= field.equals("items");
                if (field.equals("items") && value == JsonToken.START_ARRAY) {
                    list.setItems(readItems(parser, page));
                } else if (field.equals("metadata") && value == JsonToken.START_OBJECT) {
                    ObjectNode metadata = readIdentity(parser);
                    list.getMetadata()
                            .setResourceVersion(metadata.path("resourceVersion").textValue());
                    list.getMetadata().setContinue(metadata.path("continue").textValue());
                } else {
                    parser.skipChildren();
                }
            }
        }
        // Another response, such as a proxy's, must not pass for an empty list.
        Preconditions.checkArgument(hasItems, "the response has no items");
        return list;
    }

    private static List<GenericKubernetesResource> readItems(JsonParser parser, byte[] page)
            throws IOException {
        List<GenericKubernetesResource> items = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            Preconditions.checkArgument(
                    parser.isExpectedStartObjectToken(), "an item is no object");
            int start = (int) parser.currentTokenLocation().getByteOffset();
            ObjectNode identity = readIdentity(parser);
            int end = (int) parser.currentLocation().getByteOffset();
            items.add(
                    resourceOf(
                            identity, () -> Json.readObject(Arrays.copyOfRange(page, start, end))));
        }
        return items;
    }

    /** Reads an object to its end, and returns only the fields that the informer needs. */
    private static ObjectNode readIdentity(JsonParser parser) throws IOException {
        ObjectNode identity = Json.mapper().createObjectNode();
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String field = parser.currentName();
            JsonToken value = parser.nextToken();
            if (value == JsonToken.VALUE_STRING && IDENTITY.contains(field)) {
                identity.put(field, parser.getText());
            } else if (value == JsonToken.START_OBJECT && field.equals("metadata")) {
                identity.set(field, readIdentity(parser));
            } else {
                parser.skipChildren();
            }
        }
        return identity;
    }

    /** Wraps an object for an informer; the inverse of {@link #documentOf}. */
    public static GenericKubernetesResource resourceOf(JsonNode object) {
        return resourceOf(object, () -> (ObjectNode) object);
    }

    private static GenericKubernetesResource resourceOf(JsonNode object, Content content) {
        JsonNode source = object.path("metadata");
        var metadata = new ObjectMeta();
        metadata.setNamespace(source.path("namespace").textValue());
        metadata.setName(source.path("name").textValue());
        metadata.setResourceVersion(source.path("resourceVersion").textValue());
        var resource = new GenericKubernetesResource();
        resource.setApiVersion(object.path("apiVersion").textValue());
        resource.setKind(object.path("kind").textValue());
        resource.setMetadata(metadata);
        resource.setAdditionalProperty(CONTENT, content);
        return resource;
    }
}
