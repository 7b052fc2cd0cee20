package dev.portolan.api.schema;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.api.schema.Schema.Scalar;
import dev.portolan.api.schema.ValidationReport.Cause;
import dev.portolan.interpreters.quantity.Quantity;

import java.time.DateTimeException;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.Optional;
import java.util.function.IntUnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Validates a scalar value against its schema: type, enum, pattern, format and range. */
final class ScalarValidator {
    /**
     * Prevents a stack overflow: the JDK's regex matcher recurses for each repetition of a group.
     */
    private static final int MAX_PATTERN_INPUT_LENGTH = 512;

    /**
     * RFC 3339 as Go parses it. Java alone would also accept lower case, longer years and missing
     * seconds.
     */
    private static final Pattern RFC_3339 =
            Pattern.compile(
                    "(\\d{4})-(\\d\\d)-(\\d\\d)T(\\d\\d):(\\d\\d):(\\d\\d)(?:\\.\\d{1,9})?(Z|[+-]\\d\\d:\\d\\d)");

    record Violation(Cause cause, String message) {}

    private ScalarValidator() {}

    static Optional<Violation> validate(Scalar scalar, JsonNode value) {
        if (!hasType(scalar, value)) {
            String expectedType = describeType(scalar.type());
            return violation(Cause.FieldValueTypeInvalid, typeMessage(expectedType, value));
        }
        return checkValue(scalar, value).or(() -> checkBounds(scalar, value));
    }

    static String typeMessage(String expectedType, JsonNode value) {
        return "Invalid value: " + describeValue(value) + ": must be " + expectedType;
    }

    private static boolean hasType(Scalar scalar, JsonNode value) {
        return switch (scalar.type()) {
            case STRING -> value.isTextual();
            case INTEGER -> value.isIntegralNumber();
            case NUMBER -> value.isNumber();
            case BOOLEAN -> value.isBoolean();
            case INT_OR_STRING -> value.isIntegralNumber() || value.isTextual();
            case QUANTITY -> value.isNumber() || value.isTextual();
        };
    }

    private static String describeType(Scalar.Type type) {
        return switch (type) {
            case STRING -> "a string";
            case INTEGER -> "a whole number";
            case NUMBER -> "a number";
            case BOOLEAN -> "true or false";
            case INT_OR_STRING -> "a whole number or a string, such as 1 or 25%";
            case QUANTITY -> "a quantity, such as 250m, 1.5, 512Mi, 2G";
        };
    }

    private static Optional<Violation> checkValue(Scalar scalar, JsonNode value) {
        if (!scalar.enumValues().isEmpty() && !scalar.enumValues().contains(value.asText())) {
            return violation(
                    Cause.FieldValueNotSupported,
                    "Unsupported value: "
                            + describeValue(value)
                            + ": supported values: "
                            + scalar.enumValues().stream()
                                    .map(allowedValue -> "\"" + allowedValue + "\"")
                                    .collect(Collectors.joining(", ")));
        }
        if (scalar.type() == Scalar.Type.QUANTITY && !isQuantity(value.asText())) {
            return invalid(value, "must be " + describeType(scalar.type()));
        }
        if (scalar.pattern().isPresent() && value.asText().length() > MAX_PATTERN_INPUT_LENGTH) {
            return invalid(value, "must have at most " + MAX_PATTERN_INPUT_LENGTH + " characters");
        }
        if (scalar.pattern().isPresent() && !matches(scalar.pattern().get(), value.asText())) {
            return invalid(value, "must match " + scalar.pattern().get());
        }
        return switch (scalar.format()) {
            case "date-time" ->
                    isTime(value.asText())
                            ? Optional.empty()
                            : invalid(value, "must be a time, such as 2026-01-31T12:00:00Z");
            case "byte" ->
                    isBase64(value.asText())
                            ? Optional.empty()
                            : violation(
                                    Cause.FieldValueInvalid,
                                    "Invalid value: must be base64 (RFC 4648)");
            default -> Optional.empty();
        };
    }

    private static Optional<Violation> checkBounds(Scalar scalar, JsonNode value) {
        if (!value.isNumber()) {
            return Optional.empty();
        }
        if ((scalar.format().equals("int32") || scalar.type() == Scalar.Type.INT_OR_STRING)
                && !value.canConvertToInt()) {
            return invalid(value, "must be a whole number of 32 bits");
        }
        if (scalar.type() == Scalar.Type.INTEGER
                && (!value.canConvertToLong()
                        || (value.isDouble() && Math.abs(value.doubleValue()) >= 0x1p63))) {
            return invalid(value, "must be a whole number of 64 bits");
        }
        if (scalar.minimum().isPresent()
                && value.decimalValue().compareTo(scalar.minimum().get()) < 0) {
            return invalid(value, "must be at least " + scalar.minimum().get());
        }
        if (scalar.maximum().isPresent()
                && value.decimalValue().compareTo(scalar.maximum().get()) > 0) {
            return invalid(value, "must be at most " + scalar.maximum().get());
        }
        return Optional.empty();
    }

    /** Matches as Go does. In Java, {@code $} also matches before a final line break. */
    @SuppressWarnings("JdkObsolete") // Only requireEnd() tells whether the match used an anchor.
    private static boolean matches(Pattern pattern, String text) {
        Matcher matcher = pattern.matcher(text);
        return matcher.find() && (matcher.end() == text.length() || !matcher.requireEnd());
    }

    private static boolean isQuantity(String text) {
        try {
            Quantity.parse(text);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private static boolean isTime(String text) {
        Matcher time = RFC_3339.matcher(text);
        if (!time.matches()) {
            return false;
        }
        try {
            // Every write has a time, and OffsetDateTime.parse takes several times as long.
            IntUnaryOperator part = group -> Integer.parseInt(time.group(group));
            var local =
                    LocalDateTime.of(
                            part.applyAsInt(1),
                            part.applyAsInt(2),
                            part.applyAsInt(3),
                            part.applyAsInt(4),
                            part.applyAsInt(5),
                            part.applyAsInt(6));
            // Member clusters serve times in UTC, and Go parses only four-digit years.
            int year = local.minusSeconds(ZoneOffset.of(time.group(7)).getTotalSeconds()).getYear();
            return year >= 0 && year <= 9999;
        } catch (DateTimeException e) {
            return false;
        }
    }

    private static boolean isBase64(String text) {
        try {
            // Match Go's decoder, which skips only line breaks and requires padding.
            String joined = text.replace("\r", "").replace("\n", "");
            Base64.getDecoder().decode(joined);
            return joined.length() % 4 == 0;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private static Optional<Violation> invalid(JsonNode value, String requirement) {
        return violation(
                Cause.FieldValueInvalid,
                "Invalid value: " + describeValue(value) + ": " + requirement);
    }

    private static Optional<Violation> violation(Cause cause, String message) {
        return Optional.of(new Violation(cause, message));
    }

    private static String describeValue(JsonNode value) {
        return value.isContainerNode()
                ? (value.isArray() ? "a list" : "an object")
                : value.toString();
    }
}
