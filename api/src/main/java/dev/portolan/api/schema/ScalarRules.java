package dev.portolan.api.schema;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.api.schema.Schema.Scalar;
import dev.portolan.api.schema.ValidationReport.Cause;
import dev.portolan.model.quantity.Quantity;

import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Validates a scalar value against its schema: type, enum, pattern, format and range.
 */
final class ScalarRules {
    /**
 * Prevents a stack overflow: the JDK's regex matcher recurses for each repetition of a group.
 */
    private static final int MAX_MATCHED_LENGTH = 512;

    /**
 * RFC 3339 as Go parses it. Java alone would also accept lower case, longer years and missing seconds.
 */
    private static final Pattern TIME =
            Pattern.compile(
                    "\\d{4}-\\d\\d-\\d\\dT\\d\\d:\\d\\d:\\d\\d(\\.\\d{1,9})?(Z|[+-]\\d\\d:\\d\\d)");

    record Fault(Cause cause, String message) {}

    private ScalarRules() {}

    static Optional<Fault> problem(Scalar scalar, JsonNode value) {
        if (!hasType(scalar, value)) {
            String wanted = wanted(scalar.type());
            return fault(Cause.FieldValueTypeInvalid, typeMessage(wanted, value));
        }
        return value(scalar, value).or(() -> bounds(scalar, value));
    }

    static String typeMessage(String wanted, JsonNode value) {
        return "Invalid value: " + shown(value) + ": must be " + wanted;
    }

    private static boolean hasType(Scalar scalar, JsonNode value) {
        return switch (scalar.type()) {
            case STRING -> value.isTextual();
            case INTEGER -> isWhole(value);
            case NUMBER -> value.isNumber();
            case BOOLEAN -> value.isBoolean();
            case INT_OR_STRING -> isWhole(value) || value.isTextual();
            case QUANTITY -> value.isNumber() || value.isTextual();
        };
    }

    private static boolean isWhole(JsonNode value) {
        return value.isIntegralNumber()
                || (value.isNumber() && value.decimalValue().stripTrailingZeros().scale() <= 0);
    }

    private static String wanted(Scalar.Type type) {
        return switch (type) {
            case STRING -> "a string";
            case INTEGER -> "a whole number";
            case NUMBER -> "a number";
            case BOOLEAN -> "true or false";
            case INT_OR_STRING -> "a whole number or a string, such as 1 or 25%";
            case QUANTITY -> "a quantity, such as 250m, 1.5, 512Mi, 2G";
        };
    }

    private static Optional<Fault> value(Scalar scalar, JsonNode value) {
        if (!scalar.allowed().isEmpty() && !scalar.allowed().contains(value.asText())) {
            return fault(
                    Cause.FieldValueNotSupported,
                    "Unsupported value: "
                            + shown(value)
                            + ": supported values: "
                            + scalar.allowed().stream()
                                    .map(v -> "\"" + v + "\"")
                                    .collect(Collectors.joining(", ")));
        }
        if (scalar.type() == Scalar.Type.QUANTITY && !isQuantity(value.asText())) {
            return invalid(value, "must be " + wanted(scalar.type()));
        }
        if (scalar.pattern().isPresent() && value.asText().length() > MAX_MATCHED_LENGTH) {
            return invalid(value, "must have at most " + MAX_MATCHED_LENGTH + " characters");
        }
        if (scalar.pattern().isPresent()
                && !scalar.pattern().get().matcher(value.asText()).find()) {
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
                            : fault(
                                    Cause.FieldValueInvalid,
                                    "Invalid value: must be base64 (RFC 4648)");
            default -> Optional.empty();
        };
    }

    private static Optional<Fault> bounds(Scalar scalar, JsonNode value) {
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

    private static boolean isQuantity(String text) {
        try {
            Quantity.parse(text);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    private static boolean isTime(String text) {
        try {
            // Member clusters serve times in UTC, and Go parses only four-digit years.
            int year = OffsetDateTime.parse(text).withOffsetSameInstant(ZoneOffset.UTC).getYear();
            return TIME.matcher(text).matches() && year >= 0 && year <= 9999;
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

    private static Optional<Fault> invalid(JsonNode value, String must) {
        return fault(Cause.FieldValueInvalid, "Invalid value: " + shown(value) + ": " + must);
    }

    private static Optional<Fault> fault(Cause cause, String message) {
        return Optional.of(new Fault(cause, message));
    }

    private static String shown(JsonNode value) {
        return value.isContainerNode()
                ? (value.isArray() ? "a list" : "an object")
                : value.toString();
    }
}
