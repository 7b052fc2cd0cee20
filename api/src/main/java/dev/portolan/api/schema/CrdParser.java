package dev.portolan.api.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;

import dev.portolan.api.schema.Schema.ObjectSchema;
import dev.portolan.api.schema.ServedKind.Names;
import dev.portolan.api.schema.ServedKind.Origin;
import dev.portolan.api.schema.ServedKind.ScalePaths;
import dev.portolan.api.schema.column.AppliedColumns;
import dev.portolan.api.schema.column.CrdColumnFunctions;
import dev.portolan.api.schema.column.JsonPath;
import dev.portolan.api.schema.column.PrinterColumn;
import dev.portolan.api.schema.column.TableCells;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;

/**
 * Converts a CustomResourceDefinition into one {@link ServedKind} per served version.
 *
 * @see <a
 *     href="https://kubernetes.io/docs/reference/kubernetes-api/extend-resources/custom-resource-definition-v1/">CustomResourceDefinition
 *     v1</a>
 */
public final class CrdParser {
    private CrdParser() {}

    /**
     * Returns the served versions, with the storage version first.
     *
     * @throws IllegalArgumentException naming the invalid or missing field
     */
    public static List<ServedKind> parse(Document definition) {
        return parse(definition, KubernetesSchemas::schema);
    }

    /** Like {@link #parse(Document)}, with a lookup for schema references. */
    static List<ServedKind> parse(Document definition, Function<String, Schema> schemaResolver) {
        VersionParser parser =
                new VersionParser(
                        definition,
                        definition.at("spec", "names"),
                        new SchemaReader(schemaResolver));
        List<JsonNode> versions = new ArrayList<>(definition.items("spec", "versions"));
        versions.removeIf(version -> !version.path("served").asBoolean(true));
        versions.sort((a, b) -> Boolean.compare(isStorageVersion(b), isStorageVersion(a)));
        if (versions.isEmpty()) {
            throw new IllegalArgumentException(
                    "spec.versions: at least one version must be served");
        }
        return versions.stream()
                .map(version -> parser.toServedKind(version, Optional.empty()))
                .toList();
    }

    /**
     * Returns the served versions of an established definition, under its accepted names.
     *
     * @param type the type that the definition's name stands for
     * @throws IllegalArgumentException if the definition cannot be served
     */
    static List<ServedKind> parseApplied(
            ResourceType type,
            Document definition,
            Revision revision,
            ConversionClient conversions) {
        VersionParser parser =
                new VersionParser(
                        definition,
                        definition.at("status", "acceptedNames"),
                        SchemaReader.forMerging());
        AppliedVersionReader versions =
                new AppliedVersionReader(definition, revision, parser::schema, conversions);
        List<ServedKind> kinds =
                versions.servedVersions().stream()
                        .map(version ->
                                parser.toServedKind(version, Optional.of(versions.read(version))))
                        .toList();
        if (kinds.stream().anyMatch(kind -> !kind.type().equals(type))) {
            throw new IllegalArgumentException(
                    "metadata.name must be spec.names.plural+\".\"+spec.group");
        }
        // The registry rejects a version that is listed twice.
        return KindRegistry.of(kinds).kinds();
    }

    private static boolean isStorageVersion(JsonNode version) {
        return version.path("storage").asBoolean(true);
    }

    private record VersionParser(Document definition, JsonNode names, SchemaReader schemas) {
        ServedKind toServedKind(JsonNode version, Optional<AppliedVersion> applied) {
            String kind = names.path("kind").asText();
            if (kind.isEmpty()) {
                throw new IllegalArgumentException("spec.names.kind is missing");
            }
            String versionName = version.path("name").asText();
            ResourceType type =
                    new ResourceType(
                            requiredText("spec", "group"), requiredText("spec", "names", "plural"));
            JsonNode schema = version.path("schema").path("openAPIV3Schema");
            return new ServedKind(
                    type,
                    versionName,
                    kind,
                    names(kind),
                    definition.text("spec", "scope").equals("Namespaced"),
                    Origin.CUSTOM,
                    version.path("subresources").has("status"),
                    scale(version.path("subresources").path("scale")),
                    applied.isPresent()
                            ? AppliedColumns.of(version.path("additionalPrinterColumns"))
                            : columns(version),
                    reverseDomain(type.group()) + "." + versionName + "." + kind,
                    schema.path("description").asText(),
                    schema(schema),
                    applied);
        }

