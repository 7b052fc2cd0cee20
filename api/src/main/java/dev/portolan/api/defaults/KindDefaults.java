package dev.portolan.api.defaults;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.model.resource.Document;

import java.util.Map;

/**
 * The conversion of a stored object of a built-in kind to its served form: with defaults, canonical
 * quantities and generated values, and without the empty values that Kubernetes omits. Objects of
 * other kinds stay as they are. The conversion is idempotent, takes linear time, and ignores values
 * of the wrong type.
 */
public final class KindDefaults {
    private KindDefaults() {}

    /** Returns the served form of an object. */
    public static Document served(ServedKind kind, Document stored) {
        return appliesTo(kind) ? stored.edit(root -> addTo(kind, root)) : stored;
    }

    /** Converts an object to its served form in place. */
    public static void addTo(ServedKind kind, ObjectNode object) {
        if (appliesTo(kind)) {
            DefaultsTable.of(kind).applyTo(object);
            GeneratedValues.addTo(kind, object);
        }
    }

    /**
     * Returns the served form without allocated addresses and other generated values. A field
     * manager that creates the object owns these fields.
     */
    public static Document withoutGeneratedValues(ServedKind kind, Document stored) {
        return appliesTo(kind)
                ? stored.edit(root -> {
                    DefaultsTable.of(kind).applyTo(root);
                    restoreEmptyLists(root, stored.node());
                })
                : stored;
    }

    /** An empty list can have an owner, even where it is served as null. */
    private static void restoreEmptyLists(JsonNode served, JsonNode stored) {
        for (Map.Entry<String, JsonNode> field : served.properties()) {
            JsonNode written = stored.path(field.getKey());
            if (field.getValue().isNull() && written.isArray()) {
                field.setValue(written.deepCopy());
            } else {
                restoreEmptyLists(field.getValue(), written);
            }
        }
    }

    /**
     * Returns an object with the defaults that label and field selectors can see. Most objects have
     * none, and are returned without a copy.
     */
    public static Document selectable(Document stored) {
        boolean lacksDefault =
                switch (stored.kind()) {
                    case "Secret" -> !stored.has("type");
                    case "Pod" ->
                            !stored.has("spec", "schedulerName")
                                    || !stored.has("spec", "restartPolicy");
                    case "Job" -> stored.labels().isEmpty() || hasTemplateLabels(stored);
                    case "ReplicationController" -> stored.labels().isEmpty();
                    default -> false;
                };
        return lacksDefault
                ? KindRegistry.member()
                        .byKind(stored.apiVersion(), stored.kind())
                        .map(kind -> served(kind, stored))
                        .orElse(stored)
                : stored;
    }

    private static boolean hasTemplateLabels(Document job) {
        return job.labels().equals(job.textMap("spec", "template", "metadata", "labels"));
    }

    /**
     * Returns the nested objects and empty strings that every object of the kind has, such as
     * {@code spec.template}. The result is shared, and must not be modified.
     */
    public static ObjectNode emptyObject(ServedKind kind) {
        if (appliesTo(kind)) {
            return DefaultsTable.emptyObject(kind);
        }
        ObjectNode object = JsonNodeFactory.instance.objectNode();
        if (kind.kind().equals("CustomResourceDefinition")) {
            object.putObject("spec").putObject("names");
        }
        return object;
    }

    /** Returns true if the kind's served form can differ from its stored form. */
    public static boolean appliesTo(ServedKind kind) {
        return kind.origin() != ServedKind.Origin.CUSTOM && DefaultsTable.covers(kind);
    }
}
