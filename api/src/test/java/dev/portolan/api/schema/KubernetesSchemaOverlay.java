package dev.portolan.api.schema;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Json;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The parsed {@code kubernetes-facts.txt}, an input of {@link SchemaGenerator}. It lists the root
 * definitions to generate, and the list types, merge strategies and defaults that the Java client's
 * model classes lack.
 */
final class KubernetesSchemaOverlay {
    private static final String FILE = "kubernetes-facts.txt";
    private final List<String> roots = new ArrayList<>();
    private final List<List<String>> directives = new ArrayList<>();

    private KubernetesSchemaOverlay(String table) {
        table.lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .map(line -> List.of(line.split(" +", 4)))
                .forEach(row -> {
                    if (row.getFirst().equals("root")) {
                        roots.add(row.get(1));
                    } else {
                        directives.add(row);
                    }
                });
    }

    static KubernetesSchemaOverlay load() {
        try (InputStream in =
                Objects.requireNonNull(
                        KubernetesSchemaOverlay.class.getResourceAsStream(FILE), FILE)) {
            return new KubernetesSchemaOverlay(
                    new String(in.readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    List<String> roots() {
        return roots;
    }

    /**
     * Adds the merge strategies and defaults to generated definitions.
     *
     * @throws IllegalArgumentException if a directive is unknown or names a field that does not
     *     exist
     */
    void applyTo(ObjectNode definitions) {
        directives.forEach(directive -> apply(directive, definitions));
    }

    private static void apply(List<String> directive, ObjectNode definitions) {
        JsonNode definition = definitions.path(directive.get(1));
        JsonNode target =
                directive.size() == 2
                        ? definition
                        : definition.path("properties").path(directive.get(2));
        if (!(target instanceof ObjectNode schema)) {
            throw new IllegalArgumentException("no such field: " + String.join(" ", directive));
        }
        switch (directive.getFirst()) {
            case "atomic", "granular" -> schema.put("x-kubernetes-map-type", directive.getFirst());
            case "list" -> {
                schema.put("x-kubernetes-list-type", "map");
                for (String key : directive.get(3).split(",")) {
                    schema.withArray("/x-kubernetes-list-map-keys").add(key);
                }
            }
            case "set" -> schema.put("x-kubernetes-list-type", "set");
            case "merge" -> {
                addStrategy(schema, "merge");
                if (directive.size() == 4) {
                    schema.put("x-kubernetes-patch-merge-key", directive.get(3));
                }
            }
            case "retain" -> addStrategy(schema, "retainKeys");
            case "default" -> schema.set("default", parseJson(directive.get(3)));
            default -> throw new IllegalArgumentException("unknown directive " + directive);
        }
    }

    private static void addStrategy(ObjectNode schema, String strategy) {
        String existing = schema.path("x-kubernetes-patch-strategy").asText();
        schema.put(
                "x-kubernetes-patch-strategy",
                existing.isEmpty() ? strategy : existing + "," + strategy);
    }

    private static JsonNode parseJson(String text) {
        try {
            return Json.mapper().readTree(text);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("not JSON: " + text, e);
        }
    }
}
