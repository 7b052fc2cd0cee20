package dev.portolan.api.schema.structural;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.interpreters.cel.CelEnvironment;
import dev.portolan.interpreters.cel.CelException;
import dev.portolan.interpreters.cel.CelProgram;
import dev.portolan.interpreters.cel.ValueType;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * One compiled entry of {@code x-kubernetes-validations}.
 *
 * @param problem the reason why the rule does not compile
 * @param messageProblem the reason why its {@code messageExpression} does not compile
 */
record ValidationRule(
        JsonNode json,
        Optional<CelProgram> program,
        Optional<String> problem,
        Optional<CelProgram> messageProgram,
        Optional<String> messageProblem) {
    static final String SELF = "self";
    static final String OLD_SELF = "oldSelf";

    private static final ValueType STRING = ValueType.Scalar.STRING;
    private static final Map<String, ValueType> RESOURCE_FIELDS =
            Map.of(
                    "apiVersion",
                    STRING,
                    "kind",
                    STRING,
                    "metadata",
                    new ValueType.ObjectOf(Map.of("name", STRING, "generateName", STRING)));

    private record Compiled(Optional<CelProgram> program, Optional<String> problem) {
        static final Compiled ABSENT = new Compiled(Optional.empty(), Optional.empty());

        static Compiled failed(String problem) {
            return new Compiled(Optional.empty(), Optional.of(problem));
        }
    }

    static List<ValidationRule> compileAll(StructuralSchema schema) {
        return schema.json()
                .path(StructuralSchema.RULES)
                .valueStream()
                .map(json -> compile(json, schema.celType()))
                .toList();
    }

    private static ValidationRule compile(JsonNode json, ValueType self) {
        boolean optional = json.path("optionalOldSelf").booleanValue();
        CelEnvironment environment =
                CelEnvironment.kubernetes()
                        .withVariable(SELF, self)
                        .withVariable(OLD_SELF, optional ? new ValueType.OptionalOf(self) : self);
        Compiled rule = compile(environment, json.path("rule"), "bool", "cel expression");
        Compiled message =
                json.has("messageExpression")
                        ? compile(
                                environment,
                                json.path("messageExpression"),
                                "string",
                                "messageExpression")
                        : Compiled.ABSENT;
        return new ValidationRule(
                json, rule.program(), rule.problem(), message.program(), message.problem());
    }

    private static Compiled compile(
            CelEnvironment environment, JsonNode text, String type, String subject) {
        try {
            CelProgram program = environment.compileStrictly(text.asText());
            return program.resultTypeName().equals(type)
                    ? new Compiled(Optional.of(program), Optional.empty())
                    : Compiled.failed(subject + " must evaluate to a " + type);
        } catch (CelException e) {
            return Compiled.failed("compilation failed: " + e.getMessage());
        }
    }

    /** Returns the type that rules see. A field without a type in the schema is not visible. */
    static ValueType typeOf(StructuralSchema schema) {
        return switch (schema.type()) {
            case "boolean" -> ValueType.Scalar.BOOL;
            case "integer" -> ValueType.Scalar.INT;
            case "number" -> ValueType.Scalar.DOUBLE;
            case "string" -> ValueType.ofString(schema.json().path("format").asText());
            case "array" -> {
                StructuralSchema items = schema.items();
                yield new ValueType.ListOf(
                        items == null ? ValueType.DYN : items.celType(),
                        schema.listType().equals("atomic"));
            }
            case "object" -> objectTypeOf(schema);
            default -> ValueType.DYN;
        };
    }

    private static ValueType objectTypeOf(StructuralSchema schema) {
        StructuralSchema values = schema.additionalProperties();
        if (values != null) {
            return new ValueType.MapOf(values.celType());
        }
        Map<String, ValueType> fields = new HashMap<>();
        schema.properties()
                .forEach((name, field) -> {
                    if (!field.type().isEmpty() || field.is(StructuralSchema.INT_OR_STRING)) {
                        fields.put(name, field.celType());
                    }
                });
        if (schema.isResource()) {
            fields.putAll(RESOURCE_FIELDS);
        }
        return new ValueType.ObjectOf(fields);
    }

    /** Returns true if the rule compares a value with its earlier one. */
    boolean isTransition() {
        return program.filter(compiled -> compiled.references(OLD_SELF)).isPresent();
    }

    boolean hasOptionalOldSelf() {
        return json.path("optionalOldSelf").booleanValue();
    }

    /** Returns the message, or else the rule's text. */
    String label() {
        return json.path(json.has("message") ? "message" : "rule").asText().strip();
    }
}
