package dev.portolan.api.schema.structural;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.api.protocol.StatusCause;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * A bounded list of field errors in Kubernetes' wording. A message is built only when it is read,
 * because the errors of a failed alternative or an unchanged value are dropped. Not thread-safe.
 */
public final class FieldErrors {
    static final int MAX_ERRORS = 100;

    private final List<Supplier<StatusCause>> errors = new ArrayList<>();

    public List<StatusCause> causes() {
        return errors.stream().map(Supplier::get).distinct().toList();
    }

    public int size() {
        return errors.size();
    }

    public boolean isEmpty() {
        return errors.isEmpty();
    }

    public void required(ValuePath path, String detail) {
        add("FieldValueRequired", path, () -> withDetail("Required value", detail));
    }

    public void forbidden(ValuePath path, String detail) {
        add("FieldValueForbidden", path, () -> withDetail("Forbidden", detail));
    }

    public void invalid(ValuePath path, JsonNode value, String detail) {
        invalid(path, value, () -> detail);
    }

    void invalid(ValuePath path, JsonNode value, Supplier<String> detail) {
        add("FieldValueInvalid", path, () -> "Invalid value: " + show(value) + ": " + detail.get());
    }

    public void duplicate(ValuePath path, JsonNode value) {
        add("FieldValueDuplicate", path, () -> "Duplicate value: " + show(value));
    }

    public void tooMany(ValuePath path, int actual, long limit) {
        add(
                "FieldValueTooMany",
                path,
                () ->
                        "Too many: %d: must have at most %d item%s"
                                .formatted(actual, limit, limit == 1 ? "" : "s"));
    }

    public void unsupported(ValuePath path, JsonNode value, Iterable<?> supported) {
        add(
                "FieldValueNotSupported",
                path,
                () ->
                        "Unsupported value: "
                                + show(value)
                                + ": supported values: "
                                + list(supported));
    }

    void add(String reason, ValuePath path, Supplier<String> message) {
        if (errors.size() < MAX_ERRORS) {
            errors.add(() ->
                    new StatusCause(
                            reason, path.isRoot() ? "<nil>" : path.toString(), message.get()));
        }
    }

    void addAll(FieldErrors other) {
        errors.addAll(other.errors.subList(0, Math.min(other.size(), MAX_ERRORS - size())));
    }

    /** Drops all errors but the first {@code count}. */
    void truncate(int count) {
        errors.subList(count, errors.size()).clear();
    }

    static String withDetail(String text, String detail) {
        return detail.isEmpty() ? text : text + ": " + detail;
    }

    static String show(JsonNode value) {
        return value.isMissingNode() ? "\"\"" : value.toString();
    }

    private static String list(Iterable<?> values) {
        List<String> texts = new ArrayList<>();
        values.forEach(value ->
                texts.add(
                        value instanceof JsonNode node && node.isTextual()
                                ? node.asText()
                                : value.toString()));
        return texts.stream().map(text -> "\"" + text + "\"").collect(Collectors.joining(", "));
    }
}
