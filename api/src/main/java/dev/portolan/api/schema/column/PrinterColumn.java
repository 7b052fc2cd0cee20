package dev.portolan.api.schema.column;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.resource.Document;

import java.time.Instant;

/**
 * A column of the table that {@code kubectl get} prints.
 *
 * @param type an OpenAPI type: {@code string}, {@code integer}, {@code number}, {@code boolean} or
 *     {@code date}
 * @param format an OpenAPI format, or {@code name} for the column with the object's name
 * @param priority 0 to always show the column; higher to show it only with {@code -o wide}
 * @param cellFunction computes the cell for an object
 */
public record PrinterColumn(
        String name,
        String type,
        String format,
        int priority,
        String description,
        CellFunction cellFunction) {
    /** A pure function that computes a table cell from an object. */
    @FunctionalInterface
    public interface CellFunction {
        /**
         * Returns the cell, or a JSON null if the value is absent. Must not throw for a
         * schema-valid object.
         */
        JsonNode compute(Document object, Instant now);
    }
}
