package dev.portolan.model.autoscale;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.quantity.DurationParser;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.SizeLimit;
import dev.portolan.model.time.CronSchedule;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The spec of a {@code portolan.dev/v1alpha1 ScalingSchedule}: cron rules that raise the bounds of
 * an autoscaler for a while, or set the replicas of a workload. The rules in effect are a function
 * of the time alone.
 */
public record ScalingSchedule(ScaleTarget target, ZoneId timeZone, List<Rule> rules) {
    public static final String KIND = "ScalingSchedule";

    private static final int MAX_RULES = 16;
    private static final Duration MAX_DURATION = Duration.ofDays(366);

    public ScalingSchedule {
        rules = List.copyOf(rules);
    }

    /**
     * One rule. Fields that do not apply to the kind of target are zero.
     *
     * @param duration the time for which an autoscaler's bounds stay raised
     * @param replicas the count that a workload gets
     */
    public record Rule(
            String name,
            CronSchedule schedule,
            Duration duration,
            int minReplicas,
            int maxReplicas,
            int replicas) {}

    /** A rule, with the time at which it last occurred. */
    public record Occurrence(Rule rule, Instant time) {}

    /**
     * Decodes a ScalingSchedule object.
     *
     * @throws DocumentException if a field is invalid
     */
    public static ScalingSchedule read(Document document) {
        return document.decodeCached(ScalingSchedule.class, ScalingSchedule::decode);
    }

    /**
     * Returns the rules in effect. For an autoscaler, these are all whose duration has not ended.
     * For a workload, it is the one that occurred last; in a tie, the one that is listed last.
     */
    public List<Occurrence> activeAt(Instant now) {
        Stream<Occurrence> occurrences = rules.stream().flatMap(rule -> latest(rule, now).stream());
        return target.isAutoscaler()
                ? occurrences.toList()
                : occurrences
                        .reduce((best, next) -> next.time().isBefore(best.time()) ? best : next)
                        .stream()
                        .toList();
    }

    private Optional<Occurrence> latest(Rule rule, Instant now) {
        Duration within = target.isAutoscaler() ? rule.duration() : CronSchedule.LONGEST_GAP;
        return rule.schedule()
                .latest(now, within, timeZone)
                .map(time -> new Occurrence(rule, time));
    }

    /** Returns the next time at which a rule occurs. */
    public Optional<Instant> nextAfter(Instant now) {
        return rules.stream()
                .flatMap(rule -> rule.schedule().next(now, timeZone).stream())
                .min(Instant::compareTo);
    }

    private static ScalingSchedule decode(Document document) {
        ScaleTarget target = ScaleTarget.of(document);
        List<JsonNode> entries = document.items("spec", "rules");
        SizeLimit.require("spec.rules", entries.size(), MAX_RULES, "entries");
        List<Rule> rules = new ArrayList<>();
        for (JsonNode entry : entries) {
            String path = "spec.rules[" + rules.size() + "].";
            rules.add(target.isAutoscaler() ? boundsRule(entry, path) : replicasRule(entry, path));
        }
        return new ScalingSchedule(
                target,
                parse(
                        "spec.timeZone",
                        document.optionalText("spec", "timeZone").orElse("UTC"),
                        CronSchedule::parseTimeZone),
                rules);
    }

    private static Rule boundsRule(JsonNode rule, String path) {
        require(
                !rule.has("replicas"),
                path + "replicas",
                "is only for a workload; use minReplicas for an autoscaler");
        require(
                rule.has("minReplicas") || rule.has("maxReplicas"),
                path + "minReplicas",
                "a rule for an autoscaler needs minReplicas or maxReplicas");
        require(
                rule.has("duration"),
                path + "duration",
                "a rule for an autoscaler needs a duration, such as 10h");
        Duration duration =
                parse(path + "duration", rule.path("duration").asText(), DurationParser::parse);
        require(
                duration.toMinutes() >= 1 && duration.compareTo(MAX_DURATION) <= 0,
                path + "duration",
                "must be between 1m and 366d");
        int min = rule.path("minReplicas").asInt();
        require(
                rule.path("maxReplicas").asInt(min) >= min,
                path + "maxReplicas",
                "must be greater than or equal to minReplicas");
        return new Rule(
                rule.path("name").asText(),
                schedule(rule, path),
                duration,
                min,
                rule.path("maxReplicas").asInt(),
                0);
    }

    private static Rule replicasRule(JsonNode rule, String path) {
        for (String field : List.of("duration", "minReplicas", "maxReplicas")) {
            require(
                    !rule.has(field),
                    path + field,
                    "is only for a HorizontalPodAutoscaler; a workload keeps the rule's replicas"
                            + " until the next rule");
        }
        require(rule.has("replicas"), path + "replicas", "a rule for a workload needs replicas");
        return new Rule(
                rule.path("name").asText(),
                schedule(rule, path),
                Duration.ZERO,
                0,
                0,
                rule.path("replicas").asInt());
    }

    private static CronSchedule schedule(JsonNode rule, String path) {
        return parse(path + "schedule", rule.path("schedule").asText(), CronSchedule::parse);
    }

    private static <T> T parse(String field, String text, Function<String, T> parser) {
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException e) {
            throw new DocumentException(field, String.valueOf(e.getMessage()));
        }
    }

    private static void require(boolean holds, String field, String problem) {
        if (!holds) {
            throw new DocumentException(field, problem);
        }
    }
}
