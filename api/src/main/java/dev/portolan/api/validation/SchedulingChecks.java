package dev.portolan.api.validation;

import com.fasterxml.jackson.databind.JsonNode;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The checks of a pod's tolerations, affinity and spread constraints. */
final class SchedulingChecks {
    static final Map<String, Rule> BY_NAME =
            Map.of(
                    "toleration", SchedulingChecks::toleration,
                    "runtimeTolerations", SchedulingChecks::runtimeTolerations,
                    "spreadConstraints", SchedulingChecks::spreadConstraints,
                    "topologyKey", SchedulingChecks::topologyKey,
                    "nodeRequirement", SchedulingChecks::nodeRequirement,
                    "nodeFieldRequirement", SchedulingChecks::nodeFieldRequirement);

    private SchedulingChecks() {}

    private static void runtimeTolerations(Field scheduling) {
        Field list = scheduling.get("tolerations");
        // Kubernetes has the name of the list twice in these paths.
        list.at(list.get("tolerations")).items().forEach(SchedulingChecks::toleration);
        Set<String> seen = new HashSet<>();
        for (Field toleration : list.items()) {
            if (!seen.add(tolerationKey(toleration.value()))) {
                toleration.duplicate();
            }
        }
    }

    /** Returns what identifies a toleration: all but its {@code tolerationSeconds}. */
    static String tolerationKey(JsonNode toleration) {
        return Stream.of("key", "operator", "value", "effect")
                .map(name -> toleration.path(name).asText())
                .collect(Collectors.joining("\n"));
    }

    private static void toleration(Field toleration) {
        if (toleration.has("key")) {
            TextFormat.QUALIFIED_NAME.check(toleration.get("key"));
        }
        if (toleration.has("effect")) {
            ValueRules.oneOfValues(
                    toleration.get("effect"),
                    List.of("NoSchedule", "PreferNoSchedule", "NoExecute"));
        }
        Field operator = toleration.get("operator");
        if (!toleration.has("key") && !operator.is("Exists")) {
            operator.invalid(
                    "operator must be Exists when `key` is empty, which means \"match all values"
                            + " and all keys\"");
        }
        if (toleration.has("tolerationSeconds") && !toleration.get("effect").is("NoExecute")) {
            toleration
                    .get("effect")
                    .invalid("effect must be 'NoExecute' when `tolerationSeconds` is set");
        }
        switch (operator.text()) {
            case "", "Equal" -> TextFormat.LABEL_VALUE.check(toleration.get("value").at(operator));
            case "Exists" -> {
                if (toleration.has("value")) {
                    operator.invalid("value must be empty when `operator` is 'Exists'");
                }
            }
            default -> operator.unsupported(List.of("Equal", "Exists"));
        }
    }

    private static void spreadConstraints(Field constraints) {
        Set<String> later = new HashSet<>();
        for (Field constraint : constraints.items().reversed()) {
            String key = constraint.get("topologyKey").text();
            PodWarnings.nodeLabel(constraint.get("topologyKey"));
            String pair = "{" + key + ", " + constraint.get("whenUnsatisfiable").text() + "}";
            if (!later.add(pair)) {
                constraint.get("{topologyKey, whenUnsatisfiable}").withText(pair).duplicate();
            }
        }
    }

    private static void topologyKey(Field term) {
        if (term.get("topologyKey").isEmpty()) {
            term.get("topologyKey").required("can not be empty");
        }
    }

    private static void nodeRequirement(Field requirement) {
        Field values = requirement.get("values");
        switch (requirement.get("operator").text()) {
            case "In", "NotIn" -> {
                if (values.isEmpty()) {
                    values.required("must be specified when `operator` is 'In' or 'NotIn'");
                }
            }
            case "Exists", "DoesNotExist" -> {
                if (!values.isEmpty()) {
                    values.forbidden(
                            "may not be specified when `operator` is 'Exists' or 'DoesNotExist'");
                }
            }
            case "Gt", "Lt" -> requireOneValue(values);
            default -> requirement.get("operator").invalid("not a valid selector operator");
        }
        TextFormat.QUALIFIED_NAME.check(requirement.get("key"));
        boolean isPreference = requirement.parent().parent().parent().has("weight");
        values.items()
                .forEach(isPreference ? PodWarnings::labelValue : TextFormat.LABEL_VALUE::check);
        PodWarnings.nodeLabel(requirement.get("key"));
    }

    private static void nodeFieldRequirement(Field requirement) {
        Field operator = requirement.get("operator");
        if (operator.is("In") || operator.is("NotIn")) {
            requireOneValue(requirement.get("values"));
        } else {
            operator.invalid("not a valid selector operator");
        }
        if (requirement.get("key").is("metadata.name")) {
            requirement.get("values").items().forEach(TextFormat.SUBDOMAIN::check);
        } else {
            requirement.get("key").invalid("not a valid field selector key");
        }
    }

    private static void requireOneValue(Field values) {
        if (values.value().size() != 1) {
            values.required("must be a single value for this `operator`");
        }
    }
}
