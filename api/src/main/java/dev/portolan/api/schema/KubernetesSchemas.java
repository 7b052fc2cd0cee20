package dev.portolan.api.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Json;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.zip.GZIPInputStream;

/**
 * The schemas of the built-in Kubernetes kinds, by definition name such as {@code v1.PodSpec}. They
 * are loaded from a resource that {@code SchemaGenerator}, in this module's tests, generates from
 * the Kubernetes Java client's model classes and a table of merge strategies.
 */
final class KubernetesSchemas {
    static final String RESOURCE = "kubernetes-schemas.json.gz";
    static final String OBJECT_META = "v1.ObjectMeta";
    private static final ObjectNode DEFINITIONS = load();
    private static final Function<String, Schema> RESOLVER =
            SchemaReader.cachingResolver(DEFINITIONS);

    private KubernetesSchemas() {}

    /**
     * Returns the schema of a definition.
     *
     * @throws IllegalArgumentException if the definition does not exist
     */
    static Schema schema(String name) {
        return RESOLVER.apply(name);
    }

    /** Returns a copy of a definition's JSON. */
    static JsonNode rawDefinition(String name) {
        return DEFINITIONS.required(name).deepCopy();
    }

    /** Returns a copy of all definitions' JSON. */
    static ObjectNode rawDefinitions() {
        return DEFINITIONS.deepCopy();
    }

    static String description(String name) {
        return DEFINITIONS.path(name).path("description").asText();
    }

    /** Returns a lazy reference to a definition, for use in other schemas. */
    static Schema.Ref ref(String name) {
        return new Schema.Ref(name, () -> schema(name), Optional.empty());
    }

    private static ObjectNode load() {
        try (InputStream in =
                        Objects.requireNonNull(
                                KubernetesSchemas.class.getResourceAsStream(RESOURCE), RESOURCE);
                InputStream json = new GZIPInputStream(in)) {
            JsonNode node = Json.mapper().readTree(json);
            return (ObjectNode) node;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + RESOURCE, e);
        }
    }
}
