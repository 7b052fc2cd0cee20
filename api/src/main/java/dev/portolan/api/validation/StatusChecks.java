package dev.portolan.api.validation;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.base.Splitter;
import com.google.common.collect.Range;
import com.google.common.collect.RangeSet;
import com.google.common.collect.TreeRangeSet;

import dev.portolan.api.schema.column.JsonPath;

import java.time.DateTimeException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The checks of what controllers report: the status of an object, and Events. */
final class StatusChecks {
    static final Map<String, Rule> BY_NAME =
            Map.of(
                    "counts",
                    StatusChecks::counts,
                    "jobOutcome",
                    StatusChecks::jobOutcome,
                    "jobProgress",
                    StatusChecks::jobProgress,
                    "staysTerminated",
                    StatusChecks::staysTerminated,
                    "onePerFamily",
                    StatusChecks::onePerFamily,
                    "podReferences",
                    StatusChecks::podReferences,
                    "warnedField",
                    StatusChecks::warnedField,
                    "storageKeys",
                    StatusChecks::storageKeys,
                    "eventNamespace",
                    StatusChecks::eventNamespace);

    private static final Pattern INTERVAL = Pattern.compile("(\\d{1,10})(?:-(\\d{1,10}))?");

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
        } else if (end.isPresent() && !isComplete) {
            end.invalid("needs the condition Complete=True");
        }
        if (isComplete || holds.contains("Failed")) {
            ValueRules.between(status.get("active"), 0, 0);
            ValueRules.between(status.get("terminating"), 0, 0);
            Field uncounted = status.get("uncountedTerminatedPods");
            if (!uncounted.get("succeeded").isEmpty() || !uncounted.get("failed").isEmpty()) {
                uncounted.invalid("must be empty for finished job");
            }
            Field spec = status.root().get("spec");
            if (!status.has("startTime")
                    && !(spec.get("completions").is("0") && spec.get("suspend").is("true"))) {
                status.get("startTime").required("startTime is required for finished job");
            }
        }
    }

    private static void jobProgress(Field status) {
        Field spec = status.root().get("spec");
        Field start = status.get("startTime");
        boolean resumes =
                trueTypes(status.get("conditions").old()).contains("Suspended")
                        && !trueTypes(status.get("conditions").value()).contains("Suspended");
        Optional<Instant> started = timeOf(start.value());
        if (start.old().isTextual()
                && !timeOf(start.old()).equals(started)
                && !spec.get("suspend").is("true")
                && !resumes) {
            start.required("startTime cannot be changed for unsuspended job");
        }
        Field end = status.get("completionTime");
        timeOf(end.value())
                .ifPresent(ended -> {
                    if (started.filter(ended::isBefore).isPresent()) {
                        end.invalid("must be equal to or after `startTime`");
                    }
                    if (!timeOf(end.old()).orElse(ended).equals(ended)) {
                        end.invalid("field is immutable");
                    }
                });
        boolean isElastic =
                spec.get("completionMode").is("Indexed")
                        && spec.get("completions").is(spec.get("parallelism").text());
        if (!isElastic
                && status.get("succeeded").number() < status.get("succeeded").old().asLong()) {
            status.get("succeeded").invalid("cannot be decremented");
        }
        Set<String> seen = new HashSet<>();
        Stream.of("succeeded", "failed")
                .flatMap(list -> status.get("uncountedTerminatedPods." + list).items().stream())
                .filter(uid -> !uid.isEmpty() && !seen.add(uid.text()))
                .forEach(Field::duplicate);
        long completions = status.root().get("spec.completions").number();
        RangeSet<Long> completed = indexes(status.get("completedIndexes"), completions);
        if (indexes(status.get("failedIndexes"), completions).asRanges().stream()
                .anyMatch(completed::intersects)) {
            status.get("failedIndexes").invalid("must not overlap completedIndexes");
        }
    }

    /** Returns a time in whole seconds, as Kubernetes stores it. */
    private static Optional<Instant> timeOf(JsonNode time) {
        try {
            return Optional.ofNullable(time.textValue())
                    .map(text -> Instant.parse(text).truncatedTo(ChronoUnit.SECONDS));
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }

    /** Checks a list such as {@code 1,3-5}, and returns its indexes up to the first error. */
    static RangeSet<Long> indexes(Field list, long completions) {
        RangeSet<Long> indexes = TreeRangeSet.create();
        long previous = -1;
        for (String part :
                list.isEmpty() ? List.<String>of() : Splitter.on(',').split(list.text())) {
            Matcher interval = INTERVAL.matcher(part);
            long first = interval.matches() ? Long.parseLong(interval.group(1)) : -1;
            boolean isRange = first >= 0 && interval.group(2) != null;
            long last = isRange ? Long.parseLong(interval.group(2)) : first;
            if (first <= previous || (isRange && last <= first) || last >= completions) {
                list.invalid("must be increasing indexes below spec.completions, such as 1,3-5");
                break;
            }
            indexes.add(Range.closed(first, last));
            previous = last;
        }
        return indexes;
    }

    private static void staysTerminated(Field statuses) {
        Field spec = statuses.root().get("spec");
        String policy =
                statuses.path().contains("ephemeral") ? "Never" : spec.get("restartPolicy").text();
        Set<String> live = new HashSet<>();
        statuses.items().stream()
                .filter(status -> !status.get("state").has("terminated"))
                .forEach(status -> live.add(status.get("name").text()));
        spec.get("initContainers").items().stream()
                .filter(container -> container.get("restartPolicy").is("Always"))
                .forEach(sidecar -> live.remove(sidecar.get("name").text()));
        for (int i = 0; i < statuses.old().size() && !policy.equals("Always"); i++) {
            JsonNode end = statuses.old().path(i).at("/state/terminated");
            if (end.isObject()
                    && (policy.equals("Never") || end.path("exitCode").asInt() == 0)
                    && live.contains(statuses.old().path(i).path("name").asText())) {
                statuses.item(i)
                        .get("state")
                        .forbidden("may not be transitioned to non-terminated state");
            }
        }
    }

    private static void onePerFamily(Field addresses) {
        List<Field> all = addresses.items();
        if (all.stream().map(item -> item.get("ip").text().contains(":")).distinct().count()
                < all.size()) {
            addresses.invalid("may specify no more than one IP for each IP family");
        }
    }

    private static void podReferences(Field status) {
        Field hostIp = status.get("hostIPs").item(0);
        if (hostIp.isPresent() && !hostIp.get("ip").is(status.get("hostIP").text())) {
            hostIp.get("ip").invalid("must be equal to `hostIP`");
        }
        Set<String> claims =
                new HashSet<>(
                        status.root().get("spec.resourceClaims").value().findValuesAsText("name"));
        status.get("resourceClaimStatuses").items().stream()
                .map(claim -> claim.get("name"))
                .filter(name -> !claims.contains(name.text()))
                .forEach(name ->
                        name.invalid("must be the name of an entry in spec.resourceClaims"));
    }

    private static void warnedField(Field reference) {
        if (reference.text().isBlank()) {
            reference.required("");
        }
        try {
            JsonPath.parse(reference.text().strip().replaceFirst("^\\w", ".$0"));
        } catch (IllegalArgumentException e) {
            reference.invalid("must be a JSONPath, such as spec.validations[0].expression");
        }
    }

    private static void storageKeys(Field resources) {
        for (String name : resources.keys()) {
            if (!TextFormat.QUALIFIED_NAME.matches(name)) {
                TextFormat.QUALIFIED_NAME.check(resources.withText(name));
            } else if (!name.contains("/") || name.contains("kubernetes.io/")) {
                ValueRules.oneOfValues(resources.withText(name), List.of("storage"));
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
