package dev.portolan.api.schema;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;

import java.util.List;
import java.util.Optional;

/**
 * One revision of a stored CustomResourceDefinition, as {@link KindCatalog} has parsed it.
 *
 * @param type the type of its objects, taken from the definition's name
 * @param outline the definition without {@code spec.versions} and managed fields, which are large
 * @param kinds the served versions under their accepted names; empty until it is established
 * @param problem the reason why an established definition cannot be served
 */
public record StoredCrd(
        ResourceType type,
        Revision created,
        Revision revision,
        Document outline,
        List<ServedKind> kinds,
        Optional<String> problem) {
    /** The finalizer that keeps a deleted definition until its objects are gone. */
    public static final String CLEANUP_FINALIZER = "customresourcecleanup.apiextensions.k8s.io";

    public StoredCrd {
        kinds = List.copyOf(kinds);
    }

    static StoredCrd read(StoredObject object, ConversionClient conversions) {
        ResourceType type = ResourceType.parse(object.key().name());
        Document definition = Document.wrap((ObjectNode) object.content().node());
        List<ServedKind> kinds = List.of();
        Optional<String> problem = Optional.empty();
        try {
            if (hasCondition(definition, "Established")) {
                kinds = CrdParser.parseApplied(type, definition, object.revision(), conversions);
            }
        } catch (RuntimeException e) {
            // One malformed definition must not stop the others. Its status reports the problem.
            problem = Optional.of(String.valueOf(e.getMessage()));
        }
        return new StoredCrd(
                type, object.created(), object.revision(), outlineOf(definition), kinds, problem);
    }

    /** Returns true if a definition's status has the condition with the status {@code True}. */
    public static boolean hasCondition(Document definition, String type) {
        return ObjectFields.conditionStatus(definition, type).equals("True");
    }

    public ResourceKey key() {
        return ResourceKey.of(ResourceType.CUSTOM_RESOURCE_DEFINITIONS, outline.name());
    }

    public boolean isTerminating() {
        return ObjectFields.isTerminating(outline);
    }

    static Document outlineOf(Document definition) {
        ObjectNode outline = ((ObjectNode) definition.node()).objectNode();
        for (String section : List.of("metadata", "spec", "status")) {
            if (definition.at(section) instanceof ObjectNode fields) {
                ObjectNode copy = outline.putObject(section);
                copy.setAll(fields);
                copy.remove(List.of("versions", "managedFields"));
            }
        }
        return Document.wrap(outline);
    }
}
