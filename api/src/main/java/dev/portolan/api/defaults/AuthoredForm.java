package dev.portolan.api.defaults;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.schema.ListItemKeys;
import dev.portolan.api.schema.Schema;
import dev.portolan.api.schema.Schema.ArraySchema;
import dev.portolan.api.schema.Schema.ObjectSchema;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The conversion of an edited served object back to the form that is stored and propagated.
 *
 * <p>A value that the client left as it was served returns to its stored state, which may be
 * absent. A value that the client changed or named explicitly is authored. One exception keeps the
 * result equal to that of Kubernetes: if an edit would change a default that the client left in
 * place, as a new image tag can change {@code imagePullPolicy}, the old default becomes authored.
 */
public final class AuthoredForm {
    private static final JsonNode MISSING = MissingNode.getInstance();
    private static final Schema UNKNOWN = new Schema.Any(false);

    /** Allocated values follow the port's name instead of becoming authored. */
    private static final Set<String> NODE_PORT_FIELDS = Set.of("nodePort", "healthCheckNodePort");

    private AuthoredForm() {}

    /**
     * Returns the object to store. Takes ownership of {@code edited}.
     *
     * @param stored the object whose served form the client edited
     * @param explicit a partial object with the fields that the client named, such as a merge patch
     *     or an applied configuration; a missing node if it named none
     */
    public static ObjectNode of(
            ServedKind kind, Document stored, ObjectNode edited, JsonNode explicit) {
        if (!KindDefaults.appliesTo(kind)) {
            return edited;
        }
        JsonNode served = KindDefaults.served(kind, stored).node();
        ComputedDefaults.setAbsent(edited.path("metadata"), "uid", stored.at("metadata", "uid"));
        boolean isService = kind.type().equals(ResourceType.SERVICES);
        if (isService) {
            ServiceUpdate.carryOver(served.path("spec"), edited.withObjectProperty("spec"));
        }
        if (kind.type().equals(ResourceType.VOLUME_CLAIMS)
                && edited.at("/spec/dataSource").equals(served.at("/spec/dataSource"))
                && served.path("spec").has("dataSource")) {
            // Kubernetes fills each of the two from the other.
            ComputedDefaults.setAbsent(
                    edited.path("spec"), "dataSourceRef", served.at("/spec/dataSourceRef"));
        }
        var versions = new Versions(edited, served, stored.node(), explicit);
        ObjectNode authored = authoredFields(kind.schema(), versions).deepCopy();
        if (isService) {
            ServiceUpdate.removeAllocatedAddress(stored.uid(), authored.path("spec"));
        }
        if (kind.type().equals(ResourceType.JOBS) && !edited.path("spec").has("completions")) {
            // Without it, the completions would get a default.
            ComputedDefaults.setAbsent(
                    authored.path("spec"), "parallelism", edited.at("/spec/parallelism"));
        }
        KindDefaults.addTo(kind, edited);
        ObjectNode servedAgain = authored.deepCopy();
        KindDefaults.addTo(kind, servedAgain);
        keepChangedDefaults(authored, servedAgain, edited);
        return authored;
    }

    /** One value in the four objects that decide its authored form. */
    private record Versions(JsonNode edited, JsonNode served, JsonNode stored, JsonNode explicit) {
        Versions field(String name) {
            return new Versions(
                    edited.path(name), served.path(name), stored.path(name), explicit.path(name));
        }
    }

    private static JsonNode authored(Schema schema, Versions value) {
        JsonNode edited = value.edited();
        if (edited.isMissingNode() || edited.isNull()) {
            // The served form omits empty values, so their absence is no removal. Nor is that of an
            // object which an apply has emptied of its defaults, and which the client still names.
            boolean isStillEmpty =
                    value.stored().isObject()
                            && value.stored().isEmpty()
                            && value.stored().equals(value.explicit());
            return value.served().isMissingNode() || isStillEmpty ? value.stored() : MISSING;
        }
        if (value.explicit().isMissingNode() && edited.equals(value.served())) {
            return value.stored();
        }
        if (edited.isObject() && value.served().isObject()) {
            return authoredFields(schema, value);
        }
        if (edited.isArray()
                && value.stored().isArray()
                && schema.resolved() instanceof ArraySchema list
                && list.items().resolved() instanceof ObjectSchema) {
            return authoredItems(list, value);
        }
        return edited;
    }

