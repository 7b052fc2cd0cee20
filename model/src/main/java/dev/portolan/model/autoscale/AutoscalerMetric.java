package dev.portolan.model.autoscale;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;

import dev.portolan.interpreters.quantity.Quantity;
import dev.portolan.model.metrics.MetricQuery;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.LabelSelector;

import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * One entry of a HorizontalPodAutoscaler's {@code spec.metrics}.
 *
 * @param name the resource, such as {@code cpu}, or the name of a custom metric
 * @param container the container of a {@link Source#ContainerResource}; otherwise empty
 * @param target a percentage of the requests for a utilization, or else thousandths of the unit
 * @param query the query of a metric that is no resource
 * @param identity the fields by which an entry of the status names the metric
 */
public record AutoscalerMetric(
        Source source,
        String name,
        String container,
        TargetType targetType,
        double target,
        Optional<MetricQuery> query,
        Document identity) {
    static final AutoscalerMetric DEFAULT =
            new AutoscalerMetric(
                    Source.Resource,
                    "cpu",
                    "",
                    TargetType.Utilization,
                    80,
                    Optional.empty(),
                    Json.document(Map.of("name", "cpu")));

    /** The start of the annotation with a metric's PromQL. The metric's name follows. */
    private static final String QUERY_ANNOTATION = "query.portolan.dev/";

    private static final String SERVER_ANNOTATION = "portolan.dev/prometheus-server";

    /** The values of the field {@code target.type}. */
    public enum TargetType {
        Utilization,
        AverageValue,
        Value;

        /** Returns the name of the field that holds an amount of this type. */
        public String field() {
            return switch (this) {
                case Utilization -> "averageUtilization";
                case AverageValue -> "averageValue";
                case Value -> "value";
            };
        }
    }

    /** The values of the field {@code type}. */
    @SuppressWarnings("JavaLangClash") // Kubernetes' names
    public enum Source {
        Resource,
        ContainerResource,
        Pods,
        Object,
        External;

        /** Returns the name of the field that holds a metric of this type. */
        public String field() {
            return Character.toLowerCase(name().charAt(0)) + name().substring(1);
        }

        /** Returns true if the values come from {@code metrics.k8s.io}, not from a query. */
        public boolean isResource() {
            return this == Resource || this == ContainerResource;
        }
    }

    public boolean isUtilization() {
        return targetType == TargetType.Utilization;
    }

    /** Returns the annotations that look like those of queries, but have no effect. */
    public static List<String> unusedAnnotations(Document autoscaler) {
        List<String> used =
                autoscaler.at("spec", "metrics").findValues("metric").stream()
                        .map(metric -> QUERY_ANNOTATION + metric.path("name").asText())
                        .toList();
        return autoscaler.annotations().keySet().stream()
                .filter(name ->
                        name.startsWith(QUERY_ANNOTATION) || name.startsWith("portolan.dev/prom"))
                .filter(name -> !name.equals(SERVER_ANNOTATION) && !used.contains(name))
                .toList();
    }

    static AutoscalerMetric read(JsonNode metric, Document autoscaler) {
        Source source = Source.valueOf(metric.path("type").asText());
        JsonNode spec = metric.path(source.field());
        JsonNode target = spec.path("target");
        TargetType type = typeOf(source, target);
        BigDecimal amount = Quantity.parse(target.path(type.field()).asText("0"));
        return new AutoscalerMetric(
                source,
                (source.isResource() ? spec : spec.path("metric")).path("name").asText(),
                spec.path("container").asText(),
                type,
                Math.max(
                        1,
                        Math.ceil(
                                amount.movePointRight(type == TargetType.Utilization ? 0 : 3)
                                        .doubleValue())),
                source.isResource() ? Optional.empty() : Optional.of(queryOf(spec, autoscaler)),
                Document.wrap(spec.<ObjectNode>deepCopy().without("target")));
    }

    /** As in Kubernetes, the field {@code type} counts only for an Object metric. */
    private static TargetType typeOf(Source source, JsonNode target) {
        boolean asksForValue =
                source == Source.Object
                        && target.path("type").asText().equals("Value")
                        && target.hasNonNull("value");
        if (target.hasNonNull("averageValue") && !asksForValue) {
            return TargetType.AverageValue;
        }
        return source.isResource() ? TargetType.Utilization : TargetType.Value;
    }

    /**
     * Without an annotation, a metric is the series of its name, as prometheus-adapter labels them.
     */
    private static MetricQuery queryOf(JsonNode spec, Document autoscaler) {
        String name = spec.at("/metric/name").asText();
        JsonNode object = spec.path("describedObject");
        String series =
                "{__name__="
                        + TextNode.valueOf(name)
                        + (object.isEmpty()
                                ? ""
                                : ","
                                        + object.path("kind").asText().toLowerCase(Locale.ROOT)
                                        + "="
                                        + object.path("name"))
                        + "}";
        JsonNode selector = spec.at("/metric/selector");
        return new MetricQuery(
                autoscaler.text("metadata", "annotations", SERVER_ANNOTATION),
                autoscaler
                        .optionalText("metadata", "annotations", QUERY_ANNOTATION + name)
                        .orElse(series),
                selector.isEmpty()
                        ? LabelSelector.EVERYTHING
                        : Json.read(selector, LabelSelector.class));
    }
}
