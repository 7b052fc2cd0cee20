package dev.portolan.api.convert;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The two spellings of a HorizontalPodAutoscaler's metrics: that of {@code autoscaling/v2}, and
 * that of the annotations of {@code autoscaling/v1}.
 *
 * @param value the field with the numbers: {@code target} in the spec, {@code current} in the
 *     status
 */
record AutoscalerMetrics(String value) {
    static final AutoscalerMetrics SPEC = new AutoscalerMetrics("target");
    static final AutoscalerMetrics STATUS = new AutoscalerMetrics("current");

    private static final List<String> SOURCES =
            List.of("resource", "containerResource", "pods", "object", "external");

    /** The value that version 1 has in a required field that the metric does not use. */
    private static final String UNUSED = "0";

    ObjectNode toV1(JsonNode metric) {
        ObjectNode converted = convert(metric, false);
        requiredFields()
                .forEach((source, field) -> {
                    if (converted.get(source) instanceof ObjectNode fields && !fields.has(field)) {
                        fields.put(field, UNUSED);
                    }
                });
        return converted;
    }

    ObjectNode toV2(JsonNode metric) {
        ObjectNode converted = convert(metric, true);
        for (String source : SOURCES) {
            if (converted.path(source).get(value) instanceof ObjectNode numbers) {
                if (numbers.has("averageValue") && numbers.path("value").asText().equals(UNUSED)) {
                    numbers.remove("value");
                }
                if (equals(SPEC)) {
                    numbers.put("type", targetType(numbers));
                }
            }
        }
        return converted;
    }

    private Map<String, String> requiredFields() {
        return equals(SPEC)
                ? Map.of("object", "targetValue")
                : Map.of(
                        "object", "currentValue",
                        "external", "currentValue",
                        "resource", "currentAverageValue",
                        "containerResource", "currentAverageValue");
    }

    private static String targetType(ObjectNode target) {
        if (target.has("averageUtilization")) {
            return "Utilization";
        }
        return target.has("averageValue") ? "AverageValue" : "Value";
    }

    private ObjectNode convert(JsonNode metric, boolean toV2) {
        ObjectNode converted =
                JsonNodeFactory.instance.objectNode().put("type", metric.path("type").asText());
        for (String source : SOURCES) {
            if (metric.path(source).isObject()) {
                converted.set(
                        source, mappingOf(source).extract(metric.get(source).deepCopy(), toV2));
            }
        }
        return converted;
    }

    private FieldMapping mappingOf(String source) {
        String numbers = "/" + value;
        Map<String, String> paths = new HashMap<>();
        paths.put(
                numbers + "/averageValue",
                source.equals("object") ? "/averageValue" : numbers + "AverageValue");
        switch (source) {
            case "pods" -> {
                paths.put("/metric/name", "/metricName");
                paths.put("/metric/selector", "/selector");
            }
            case "object" -> {
                paths.put("/describedObject", "/target");
                paths.put("/metric/name", "/metricName");
                paths.put("/metric/selector", "/selector");
                paths.put(numbers + "/value", numbers + "Value");
            }
            case "external" -> {
                paths.put("/metric/name", "/metricName");
                paths.put("/metric/selector", "/metricSelector");
                paths.put(numbers + "/value", numbers + "Value");
            }
            default -> {
                paths.put("/name", "/name");
                paths.put("/container", "/container");
                paths.put(numbers + "/averageUtilization", numbers + "AverageUtilization");
            }
        }
        return new FieldMapping(paths);
    }
}
