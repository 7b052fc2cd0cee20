package dev.portolan.compat.migrate.karmada;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.compat.migrate.SourceField;
import dev.portolan.interpreters.patch.JsonPatch;
import dev.portolan.interpreters.patch.PatchException;
import dev.portolan.model.override.ArgsOverride;
import dev.portolan.model.override.EmbeddedOverride;
import dev.portolan.model.override.MetadataOverride;
import dev.portolan.model.override.PatchOperation;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Json;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The translation of one of Karmada's override rules. Both systems apply images, arguments, labels,
 * annotations and patches in this order. Where the result depends on the object, the templates of
 * the input decide, and a finding says so.
 */
final class Overriders {
    private static final String ADD = "add";
    private static final String REMOVE = "remove";
    private static final String REPLACE = "replace";

    /**
     * A native rule without its name and selectors.
     *
     * @param only the one object for which the rule was written; empty for all selected objects
     */
    record Rule(ObjectNode json, Optional<Document> only) {}

    private Overriders() {}

    /**
     * @param rule holds {@code targetCluster} and {@code overriders}
     * @param selected the templates of the input that the override policy selects
     */
    static List<Rule> translate(SourceField rule, List<Document> selected) {
        SourceField overriders = rule.get("overriders");
        ObjectNode header = Json.mapper().createObjectNode();
        if (rule.get("targetCluster").isSet()) {
            header.set("clusters", ClusterSelectors.affinity(rule.get("targetCluster")));
        }
        List<Rule> rules = new ArrayList<>();
        ContainerOverriders.commandPatches(overriders.get("commandOverrider"), selected)
                .forEach((object, patch) ->
                        rules.add(
                                new Rule(
                                        header.deepCopy().set("jsonPatch", patch),
                                        Optional.of(object))));
        ObjectNode json = header.deepCopy();
        setUnlessEmpty(
                json,
                "images",
                ContainerOverriders.images(overriders.get("imageOverrider"), selected));
        setUnlessEmpty(json, "args", args(overriders.get("argsOverrider")));
        setUnlessEmpty(
                json, "labels", metadata(overriders.get("labelsOverrider"), "labels", selected));
        setUnlessEmpty(
                json,
                "annotations",
                metadata(overriders.get("annotationsOverrider"), "annotations", selected));
        setUnlessEmpty(json, "embedded", embedded(overriders.get("fieldOverrider")));
        setUnlessEmpty(json, "jsonPatch", plaintext(overriders.get("plaintext"), selected));
        if (!json.equals(header)) {
            rules.add(new Rule(json, Optional.empty()));
        }
        return rules;
    }

    private static void setUnlessEmpty(ObjectNode rule, String field, JsonNode value) {
        if (!value.isEmpty()) {
            rule.set(field, value);
        }
    }

    /** Returns the operator, or reports the overrider and returns empty. */
    static Optional<String> operator(SourceField overrider, String... allowed) {
        String operator = overrider.get("operator").text();
        if (List.of(allowed).contains(operator)) {
            return Optional.of(operator);
        }
        overrider.lost("the operator must be one of " + List.of(allowed));
        return Optional.empty();
    }

    /** Returns the overriders whose operator is allowed, and reports the others. */
    static List<SourceField> withOperator(SourceField overriders, String... allowed) {
        return overriders.items().stream()
                .filter(overrider -> operator(overrider, allowed).isPresent())
                .toList();
    }

    /** Returns true if Portolan accepts the translation, and otherwise reports the overrider. */
    static boolean isValid(JsonNode translation, Class<?> type, SourceField overrider) {
        try {
            var _ = Json.read(translation, type);
            return true;
        } catch (DocumentException e) {
            overrider.lost(e.problem());
            return false;
        }
    }

    private static ArrayNode args(SourceField overriders) {
        ArrayNode args = Json.mapper().createArrayNode();
        for (SourceField overrider : withOperator(overriders, ADD, REMOVE)) {
            String operator = overrider.get("operator").text();
            ObjectNode change =
                    args.objectNode().put("container", overrider.get("containerName").text());
            change.set(operator, Json.array(overrider.get("value").texts()));
            if (isValid(change, ArgsOverride.class, overrider)) {
                args.add(change);
            }
        }
        return args;
    }

