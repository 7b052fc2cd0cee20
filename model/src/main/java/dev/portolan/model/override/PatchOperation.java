package dev.portolan.model.override;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.interpreters.patch.JsonPatch;
import dev.portolan.interpreters.patch.JsonTreeLimits;
import dev.portolan.interpreters.patch.PatchException;
import dev.portolan.model.resource.Json;
import dev.portolan.model.schema.OpenApi;
import dev.portolan.model.schema.Required;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * One operation of a JSON patch (RFC 6902), whose value may be computed. It cannot write the
 * identity of the object, its status, or any metadata other than labels and annotations.
 *
 * @param op the operation
 * @param path a JSON pointer, such as /spec/template/spec/nodeSelector
 * @param from the JSON pointer of the source for move and copy
 * @param value the value for add, replace and test. Java: must not be modified; a JSON null counts
 *     as absent
 * @param valueExpression a CEL expression that returns the value. It has the same variables as in
 *     env
 */
public record PatchOperation(
        @Required @OpenApi(values = {"add", "remove", "replace", "move", "copy", "test"}) String op,
        @Required @JsonSetter(nulls = Nulls.SET) String path,
        Optional<String> from,
        Optional<JsonNode> value,
        Optional<ValueExpression> valueExpression) {
    private static final Set<String> WITH_VALUE = Set.of("add", "replace", "test");
    private static final Set<String> WITH_SOURCE = Set.of("move", "copy");
    private static final Pattern METADATA_MAP = Pattern.compile("/metadata/(labels|annotations)");
    private static final Pattern METADATA_ENTRY = Pattern.compile(METADATA_MAP + "/[^/]*");
    private static final Pattern FIXED =
            Pattern.compile("(/(apiVersion|kind|status|metadata)(/.*)?)?", Pattern.DOTALL);

    public PatchOperation {
        if (path == null
                || !(WITH_VALUE.contains(op) || WITH_SOURCE.contains(op) || op.equals("remove"))) {
            throw new IllegalArgumentException(
                    "an operation needs a path and an op: add, remove, replace, move, copy or"
                            + " test");
        }
        value = checkValue(op, value, valueExpression);
        if (from.isPresent() != WITH_SOURCE.contains(op)) {
            throw new IllegalArgumentException(
                    op + (from.isEmpty() ? " needs" : " takes no") + " from");
        }
        checkSyntax(path);
        from.ifPresent(PatchOperation::checkSyntax);
        writtenPaths(op, path, from).forEach(PatchOperation::checkWritable);
    }

    /** Returns the literal value, if the operation has as many values as it needs. */
    static Optional<JsonNode> checkValue(
            String op, Optional<JsonNode> value, Optional<ValueExpression> expression) {
        Optional<JsonNode> literal =
                value == null ? Optional.empty() : value.filter(node -> !node.isNull());
        int values = (literal.isPresent() ? 1 : 0) + (expression.isPresent() ? 1 : 0);
        if (values != (WITH_VALUE.contains(op) ? 1 : 0)) {
            throw new IllegalArgumentException(
                    op
                            + (WITH_VALUE.contains(op)
                                    ? " needs either value or valueExpression"
                                    : " takes no value"));
        }
        return literal;
    }

    static void checkSyntax(String pointer) {
        if (!pointer.isEmpty() && !pointer.startsWith("/")) {
            throw new IllegalArgumentException("the path \"" + pointer + "\" must begin with /");
        }
        if (pointer.chars().filter(c -> c == '/').count() > JsonTreeLimits.MAX_DEPTH) {
            throw new IllegalArgumentException(
                    "a path may have at most " + JsonTreeLimits.MAX_DEPTH + " steps");
        }
    }

    static void checkWritable(String pointer) {
        if (METADATA_ENTRY.matcher(pointer).matches()) {
            MetadataOverride.checkKey(JsonPointer.compile(pointer).last().getMatchingProperty());
        } else if (FIXED.matcher(pointer).matches() && !METADATA_MAP.matcher(pointer).matches()) {
            throw new IllegalArgumentException(
                    "an override cannot change "
                            + (pointer.isEmpty() ? "the whole object" : pointer)
                            + ": apiVersion, kind, status and all metadata other than labels and"
                            + " annotations are fixed. Write a / in a key as ~1");
        }
    }

    /** Returns true if the path, the value or the expression names a field. */
    public boolean mentions(String field) {
        return path.contains(field)
                || value.filter(node -> node.findValue(field) != null).isPresent()
                || valueExpression.filter(found -> found.text().contains(field)).isPresent();
    }

    /** Returns the JSON pointers at which the operation changes the object. */
    public List<String> writtenPaths() {
        return writtenPaths(op, path, from);
    }

    private static List<String> writtenPaths(String op, String path, Optional<String> from) {
        return switch (op) {
            case "test" -> List.of();
            case "move" -> List.of(path, from.orElseThrow());
            default -> List.of(path);
        };
    }

    /** Changes the copy in place, or throws an {@link OverrideException}. */
    public void applyTo(OverrideTarget target) {
        ObjectNode operation = Json.mapper().createObjectNode().put("op", op).put("path", path);
        value.or(() -> valueExpression.map(target::evaluate))
                .ifPresent(node -> operation.set("value", node));
        target.charge(path.length());
        if (from.isPresent()) {
            operation.put("from", from.get());
            chargeSource(target, target.root().at(from.get()));
        }
        try {
            JsonPatch.applyInPlace(target.root(), operation);
        } catch (PatchException e) {
            // The message of a failed test quotes the value, which may be a Secret's.
            throw new OverrideException(
                    op + " " + path + " failed" + (op.equals("test") ? "" : ": " + e.getMessage()));
        }
        if (path.startsWith("/metadata/")) {
            target.checkMetadata();
        }
    }

    /** Repeated copies could double the object's size, and repeated moves add to its depth. */
    private void chargeSource(OverrideTarget target, JsonNode source) {
        Optional<String> problem = new JsonTreeLimits().check(source);
        if (problem.isPresent()) {
            throw new OverrideException("the source of " + op + " " + problem.get());
        }
        target.charge(source.toString().length());
    }
}