        private String requiredText(String... path) {
            return definition
                    .optionalText(path)
                    .orElseThrow(() ->
                            new IllegalArgumentException(String.join(".", path) + " is missing"));
        }

        private Names names(String kind) {
            return new Names(
                    names.path("singular").asText(kind.toLowerCase(Locale.ROOT)),
                    ObjectFields.strings(names.path("shortNames")),
                    ObjectFields.strings(names.path("categories")),
                    names.path("listKind").asText(kind + "List"));
        }

        private static Optional<ScalePaths> scale(JsonNode scale) {
            return scale.isMissingNode()
                    ? Optional.empty()
                    : Optional.of(
                            new ScalePaths(
                                    scale.path("specReplicasPath").asText(),
                                    scale.path("statusReplicasPath").asText(),
                                    scale.path("labelSelectorPath").asText()));
        }

        private List<PrinterColumn> columns(JsonNode version) {
            List<PrinterColumn> columns = new ArrayList<>();
            columns.add(TableCells.NAME);
            for (JsonNode column : version.path("additionalPrinterColumns")) {
                columns.add(column(column));
            }
            if (columns.size() == 1) {
                columns.add(TableCells.AGE);
            }
            return columns;
        }

        private PrinterColumn column(JsonNode column) {
            String type = column.path("type").asText();
            return new PrinterColumn(
                    column.path("name").asText(),
                    type,
                    column.path("format").asText(),
                    column.path("priority").asInt(),
                    column.path("description").asText(),
                    cell(column, type));
        }

        private PrinterColumn.CellFunction cell(JsonNode column, String type) {
            if (column.has("function")) {
                String name = column.get("function").asText();
                return CrdColumnFunctions.byName(name)
                        .orElseThrow(() ->
                                new IllegalArgumentException("unknown column function " + name));
            }
            JsonPath path = JsonPath.parse(column.path("jsonPath").asText());
            return (object, now) ->
                    path.first(object.node())
                            .map(value -> type.equals("date") ? TableCells.age(value, now) : value)
                            .orElse(NullNode.getInstance());
        }

        /** Reads a schema and adds the standard fields apiVersion, kind and metadata. */
        private Schema schema(JsonNode node) {
            Schema declared = schemas.read(node);
            LinkedHashMap<String, SchemaField> fields = new LinkedHashMap<>();
            Schema text = Schema.Scalar.of(Schema.Scalar.Type.STRING);
            fields.put(
                    "apiVersion",
                    SchemaField.of(
                            text,
                            "APIVersion defines the group and version of this object's schema."));
            fields.put("kind", SchemaField.of(text, "The kind of this object."));
            fields.put(
                    "metadata",
                    SchemaField.of(
                            KubernetesSchemas.ref(KubernetesSchemas.OBJECT_META),
                            "Standard object's metadata, such as the name and labels."));
            if (declared instanceof ObjectSchema objectSchema) {
                objectSchema.fields().forEach(fields::putIfAbsent);
                return new ObjectSchema(
                        fields,
                        objectSchema.required(),
                        objectSchema.additionalProperties(),
                        false);
            }
            return new ObjectSchema(
                    fields, new LinkedHashSet<>(), Optional.of(new Schema.Any(false)), false);
        }

        private static String reverseDomain(String group) {
            return String.join(".", List.of(group.split("\\.")).reversed());
        }
    }
}
