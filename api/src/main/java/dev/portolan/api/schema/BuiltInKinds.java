package dev.portolan.api.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.schema.ServedKind.Names;
import dev.portolan.api.schema.ServedKind.Origin;
import dev.portolan.api.schema.ServedKind.ScalePaths;
import dev.portolan.api.schema.column.BuiltInColumns;
import dev.portolan.api.schema.column.PrinterColumn;
import dev.portolan.api.schema.column.TableCells;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.ResourceType;

import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The reader of {@code built-in-kinds.yaml}, the table of supported Kubernetes kinds. */
final class BuiltInKinds {

    private static final ScalePaths SCALE =
            new ScalePaths(".spec.replicas", ".status.replicas", ".spec.selector");

    private BuiltInKinds() {}

    /** Returns the kinds in discovery order. */
    static List<ServedKind> all() {
        return all(Origin.BUILT_IN);
    }

    /** Like {@link #all()}, but with the given origin for Services. */
    static List<ServedKind> all(Origin serviceOrigin) {
        JsonNode table = BundledYaml.load(BuiltInKinds.class, "built-in-kinds.yaml");
        Map<String, PrinterColumn> shared =
                new HashMap<>(Map.of("Name", TableCells.NAME, "Age", TableCells.AGE));
        for (JsonNode column : table.required("sharedColumns")) {
            shared.put(column.required("name").asText(), BuiltInColumns.read(column));
        }
        Map<String, JsonNode> columnsByKind = new HashMap<>();
        for (JsonNode entry : table.required("kinds")) {
            // A further version of a kind has the columns of the first.
            ((ObjectNode) entry)
                    .putIfAbsent(
                            "columns",
                            columnsByKind.computeIfAbsent(
                                    entry.required("kind").asText(),
                                    _ -> entry.required("columns")));
        }
        return table.required("kinds")
                .valueStream()
                .map(entry -> read(entry, shared, serviceOrigin))
                .toList();
    }

    private static ServedKind read(
            JsonNode entry, Map<String, PrinterColumn> shared, Origin serviceOrigin) {
        String kind = entry.required("kind").asText();
        String apiVersion = entry.required("apiVersion").asText();
        String version = apiVersion.substring(apiVersion.indexOf('/') + 1);
        String definition = entry.path("definition").asText(version + "." + kind);
        List<String> subresources = ObjectFields.strings(entry.path("subresources"));
        return new ServedKind(
                new ResourceType(
                        ResourceType.groupOf(apiVersion), entry.required("plural").asText()),
                version,
                kind,
                new Names(
                        kind.toLowerCase(Locale.ROOT),
                        ObjectFields.strings(entry.path("shortNames")),
                        ObjectFields.strings(entry.path("categories")),
                        kind + "List"),
                !entry.path("scope").asText().equals("Cluster"),
                kind.equals("Service") ? serviceOrigin : Origin.BUILT_IN,
                subresources.contains("status"),
                subresources.contains("scale") ? Optional.of(SCALE) : Optional.empty(),
                entry.required("columns").valueStream().map(item -> column(item, shared)).toList(),
                definition,
                KubernetesSchemas.description(definition),
                KubernetesSchemas.schema(definition),
                Optional.empty());
    }

    private static PrinterColumn column(JsonNode item, Map<String, PrinterColumn> shared) {
        return item.isTextual()
                ? Objects.requireNonNull(shared.get(item.asText()), () -> "unknown column " + item)
                : BuiltInColumns.read(item);
    }
}
