package dev.portolan.api.validation;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.time.CronSchedule;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The checks of Jobs and CronJobs. */
final class JobChecks {
    static final Map<String, Rule> BY_NAME =
            Map.ofEntries(
                    Map.entry("jobSelector", JobChecks::jobSelector),
                    Map.entry("jobUpdate", JobChecks::jobUpdate),
                    Map.entry("indexedJobName", JobChecks::indexedJobName),
                    Map.entry("jobRestartPolicy", JobChecks::restartPolicy),
                    Map.entry("indexedJob", JobChecks::indexedJob),
                    Map.entry("failurePolicy", JobChecks::failurePolicy),
                    Map.entry("successPolicy", JobChecks::successPolicy),
                    Map.entry("exitCodes", JobChecks::exitCodes),
                    Map.entry("cronJobName", JobChecks::cronJobName),
                    Map.entry("cronSchedule", JobChecks::cronSchedule),
                    Map.entry("timeZone", JobChecks::timeZone));

    private static final int MAX_INDEXED_PARALLELISM = 100_000;

    /** The name of each Job adds 11 characters, and must fit a label value. */
    private static final int MAX_CRON_JOB_NAME_LENGTH = 52;

    private JobChecks() {}

    private static void jobSelector(Field job) {
        Field spec = job.get("spec");
        Field selector = spec.get("selector");
        if (!selector.isPresent()) {
            selector.required("");
        }
        WorkloadChecks.matchTemplate(spec, selector);
        boolean isGenerated =
                selector.get("matchLabels").keys().stream()
                        .allMatch(key -> key.endsWith("job-name"));
        if (!spec.get("manualSelector").is("true") && !isGenerated) {
            selector.invalid("`selector` not auto-generated");
        }
    }

    private static void indexedJobName(Field job) {
        Field name = job.get("metadata.name");
        long completions = job.get("spec.completions").number();
        if (completions > 0
                && !TextFormat.DNS_LABEL.matches(name.text() + "-" + (completions - 1))) {
            name.invalid("must form a DNS label with the highest index, for the pod's hostname");
        }
    }

    private static void jobUpdate(Field job) {
        Field spec = job.get("spec");
        if (!spec.isChanged()) {
            return;
        }
        Field completions = spec.get("completions");
        if (!spec.get("completionMode").is("Indexed")) {
            ValueRules.immutable(completions);
        } else if (completions.isPresent()
                && completions.isChanged()
                && completions.number() != spec.get("parallelism").number()) {
            completions.invalid("can only be modified in tandem with spec.parallelism");
        }
        Field template = spec.get("template");
        boolean neverStarted =
                spec.old().path("suspend").asBoolean()
                        && !job.old().path("status").has("startTime");
        if (!neverStarted
                || !withoutScheduling(template.value()).equals(withoutScheduling(template.old()))) {
            ValueRules.immutable(template);
        }
    }

    /** Removes the fields that a queueing system may change before a suspended Job starts. */
    private static JsonNode withoutScheduling(JsonNode template) {
        JsonNode copy = template.path("spec").deepCopy();
        if (copy instanceof ObjectNode spec) {
            spec.remove(List.of("nodeSelector", "tolerations", "schedulingGates"));
            if (spec.get("affinity") instanceof ObjectNode affinity
                    && affinity.<ObjectNode>without("nodeAffinity").isEmpty()) {
                spec.remove("affinity");
            }
        }
        return copy;
    }

    private static void restartPolicy(Field spec) {
        Field policy = spec.get("template.spec.restartPolicy");
        if (policy.is("Always")) {
            policy.required("valid values: \"OnFailure\", \"Never\"");
        } else if (!policy.is("OnFailure") && !policy.is("Never")) {
            policy.unsupported(List.of("OnFailure", "Never"));
        } else if (spec.has("podFailurePolicy") && !policy.is("Never")) {
            policy.invalid("only \"Never\" is supported when podFailurePolicy is specified");
        }
    }

    private static void indexedJob(Field spec) {
        if (spec.has("maxFailedIndexes") && !spec.has("backoffLimitPerIndex")) {
            spec.get("backoffLimitPerIndex").required("when maxFailedIndexes is specified");
        }
        if (!spec.get("completionMode").is("Indexed")) {
            return;
        }
        Field completions = spec.get("completions");
        if (!completions.isPresent()) {
            completions.required("when completion mode is Indexed");
        } else if (spec.has("maxFailedIndexes")
                && spec.get("maxFailedIndexes").number() > completions.number()) {
            spec.get("maxFailedIndexes").invalid("must be less than or equal to completions");
        }
        if (spec.get("parallelism").number() > MAX_INDEXED_PARALLELISM) {
            spec.get("parallelism")
                    .invalid(
                            "must be less than or equal to 100000 when completion mode is Indexed");
        }
    }

    private static void failurePolicy(Field policy) {
        Set<String> names = new HashSet<>();
        PodChecks.containers(policy.parent().get("template.spec"))
                .forEach(container -> names.add(container.get("name").text()));
        for (Field rule : policy.get("rules").items()) {
            failureRule(rule);
            Field name = rule.get("onExitCodes.containerName");
            if (name.isPresent() && !names.contains(name.text())) {
                name.invalid(
                        "must be one of the container or initContainer names in the pod template");
            }
        }
    }

    private static void failureRule(Field rule) {
        if (rule.has("onExitCodes") == rule.has("onPodConditions")) {
            rule.invalid("specifying exactly one of OnExitCodes and OnPodConditions is required");
        }
        Field job = rule.parent().parent().parent();
        if (rule.get("action").is("FailIndex") && !job.has("backoffLimitPerIndex")) {
            rule.get("action").invalid("requires the backoffLimitPerIndex to be set");
        }
    }

    private static void successPolicy(Field policy) {
        long completions = policy.parent().get("completions").number();
        for (Field rule : policy.get("rules").items()) {
            Field indexes = rule.get("succeededIndexes");
            long available = completions;
            if (indexes.isPresent()) {
                long listed =
                        StatusChecks.indexes(indexes, completions).asRanges().stream()
                                .mapToLong(
                                        range -> range.upperEndpoint() - range.lowerEndpoint() + 1)
                                .sum();
                available = rule.hasErrors() ? 0 : listed;
            }
            Field count = rule.get("succeededCount");
            if (count.isPresent() && count.number() > available) {
                count.invalid("must be less than or equal to the number of indexes, " + available);
            }
        }
    }

    private static void exitCodes(Field requirement) {
        Field codes = requirement.get("values");
        if (codes.isEmpty()) {
            codes.invalid("at least one value is required");
        }
        ValueRules.repeated(codes, "").forEach(Field::duplicate);
        long previous = Long.MIN_VALUE;
        for (Field code : codes.items()) {
            if (code.number() == 0 && codes.parent().get("operator").is("In")) {
                code.invalid("must not be 0 for the In operator");
            }
            if (code.number() < previous) {
                codes.invalid("must be ordered");
            }
            previous = code.number();
        }
    }

    private static void cronJobName(Field cronJob) {
        Field name = cronJob.get("metadata.name");
        if (name.text().length() > MAX_CRON_JOB_NAME_LENGTH) {
            name.invalid("must be no more than 52 characters");
        }
    }

    private static void cronSchedule(Field schedule) {
        CronSchedule.problemInCronJob(schedule.text()).ifPresent(schedule::invalid);
    }

    private static void timeZone(Field zone) {
        try {
            var _ = CronSchedule.parseTimeZone(zone.text());
        } catch (IllegalArgumentException e) {
            zone.invalid(String.valueOf(e.getMessage()));
        }
    }
}
