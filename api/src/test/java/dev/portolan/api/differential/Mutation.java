package dev.portolan.api.differential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;

import dev.portolan.interpreters.patch.JsonPatch;
import dev.portolan.interpreters.patch.PatchResult;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * A change to one field of a manifest, as an operation of a JSON patch.
 *
 * @param name the kind of change, such as {@code negative}
 * @param value the new value; a missing node removes the field
 */
record Mutation(String name, String pointer, JsonNode value) {
    private static final Pattern QUANTITY_FIELD =
            Pattern.compile(
                    ".*/((requests|limits|hard|capacity|min|max|default|defaultRequest)/[^/]+|sizeLimit|divisor|averageValue|target/value)");
    private static final Pattern MAP_FIELD =
            Pattern.compile(
                    ".*/(labels|annotations|matchLabels|nodeSelector|data|stringData|binaryData|requests|limits|hard)");

    /** Returns the mutations of all fields, except those that identify the object's type. */
    static List<Mutation> of(ObjectNode manifest) {
        List<Mutation> mutations = new ArrayList<>();
        collect(
                "",
                manifest.deepCopy().without(List.of("apiVersion", "kind", "status")),
                mutations);
        mutations.removeIf(mutation -> mutation.pointer.matches("|/metadata|/metadata/namespace"));
        return mutations;
    }

    static List<Mutation> ofStatus(ObjectNode manifest) {
        List<Mutation> mutations = new ArrayList<>();
        collect("/status", manifest.path("status"), mutations);
        return mutations;
    }

    private static void collect(String pointer, JsonNode value, List<Mutation> mutations) {
        replacements(pointer, value)
                .forEach((name, replacement) -> {
                    if (!replacement.equals(value)) {
                        mutations.add(new Mutation(name, pointer, replacement));
                    }
                });
        value.forEachEntry((name, child) ->
                collect(pointer + "/" + name.replace("/", "~1"), child, mutations));
        for (int i = 0; value.isArray() && i < value.size(); i++) {
            collect(pointer + "/" + i, value.get(i), mutations);
        }
    }

    private static Map<String, JsonNode> replacements(String pointer, JsonNode value) {
        Map<String, JsonNode> values = new LinkedHashMap<>();
        values.put("remove", MissingNode.getInstance());
        values.put("wrong type", value.isBoolean() ? TextNode.valueOf("yes") : BooleanNode.TRUE);
        if (value instanceof ObjectNode object) {
            values.put("empty", object.objectNode());
            if (MAP_FIELD.matcher(pointer).matches()) {
                values.put("bad key", object.deepCopy().put("bad key!", "1000"));
            }
        } else if (value instanceof ArrayNode list && !list.isEmpty()) {
            values.put("empty", list.arrayNode());
            values.put("duplicate", list.deepCopy().add(list.get(0)));
        } else if (value.isBoolean()) {
            values.put("other", BooleanNode.valueOf(!value.booleanValue()));
        } else if (value.isNumber()) {
            values.put("empty", IntNode.valueOf(0));
            values.put("negative", IntNode.valueOf(-1));
            values.put("other", IntNode.valueOf(value.intValue() + 1));
            values.put("huge", IntNode.valueOf(99_999));
            values.put("overflow", LongNode.valueOf(1L << 32));
        } else if (QUANTITY_FIELD.matcher(pointer).matches()) {
            values.put("empty", IntNode.valueOf(0));
            values.put("negative", TextNode.valueOf("-1"));
            values.put("other", TextNode.valueOf("0.0005"));
            values.put("huge", TextNode.valueOf("2048Gi"));
            values.put("bad name", TextNode.valueOf("1GB"));
        } else {
            values.put("empty", TextNode.valueOf(""));
            values.put("other", TextNode.valueOf("other"));
            values.put("bad name", TextNode.valueOf("../Bad_Name!"));
            values.put("huge", TextNode.valueOf("a".repeat(300)));
        }
        return values;
    }

    /** Returns the path of the field without list positions, and the kind of change. */
    String description() {
        return pointer.replaceAll("/\\d+(?=/|$)", "/*") + " " + name;
    }

    ArrayNode asPatch() {
        ArrayNode patch = JsonNodeFactory.instance.arrayNode();
        ObjectNode operation = patch.addObject().put("path", pointer);
        if (value.isMissingNode()) {
            operation.put("op", "remove");
        } else {
            operation.put("op", "replace").set("value", value);
        }
        return patch;
    }

    ObjectNode applyTo(ObjectNode manifest) {
        return ((PatchResult.Patched) JsonPatch.apply(manifest.deepCopy(), asPatch())).object();
    }
}
