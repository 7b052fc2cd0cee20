package dev.portolan.api.validation;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** The checks of HorizontalPodAutoscalers and PriorityClasses. */
final class AutoscalerChecks {
    static final Map<String, Rule> BY_NAME =
            Map.of(
                    "replicaBounds", AutoscalerChecks::replicaBounds,
                    "scaleTarget", AutoscalerChecks::scaleTarget,
                    "metricSource", AutoscalerChecks::metricSource,
                    "utilizationTarget", AutoscalerChecks::utilizationTarget,
                    "priorityValue", AutoscalerChecks::priorityValue);

    private static final List<String> METRIC_TYPES =
            List.of("ContainerResource", "External", "Object", "Pods", "Resource");
    private static final List<String> SOURCES =
            List.of("containerResource", "external", "object", "pods", "resource");
    private static final Set<String> SYSTEM_CLASSES =
            Set.of("system-node-critical", "system-cluster-critical");
    private static final Pattern API_VERSION = Pattern.compile("[^/]+/[^/]*");
    private static final int MAX_USER_PRIORITY = 1_000_000_000;

    private AutoscalerChecks() {}

    private static void replicaBounds(Field spec) {
        long minimum = spec.get("minReplicas").number();
        if (spec.get("maxReplicas").number() < minimum) {
            spec.get("maxReplicas").invalid("must be greater than or equal to `minReplicas`");
        }
        if (minimum == 0
                && spec.get("metrics").items().stream()
                        .noneMatch(metric -> metric.has("object") || metric.has("external"))) {
            spec.get("metrics")
                    .forbidden(
                            "must specify at least one Object or External metric to support scaling"
                                    + " to zero replicas");
        }
    }

    private static void scaleTarget(Field target) {
        Field version = target.get("apiVersion");
        if (!target.get("kind").is("ReplicationController")
                && !API_VERSION.matcher(version.text()).matches()) {
            version.invalid("apiVersion must specify API group");
        }
    }

    private static void metricSource(Field metric) {
        Field type = metric.get("type");
        if (type.isEmpty()) {
            type.required("must specify a metric source type");
        }
        ValueRules.oneOfValues(type, METRIC_TYPES);
        boolean hasSeveral = SOURCES.stream().filter(metric::has).count() > 1;
        for (int i = 0; i < SOURCES.size(); i++) {
            Field source = metric.get(SOURCES.get(i));
            if (type.is(METRIC_TYPES.get(i))) {
                if (!source.isPresent()) {
                    source.required("must populate information for the given metric source");
                }
            } else if (hasSeveral && source.isPresent()) {
                source.forbidden("must populate the given metric source only");
            }
        }
    }

    private static void utilizationTarget(Field target) {
        if (!target.has("averageUtilization") && !target.has("averageValue")) {
            target.get("averageUtilization")
                    .required("must set either a target raw value or a target utilization");
        } else if (target.has("averageUtilization") && target.has("averageValue")) {
            target.get("averageValue")
                    .forbidden("may not set both a target raw value and a target utilization");
        }
    }

    private static void priorityValue(Field priorityClass) {
        Field name = priorityClass.get("metadata.name");
        if (SYSTEM_CLASSES.contains(name.text())) {
            return;
        }
        if (name.text().startsWith("system-")) {
            name.forbidden(
                    "priority class names with 'system-' prefix are reserved for system use only");
        } else if (priorityClass.get("value").number() > MAX_USER_PRIORITY) {
            priorityClass
                    .get("value")
                    .forbidden(
                            "maximum allowed value of a user defined priority is "
                                    + MAX_USER_PRIORITY);
        }
    }
}
