package dev.portolan.api.validation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.collect.ImmutableList;

import dev.portolan.api.protocol.StatusCause;
import dev.portolan.interpreters.quantity.Quantity;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * A position in the object under validation: its value, its value before the update, and its path.
 * The path is only rendered for an error.
 */
final class Field {

    private final @Nullable Field parent;

    /** A field name, or a subscript in brackets; null for a list item. */
    private final @Nullable String step;

    private final int index;
    private final JsonNode value;
    private final JsonNode old;
    private final Findings findings;

    private Field(
            @Nullable Field parent,
            @Nullable String step,
            int index,
            JsonNode value,
            JsonNode old,
            Findings findings) {
        this.parent = parent;
        this.step = step;
        this.index = index;
        this.value = value;
        this.old = old;
        this.findings = findings;
    }

    static Field root(JsonNode value, JsonNode old, Findings findings) {
        return new Field(null, "", 0, value, old, findings);
    }

    /** Returns the field with a name, or with a path of names that dots separate. */
    Field get(String path) {
        int dot = path.indexOf('.');
        return dot < 0
                ? new Field(this, path, 0, value.path(path), old.path(path), findings)
                : get(path.substring(0, dot)).get(path.substring(dot + 1));
    }

    /** Returns an entry of a map. */
    Field key(String key) {
        return new Field(this, "[" + key + "]", 0, value.path(key), old.path(key), findings);
    }

    Field item(int position) {
        return new Field(this, null, position, value.path(position), old.path(position), findings);
    }

    List<Field> items() {
        List<Field> items = new ArrayList<>(value.size());
        for (int i = 0; i < value.size(); i++) {
            items.add(item(i));
        }
        return items;
    }

    List<String> keys() {
        return ImmutableList.copyOf(value.fieldNames());
    }

    /** Returns the enclosing field; the root is its own parent. */
    Field parent() {
        return parent == null ? this : parent;
    }

    Field root() {
        return parent == null ? this : parent.root();
    }

    /** Returns this value under another path, for the errors that Kubernetes reports elsewhere. */
    Field at(Field place) {
        return new Field(place.parent, place.step, place.index, value, old, findings);
    }

    /** Returns a text under this path, such as a key of this map. */
    Field withText(String text) {
        return new Field(parent, step, index, TextNode.valueOf(text), old, findings);
    }

    JsonNode value() {
        return value;
    }

    JsonNode old() {
        return old;
    }

    String text() {
        return value.asText();
    }

    long number() {
        return value.asLong();
    }

    BigDecimal quantity() {
        return quantityOf(value);
    }

    static BigDecimal quantityOf(JsonNode value) {
        // A stored object that bypassed validation can have any text here.
        return Quantity.canonical(value.asText(), Quantity.NANO_SCALE)
                .map(_ -> Quantity.parse(value.asText()))
                .orElse(BigDecimal.ZERO);
    }

    boolean is(String text) {
        return text().equals(text);
    }

    boolean has(String name) {
        return value.has(name);
    }

    boolean isPresent() {
        return !value.isMissingNode();
    }

    /** Returns true for an absent value, an empty string and an empty list. */
    boolean isEmpty() {
        return value.isTextual()
                ? text().isEmpty()
                : !isPresent() || (value.isArray() && value.isEmpty());
    }

    boolean isUpdate() {
        return !root().old.isMissingNode();
    }

    boolean isChanged() {
        return isUpdate() && !value.equals(old);
    }

    /** Returns true if a nested field has an error already. Nested fields are checked first. */
    boolean hasErrors() {
        if (findings.causes().isEmpty()) {
            return false;
        }
        String prefix = path() + ".";
        return findings.causes().stream().anyMatch(cause -> cause.field().startsWith(prefix));
    }

    String path() {
        String prefix = parent == null ? "" : parent.path();
        if (step == null) {
            return prefix + "[" + index + "]";
        }
        return prefix.isEmpty() || step.startsWith("[") ? prefix + step : prefix + "." + step;
    }

    void required(String detail) {
        report("FieldValueRequired", () -> "Required value", detail);
    }

    void invalid(String detail) {
        report("FieldValueInvalid", () -> "Invalid value: " + shown(), detail);
    }

    void forbidden(String detail) {
        report("FieldValueForbidden", () -> "Forbidden", detail);
    }

    /** Reports each of the named fields that this object has. */
    void forbidAll(List<String> names, String detail) {
        names.stream().filter(this::has).forEach(name -> get(name).forbidden(detail));
    }

    void duplicate() {
        report("FieldValueDuplicate", () -> "Duplicate value: " + shown(), "");
    }

    void notFound() {
        report("FieldValueNotFound", () -> "Not found: " + shown(), "");
    }

    void tooLong(long maxBytes) {
        report(
                "FieldValueTooLong",
                () -> "Too long",
                "may not be more than " + maxBytes + " bytes");
    }

    void tooMany(int maxItems) {
        report(
                "FieldValueTooMany",
                () -> "Too many: " + value.size(),
                "must have at most " + maxItems + " items");
    }

    void unsupported(List<String> supported) {
        report(
                "FieldValueNotSupported",
                () -> "Unsupported value: " + shown(),
                "supported values: \"" + String.join("\", \"", supported) + "\"");
    }

    /** Adds a warning that begins with this field's path. */
    void warn(String text) {
        findings.warn(path() + ": " + text);
    }

    /** Adds a warning without a path. */
    void warnPlainly(String text) {
        findings.warn(text);
    }

    private void report(String reason, Supplier<String> summary, String detail) {
        findings.add(() ->
                new StatusCause(
                        reason, path(), summary.get() + (detail.isEmpty() ? "" : ": " + detail)));
    }

    /** Abbreviates a list or an object, whose text could be as large as the request. */
    private String shown() {
        if (value.isContainerNode()) {
            boolean isSmall =
                    value.size() <= 8 && value.valueStream().allMatch(Field::isSmallAndFlat);
            return isSmall ? value.toString() : value.isArray() ? "[...]" : "{...}";
        }
        return isPresent() ? value.toString() : "null";
    }

    private static boolean isSmallAndFlat(JsonNode node) {
        return node.size() <= 8 && node.valueStream().allMatch(JsonNode::isValueNode);
    }
}