    private static JsonNode metadata(
            SourceField overriders, String field, List<Document> selected) {
        Map<String, String> set = new TreeMap<>();
        Set<String> removed = new TreeSet<>();
        for (SourceField overrider : withOperator(overriders, ADD, REMOVE, REPLACE)) {
            String operator = overrider.get("operator").text();
            for (var entry : overrider.get("value").entries().entrySet()) {
                SourceField value = entry.getValue();
                // Earlier releases of Karmada needed the keys escaped as in a JSON pointer.
                String key = entry.getKey().replace("~1", "/");
                String text = value.text();
                if (!isValid(
                        Json.tree(Map.of(REMOVE, List.of(key))), MetadataOverride.class, value)) {
                    continue;
                }
                if (operator.equals(REMOVE)) {
                    set.remove(key);
                    removed.add(key);
                } else if (operator.equals(ADD)
                        || set.containsKey(key)
                        || (!removed.contains(key) && mayHaveKey(value, field, key, selected))) {
                    set.put(key, text);
                }
            }
        }
        ObjectNode change = Json.mapper().createObjectNode();
        setUnlessEmpty(change, "set", Json.tree(set));
        setUnlessEmpty(change, REMOVE, Json.array(List.copyOf(removed)));
        return change;
    }

    /**
     * Karmada's {@code replace} skips an object without the key, and Portolan has no such operator.
     */
    private static boolean mayHaveKey(
            SourceField entry, String field, String key, List<Document> selected) {
        long count = selected.stream().filter(object -> object.has("metadata", field, key)).count();
        if (count == 0 && !selected.isEmpty()) {
            entry.changed(
                    "is left out, because Karmada replaces only a key that exists, and no selected"
                            + " object has it");
            return false;
        }
        if (count == 0 || count < selected.size()) {
            entry.changed("is now also added to the objects that lack the key");
        }
        return true;
    }

    private static ArrayNode embedded(SourceField overriders) {
        ArrayNode changes = Json.mapper().createArrayNode();
        for (SourceField overrider : overriders.items()) {
            String format = overrider.get("yaml").isSet() ? "yaml" : "json";
            if (format.equals("yaml")) {
                overrider.get("json").lostIfSet("a string holds either YAML or JSON");
            }
            ObjectNode change =
                    changes.objectNode()
                            .put("path", overrider.get("fieldPath").text())
                            .put("format", format.toUpperCase(Locale.ROOT));
            withOperator(overrider.get(format), ADD, REMOVE, REPLACE)
                    .forEach(step ->
                            change.withArrayProperty("patch").add(operation(step, "subPath")));
            if (isValid(change, EmbeddedOverride.class, overrider)) {
                changes.add(change);
            }
        }
        return changes;
    }

    private static ObjectNode operation(SourceField overrider, String pathField) {
        String operator = overrider.get("operator").text();
        ObjectNode operation =
                Json.mapper()
                        .createObjectNode()
                        .put("op", operator)
                        .put("path", overrider.get(pathField).text());
        JsonNode value = overrider.get("value").take();
        if (!operator.equals(REMOVE) && !value.isMissingNode()) {
            operation.set("value", value);
        }
        return operation;
    }

    private static ArrayNode plaintext(SourceField overriders, List<Document> selected) {
        ArrayNode patch = Json.mapper().createArrayNode();
        List<ObjectNode> copies =
                overriders.isSet()
                        ? selected.stream().map(Overriders::patchTarget).toList()
                        : List.of();
        for (SourceField overrider : withOperator(overriders, ADD, REMOVE, REPLACE)) {
            ObjectNode operation = operation(overrider, "path");
            if (isValid(operation, PatchOperation.class, overrider)) {
                copies.forEach(copy -> tryOut(operation, copy, overrider));
                patch.add(operation);
            }
        }
        return patch;
    }

    private static ObjectNode patchTarget(Document template) {
        ObjectNode copy = template.mutableCopy();
        Stream.of("labels", "annotations")
                .forEach(field ->
                        copy.withObjectProperty("metadata").putIfAbsent(field, copy.objectNode()));
        return copy;
    }

    /**
     * Karmada patches an object with its defaults, and Portolan the object as it was written. So
     * the replacement of a field that is left to its default becomes an addition.
     */
    private static void tryOut(ObjectNode operation, ObjectNode copy, SourceField overrider) {
        String path = operation.path("path").asText();
        if (operation.path("op").asText().equals(REPLACE)
                && copy.at(path).isMissingNode()
                && copy.at(path.substring(0, path.lastIndexOf('/'))).isObject()) {
            operation.put("op", ADD);
        }
        try {
            JsonPatch.applyInPlace(copy, operation.deepCopy());
        } catch (PatchException e) {
            overrider.changed(
                    "fails on %s %s unless an earlier rule creates the path; Portolan patches an object as you wrote it, without defaults"
                            .formatted(
                                    copy.path("kind").asText(),
                                    copy.at("/metadata/name").asText()));
        }
    }
}
