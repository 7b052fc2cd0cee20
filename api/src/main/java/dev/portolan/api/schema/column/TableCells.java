package dev.portolan.api.schema.column;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;

import dev.portolan.model.object.ObjectFields;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The Name and Age columns, and formatters that print ages, lists and selectors as kubectl does.
 */
public final class TableCells {
    public static final PrinterColumn NAME =
            new PrinterColumn(
                    "Name",
                    "string",
                    "name",
                    0,
                    "Name must be unique within a namespace.",
                    (object, now) -> TextNode.valueOf(object.name()));
    public static final PrinterColumn AGE =
            new PrinterColumn(
                    "Age",
                    "string",
                    "",
                    0,
                    "Time since the object was created.",
                    (object, now) -> age(object.at("metadata", "creationTimestamp"), now));

    static final String NONE = "<none>";
    static final String UNKNOWN = "<unknown>";

    private TableCells() {}

    /**
     * Returns the time since a timestamp, such as {@code 3d4h}, or {@code <unknown>} if the
     * timestamp is invalid.
     */
    public static JsonNode age(JsonNode time, Instant now) {
        return TextNode.valueOf(
                parseTime(time)
                        .map(timestamp -> formatDuration(Duration.between(timestamp, now)))
                        .orElse(UNKNOWN));
    }

    static Optional<Instant> parseTime(JsonNode time) {
        try {
            return time.isTextual()
                    ? Optional.of(OffsetDateTime.parse(time.asText()).toInstant())
                    : Optional.empty();
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    /**
     * Formats a duration in at most two units, as kubectl prints ages: {@code 45s}, {@code 5m30s}.
     */
    public static String formatDuration(Duration duration) {
        long seconds = duration.toSeconds();
        if (seconds < -1) {
            return "<invalid>";
        }
        long minutes = seconds / 60;
        long hours = minutes / 60;
        long days = hours / 24;
        if (seconds < 120) {
            return Math.max(seconds, 0) + "s";
        }
        if (minutes < 10) {
            return formatTwoUnits(minutes, "m", seconds % 60, "s");
        }
        if (hours < 3) {
            return minutes + "m";
        }
        if (hours < 8) {
            return formatTwoUnits(hours, "h", minutes % 60, "m");
        }
        if (hours < 48) {
            return hours + "h";
        }
        if (days < 8) {
            return formatTwoUnits(days, "d", hours % 24, "h");
        }
        if (days < 2 * 365) {
            return days + "d";
        }
        return days < 8 * 365 ? formatTwoUnits(days / 365, "y", days % 365, "d") : days / 365 + "y";
    }

    private static String formatTwoUnits(long large, String unit, long small, String smallUnit) {
        return small == 0 ? large + unit : large + unit + small + smallUnit;
    }

    /** Returns the text, or {@code <none>} if it is empty. */
    static String orNone(String text) {
        return text.isEmpty() ? NONE : text;
    }

    /** Joins the values with commas, or returns {@code <none>}. */
    static String formatList(JsonNode values) {
        return orNone(join(values, JsonNode::asText));
    }

    static String join(Iterable<JsonNode> values, Function<JsonNode, String> text) {
        StringBuilder joined = new StringBuilder();
        for (JsonNode value : values) {
            joined.append(joined.isEmpty() ? "" : ",").append(text.apply(value));
        }
        return joined.toString();
    }

    /** Formats a map as {@code key=value,...}, sorted by key. */
    static String formatMap(JsonNode map) {
        Map<String, String> entries = new TreeMap<>(ObjectFields.stringMap(map));
        return orNone(
                entries.entrySet().stream()
                        .map(entry -> entry.getKey() + "=" + entry.getValue())
                        .collect(Collectors.joining(",")));
    }

    /** Formats a label selector in the syntax of {@code kubectl -l}. */
    static String formatSelector(JsonNode selector) {
        String labels = formatMap(selector.path("matchLabels"));
        String expressions = join(selector.path("matchExpressions"), TableCells::formatExpression);
        if (labels.equals(NONE)) {
            return orNone(expressions);
        }
        return expressions.isEmpty() ? labels : labels + "," + expressions;
    }

    private static String formatExpression(JsonNode expression) {
        String key = expression.path("key").asText();
        String values = "(" + join(expression.path("values"), JsonNode::asText) + ")";
        return switch (expression.path("operator").asText()) {
            case "In" -> key + " in " + values;
            case "NotIn" -> key + " notin " + values;
            case "Exists" -> key;
            case "DoesNotExist" -> "!" + key;
            default -> key + " ?";
        };
    }
}
