package dev.portolan.api.schema.column;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.TextNode;

import dev.portolan.model.resource.MessageText;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * The printer columns of an applied CustomResourceDefinition. As in Kubernetes, a value that does
 * not have its column's type gives an empty cell.
 */
public final class AppliedColumns {
    private AppliedColumns() {}

    /** Reads {@code additionalPrinterColumns}. Without any, a table shows the age. */
    public static List<PrinterColumn> of(JsonNode declared) {
        List<PrinterColumn> columns = new ArrayList<>(List.of(TableCells.NAME));
        for (JsonNode column : declared) {
            String type = column.path("type").asText();
            String path = column.path("jsonPath").asText();
            JsonPath parsed;
            try {
                parsed = JsonPath.parse(path);
            } catch (IllegalArgumentException e) {
                // Kubernetes accepts any path, and serves the columns before a malformed one.
                break;
            }
            String fallback = "Custom resource definition column (in JSONPath format): " + path;
            columns.add(
                    new PrinterColumn(
                            column.path("name").asText(),
                            type,
                            column.path("format").asText(),
                            column.path("priority").asInt(),
                            column.path("description").asText(fallback),
                            (object, now) ->
                                    parsed.select(object.node()).stream()
                                            .filter(value -> !value.isMissingNode())
                                            .findFirst()
                                            .map(value -> cell(value, type, now))
                                            .orElse(NullNode.getInstance())));
        }
        if (declared.isEmpty()) {
            PrinterColumn age = TableCells.AGE;
            columns.add(
                    new PrinterColumn(
                            age.name(), "date", "", 0, age.description(), age.cellFunction()));
        }
        return columns;
    }

    /** Text is shortened, because each of many columns could repeat the whole object. */
    private static JsonNode cell(JsonNode value, String type, Instant now) {
        return switch (type) {
            case "string" ->
                    value.isNull()
                            ? TextNode.valueOf("<no value>")
                            : TextNode.valueOf(
                                    MessageText.abbreviate(
                                            value.isTextual() ? value.asText() : value.toString()));
            case "integer" ->
                    value.isNumber() ? LongNode.valueOf(value.longValue()) : NullNode.getInstance();
            case "number" -> value.isNumber() ? value : NullNode.getInstance();
            case "boolean" -> value.isBoolean() ? value : NullNode.getInstance();
            default -> value.isTextual() ? TableCells.age(value, now) : NullNode.getInstance();
        };
    }
}
