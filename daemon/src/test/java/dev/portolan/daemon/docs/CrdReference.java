package dev.portolan.daemon.docs;

import static dev.portolan.daemon.docs.MarkdownPage.code;
import static dev.portolan.daemon.docs.MarkdownPage.link;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;

import dev.portolan.model.resource.ResourceType;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Generates the reference of custom resources from the bundled CustomResourceDefinitions. */
final class CrdReference {
    private static final List<String> CONSTRAINTS =
            List.of(
                    "default",
                    "enum",
                    "minimum",
                    "maximum",
                    "minItems",
                    "maxItems",
                    "maxLength",
                    "pattern");

    /** The length of a field's schema, as JSON, from which a repetition refers to the first. */
    private static final int REFER_FROM = 160;

    /** The place at which the page describes each long schema of a field. */
    private final Map<JsonNode, String> firstUses = new HashMap<>();

    private CrdReference() {}

    static MarkdownPage render(Path directory) throws IOException {
        var yaml = new YAMLMapper();
        Path shared = directory.resolve("shared.yaml");
        List<JsonNode> crds = new ArrayList<>();
        try (var files = Files.list(directory)) {
            for (Path file :
                    files.filter(file -> Files.isRegularFile(file) && !file.equals(shared))
                            .sorted()
                            .toList()) {
                crds.add(yaml.readTree(file.toFile()).required("spec"));
            }
        }
        ObjectNode definitions = (ObjectNode) yaml.readTree(shared.toFile());
        definitions.setAll(
                (ObjectNode) yaml.readTree(directory.resolve("generated/records.yaml").toFile()));
        inlineUnshared(crds, definitions);
        var reference = new CrdReference();
        var page =
                new MarkdownPage()
                        .block(
                                """
                                # Custom resources
                                This page lists the kinds that Portolan adds to Kubernetes, with the fields of those in `portolan.dev`. `kubectl explain KIND` shows the same descriptions,
                                and also the fields inside each field of a status, of the [internal kinds](api-conventions.md#internal-kinds), and of other projects' kinds.
                                In a field's path, `[]` stands for each item of a list, and `*` for each value of a map.
                                """);
        page.table("Kind", "API group", "Versions", "Scope", "Short names");
        for (JsonNode crd : crds) {
            page.row(
                    link(crd.at("/names/kind").asText()),
                    code(crd.path("group").asText()),
                    crd.path("versions")
                            .valueStream()
                            .map(version -> values(version.path("name")))
                            .collect(Collectors.joining(", ")),
                    crd.path("scope").asText(),
                    values(crd.at("/names/shortNames")));
        }
        for (JsonNode crd : crds) {
            JsonNode stored =
                    crd.path("versions")
                            .valueStream()
                            .filter(version -> version.path("storage").asBoolean())
                            .findFirst()
                            .orElseThrow();
            String kind = crd.at("/names/kind").asText();
            JsonNode schema = stored.requiredAt("/schema/openAPIV3Schema");
            if (crd.path("group").asText().equals(ResourceType.PORTOLAN_GROUP)) {
                reference.addSchema(page, "## ", kind, schema);
            } else {
                page.block("## " + kind).block(schema.path("description").asText());
            }
        }
        page.block("## Shared types");
        // Only the types that the page links to appear, and each can link to further ones.
        Map<String, JsonNode> missing = new TreeMap<>();
        definitions.forEachEntry((name, schema) -> missing.put(simpleName(name), schema));
        List<String> linked;
        do {
            String text = page.toString();
            linked = missing.keySet().stream().filter(name -> text.contains(link(name))).toList();
            linked.forEach(name -> reference.addSchema(page, "### ", name, missing.remove(name)));
        } while (!linked.isEmpty());
        return page;
    }

    /** Moves each definition that has only one reference to that place. */
    private static void inlineUnshared(List<JsonNode> crds, ObjectNode definitions) {
        Stream.concat(crds.stream(), definitions.valueStream())
                .flatMap(CrdReference::references)
                .collect(Collectors.groupingBy(reference -> reference.get("$ref").asText()))
                .forEach((name, references) -> {
                    if (references.size() == 1 && definitions.has(name)) {
                        ObjectNode reference = references.getFirst().without("$ref");
                        definitions.remove(name).forEachEntry(reference::putIfAbsent);
                    }
                });
    }

    private static Stream<ObjectNode> references(JsonNode node) {
        return node instanceof ObjectNode object && object.has("$ref")
                ? Stream.of(object)
                : node.valueStream().flatMap(CrdReference::references);
    }

    private void addSchema(MarkdownPage page, String level, String heading, JsonNode schema) {
        page.block(level + heading).block(schema.path("description").asText());
        if (!schema.has("properties")) {
            page.block("Type: " + type(schema));
        }
        page.table("Field", "Type", "Description");
        addFields(page, heading, "", schema);
    }

    private void addFields(MarkdownPage page, String heading, String parent, JsonNode schema) {
        List<String> required =
                schema.path("required").valueStream().map(JsonNode::asText).toList();
        schema.path("properties")
                .forEachEntry((name, field) -> {
                    String path = parent.isEmpty() ? name : parent + "." + name;
                    String type = type(field) + (required.contains(name) ? "; required" : "");
                    String description = field.path("description").asText();
                    if (parent.equals("status")) {
                        page.row(code(path), type, description);
                    } else if (path.matches("spec|status")
                            && field.has("properties")
                            && description.matches("[^.,]*\\.")) {
                        // One clause only sums up the rows that follow.
                        addFields(page, heading, path, field);
                    } else if (firstUses.containsKey(field)) {
                        page.row(code(path), type, "See " + firstUses.get(field) + ".");
                    } else {
                        if (field.toString().length() >= REFER_FROM) {
                            firstUses.put(field, code(path) + " in " + link(heading));
                        }
                        page.row(code(path), type, description);
                        addFields(page, heading, path, field);
                    }
                });
        if (schema.has("items")) {
            addFields(page, heading, parent + "[]", schema.get("items"));
        } else if (schema.has("additionalProperties")) {
            addFields(page, heading, parent + ".*", schema.get("additionalProperties"));
        }
    }

    private static String type(JsonNode schema) {
        return baseType(schema)
                + CONSTRAINTS.stream()
                        .filter(schema::has)
                        .map(name -> "; " + name + " " + values(schema.get(name)))
                        .collect(Collectors.joining());
    }

    private static String baseType(JsonNode schema) {
        if (schema.has("$ref")) {
            return link(simpleName(schema.get("$ref").asText()));
        } else if (schema.has("items")) {
            return "list of " + type(schema.get("items"));
        } else if (schema.has("additionalProperties")) {
            return "map of " + type(schema.get("additionalProperties"));
        }
        return schema.path("format").asText(schema.path("type").asText("any"));
    }

    private static String values(JsonNode value) {
        return value.isValueNode() || value.isObject()
                ? code(value.isTextual() && !value.asText().isEmpty() ? value.asText() : value)
                : value.valueStream().map(CrdReference::values).collect(Collectors.joining(", "));
    }

    private static String simpleName(String definition) {
        return definition.substring(definition.lastIndexOf('.') + 1);
    }
}
