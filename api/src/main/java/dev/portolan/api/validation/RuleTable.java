package dev.portolan.api.validation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.schema.BundledYaml;
import dev.portolan.api.schema.Schema;
import dev.portolan.api.schema.Schema.ArraySchema;
import dev.portolan.api.schema.Schema.ObjectSchema;
import dev.portolan.api.schema.Schema.Scalar;
import dev.portolan.api.schema.ServedKind;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;

/** The compiler of the rule tables. It compiles each kind once, on first use. Thread-safe. */
final class RuleTable {
    private static final ObjectNode TABLE =
            BundledYaml.load(RuleTable.class, "pods.yaml")
                    .<ObjectNode>setAll(BundledYaml.load(RuleTable.class, "kinds.yaml"))
                    .<ObjectNode>setAll(BundledYaml.load(RuleTable.class, "status.yaml"))
                    .setAll(BundledYaml.load(RuleTable.class, "admission.yaml"));

    /** The parts of a status, in which Kubernetes does not enforce the schema's required fields. */
    private static final Pattern REPORT = Pattern.compile(".*(Status|(?<!Match)Condition)");

    private static final Map<String, Rule> KINDS = new ConcurrentHashMap<>();

    private RuleTable() {}

    static boolean covers(ServedKind kind) {
        return kind.origin() != ServedKind.Origin.CUSTOM
                && (TABLE.has(kind.definitionName()) || TABLE.has(kind.definitionName() + "Spec"));
    }

    static Rule of(ServedKind kind) {
        return KINDS.computeIfAbsent(kind.definitionName(), name -> compile(name, kind.schema()));
    }

    private static Rule compile(String definition, Schema schema) {
        ObjectSchema object = (ObjectSchema) schema.resolved();
        JsonNode entry = TABLE.path(definition);
        List<Rule> rules = new ArrayList<>();
        Map<String, Rule> children = new HashMap<>();
        entry.forEachEntry((path, text) -> rules.add(RuleSyntax.parse(path, text.asText())));
        object.fields()
                .forEach((name, field) -> {
                    if (!entry.has(name)
                            && !REPORT.matcher(definition).matches()
                            && object.required().contains(name)
                            && field.schema().resolved() instanceof Scalar) {
                        rules.add(RuleSyntax.parse(name, "required"));
                    }
                    if (!name.equals("metadata") && !entry.path(name).asText().equals("opaque")) {
                        boolean onCreate = entry.path(name).asText().equals("onCreate");
                        nested(field.schema())
                                .ifPresent(rule ->
                                        children.put(name, onCreate ? unlessUpdate(rule) : rule));
                    }
                });
        return field -> {
            for (Map.Entry<String, JsonNode> child : field.value().properties()) {
                Rule rule = children.get(child.getKey());
                if (rule != null) {
                    rule.check(field.get(child.getKey()));
                }
            }
            rules.forEach(rule -> rule.check(field));
        };
    }

    private static Rule unlessUpdate(Rule rule) {
        return field -> {
            if (!field.isUpdate()) {
                rule.check(field);
            }
        };
    }

    private static Optional<Rule> nested(Schema schema) {
        return switch (schema.resolved()) {
            case ObjectSchema _ when schema instanceof Schema.Ref ref ->
                    Optional.of(compile(ref.name(), ref));
            case ArraySchema list ->
                    nested(list.items()).map(rule -> field -> field.items().forEach(rule::check));
            default -> Optional.empty();
        };
    }
}
