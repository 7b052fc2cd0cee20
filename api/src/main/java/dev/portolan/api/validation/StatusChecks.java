package dev.portolan.api.validation;

import com.fasterxml.jackson.databind.JsonNode;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The checks of what controllers report: the status of an object, and Events. */
final class StatusChecks {
    static final Map<String, Rule> BY_NAME =
            Map.of(
                    "counts", StatusChecks::counts,
                    "jobOutcome", StatusChecks::jobOutcome,
                    "eventNamespace", StatusChecks::eventNamespace);

    private StatusChecks() {}

    private static void counts(Field status) {
        status.keys().stream()
                .map(status::get)
                .filter(field -> field.value().isNumber())
                .forEach(count -> ValueRules.atLeast(count, 0));
    }

    private static void jobOutcome(Field status) {
        Field conditions = status.get("conditions");
        Set<String> holds = trueTypes(conditions.value());
        Set<String> held = trueTypes(conditions.old());
        for (String type : List.of("Complete", "SuccessCriteriaMet", "Failed", "FailureTarget")) {
            if (held.contains(type) && !holds.contains(type)) {
                conditions.invalid("cannot disable the terminal " + type + "=True condition");
            }
        }
        boolean isComplete = holds.contains("Complete");
        boolean succeeds = holds.contains("SuccessCriteriaMet");
        boolean fails = holds.contains("FailureTarget");
        if ((isComplete && !succeeds)
                || (holds.contains("Failed") && !fails)
                || (succeeds && fails)) {
            conditions.invalid(
                    "Complete=True needs SuccessCriteriaMet=True, Failed=True needs"
                            + " FailureTarget=True, and they exclude each other");
        }
        Field end = status.get("completionTime");
        if (isComplete && !end.isPresent()) {
            end.required("completionTime is required for Complete jobs");
        } else if (end.isPresent() && (!isComplete || (end.isChanged() && end.old().isTextual()))) {
            end.invalid("needs the condition Complete=True, and cannot be changed");
        }
        if (isComplete || holds.contains("Failed")) {
            ValueRules.between(status.get("active"), 0, 0);
            ValueRules.between(status.get("terminating"), 0, 0);
            if (!status.has("startTime") && !status.root().get("spec.completions").is("0")) {
                status.get("startTime").required("startTime is required for finished job");
            }
        }
    }

    private static Set<String> trueTypes(JsonNode conditions) {
        return conditions
                .valueStream()
                .filter(condition -> condition.path("status").asText().equals("True"))
                .map(condition -> condition.path("type").asText())
                .collect(Collectors.toSet());
    }

    private static void eventNamespace(Field event) {
        Field own = event.get("metadata.namespace");
        Field involved = event.get("involvedObject.namespace");
        boolean hasTime = event.has("eventTime");
        boolean matches =
                involved.isEmpty()
                        ? own.is("default") || (hasTime && own.is("kube-system"))
                        : hasTime || involved.is(own.text());
        if (!matches) {
            involved.invalid("does not match event.namespace");
        }
    }
}