    private static ObjectNode authoredFields(Schema schema, Versions object) {
        Set<String> names = new LinkedHashSet<>();
        object.edited().fieldNames().forEachRemaining(names::add);
        object.stored().fieldNames().forEachRemaining(names::add);
        ObjectNode result = JsonNodeFactory.instance.objectNode();
        for (String name : names) {
            Schema fieldSchema =
                    schema.resolved() instanceof ObjectSchema fields
                                    && !name.equals("managedFields")
                            ? fields.field(name).orElse(UNKNOWN)
                            : UNKNOWN;
            JsonNode value = authored(fieldSchema, object.field(name));
            if (!value.isMissingNode()) {
                result.set(name, value);
            }
        }
        return result;
    }

    private static ArrayNode authoredItems(ArraySchema list, Versions items) {
        var served = new ItemIndex(list, items.served());
        var explicit = new ItemIndex(list, items.explicit());
        ArrayNode result = JsonNodeFactory.instance.arrayNode();
        for (int i = 0; i < items.edited().size(); i++) {
            JsonNode item = items.edited().get(i);
            int byKey = served.find(item, i);
            int found = byKey < 0 ? served.findBySecondaryKey(item) : byKey;
            // In a list of unchanged length, an unknown key is a renamed item.
            int old = found < 0 && items.edited().size() == items.served().size() ? i : found;
            var versions =
                    new Versions(
                            item,
                            items.served().path(old),
                            items.stored().path(old),
                            items.explicit().path(explicit.find(item, i)));
            result.add(item.isObject() ? authored(list.items(), versions) : item);
        }
        return result;
    }

    /** The positions of a list's items by their key, or by their content if the list has no key. */
    private static final class ItemIndex {
        /** The fields that still identify a port after a change of its number. */
        private static final List<String> SECONDARY_KEYS = List.of("name", "nodePort");

        private final ArraySchema list;
        private final JsonNode items;
        private final Map<String, Integer> positions = new HashMap<>();

        ItemIndex(ArraySchema list, JsonNode items) {
            this.list = list;
            this.items = items;
            for (int i = 0; i < items.size(); i++) {
                positions.putIfAbsent(keyOf(items.path(i)), i);
                for (String key : secondaryKeysOf(items.path(i))) {
                    positions.putIfAbsent(key, i);
                }
            }
        }

        /** Returns the position of an item, or -1. Among duplicates it prefers {@code position}. */
        int find(JsonNode item, int position) {
            String key = keyOf(item);
            if (items.has(position) && key.equals(keyOf(items.get(position)))) {
                return position;
            }
            return positions.getOrDefault(key, list.keys().isEmpty() ? position : -1);
        }

        int findBySecondaryKey(JsonNode item) {
            return secondaryKeysOf(item).stream()
                    .filter(positions::containsKey)
                    .mapToInt(positions::get)
                    .findFirst()
                    .orElse(-1);
        }

        private List<String> secondaryKeysOf(JsonNode item) {
            return SECONDARY_KEYS.stream()
                    .filter(field -> item.has(field) && list.keys().contains("port"))
                    .map(field -> field + "=" + item.get(field))
                    .toList();
        }

        private String keyOf(JsonNode item) {
            return (list.keys().isEmpty() ? item : ListItemKeys.keyOf(list, item)).toString();
        }
    }

    /**
     * Copies into {@code authored} each value of {@code expected} that its defaults do not give.
     */
    private static void keepChangedDefaults(JsonNode authored, JsonNode actual, JsonNode expected) {
        for (int i = 0; authored.isArray() && i < authored.size(); i++) {
            keepChangedDefaults(authored.get(i), actual.path(i), expected.path(i));
        }
        if (!(authored instanceof ObjectNode object)) {
            return;
        }
        expected.forEachEntry((name, value) -> {
            if (value.equals(actual.path(name)) || NODE_PORT_FIELDS.contains(name)) {
                return;
            }
            JsonNode written = object.path(name);
            // An empty map or list counts as absent, and would be replaced by its default.
            if (value.isContainerNode() && !written.isEmpty()) {
                keepChangedDefaults(written, actual.path(name), value);
            } else if (!object.hasNonNull(name) || written.isContainerNode()) {
                object.set(name, value);
            }
        });
    }
}
