package dev.portolan.api.schema;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.resource.ResourceType;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One field of one of Portolan's own kinds.
 *
 * @param path such as {@code PlacementPolicy.spec.spread[].maxSkew}; {@code *} is a map's value
 */
record ApiField(
        ServedKind kind,
        String path,
        Schema schema,
        String description,
        boolean isRequired,
        Optional<JsonNode> defaultValue) {

    static Stream<ServedKind> kinds() {
        return Stream.concat(
                        KindRegistry.federation().kinds().stream(),
                        KindRegistry.member().kinds().stream())
                .filter(kind -> ResourceType.isPortolanGroup(kind.type().group()));
    }

    /** Returns the fields of all specs and statuses, each before its children. */
    static List<ApiField> all() {
        List<ApiField> fields = new ArrayList<>();
        kinds().forEach(kind -> element(kind, kind.kind(), kind.schema()).addTo(fields));
        return fields;
    }

    private static ApiField element(ServedKind kind, String path, Schema schema) {
        return new ApiField(kind, path, schema.resolved(), "", false, Optional.empty());
    }

    private void addTo(List<ApiField> fields) {
        if (path.matches("\\w+\\.(apiVersion|kind|metadata)")) {
            return;
        }
        fields.add(this);
        if (schema instanceof Schema.ArraySchema list) {
            element(kind, path + "[]", list.items()).addTo(fields);
        } else if (schema instanceof Schema.ObjectSchema object) {
            object.fields()
                    .forEach((name, field) ->
                            new ApiField(
                                            kind,
                                            path + "." + name,
                                            field.schema().resolved(),
                                            field.description(),
                                            object.required().contains(name),
                                            field.defaultValue())
                                    .addTo(fields));
            object.additionalProperties()
                    .ifPresent(values -> element(kind, path + ".*", values).addTo(fields));
        }
    }

    String name() {
        return path.substring(path.lastIndexOf('.') + 1);
    }

    /** Returns true for a field in the spec of a kind that users write. */
    boolean isAuthored() {
        return path.startsWith(kind.kind() + ".spec.")
                && !kind.group().equals(ResourceType.INTERNAL_GROUP);
    }

    boolean hasType(Schema.Scalar.Type type) {
        return schema instanceof Schema.Scalar scalar && scalar.type() == type;
    }
}
