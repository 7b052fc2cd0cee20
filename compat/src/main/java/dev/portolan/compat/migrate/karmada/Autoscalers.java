package dev.portolan.compat.migrate.karmada;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.compat.migrate.ExportedObjects;
import dev.portolan.compat.migrate.SourceField;
import dev.portolan.model.autoscale.Autoscaler;
import dev.portolan.model.autoscale.ScalingSchedule;
import dev.portolan.model.resource.Document;
import dev.portolan.model.time.CronSchedule;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The translation of FederatedHPAs and CronFederatedHPAs. */
final class Autoscalers {
    private static final String VERSION = "autoscaling/v2";
    private static final String KIND = "HorizontalPodAutoscaler";

    /** The start of the period over which the gaps between rules are measured. Any date does. */
    private static final Instant SAMPLE_START = Instant.parse("2024-01-01T00:00:00Z");

    private static final int SAMPLES = 100;

    private record Rule(SourceField source, String name, String schedule, CronSchedule times) {}

    private Autoscalers() {}

    static Document autoscaler(SourceField source) {
        for (SourceField metric : source.get("spec", "metrics").items()) {
            if (Set.of("Pods", "Object", "External").contains(metric.get("type").text())) {
                metric.lost(
                        "Portolan reads this metric from a PrometheusServer, not from the members'"
                                + " adapters, and never scales down while it is missing there");
            }
        }
        ObjectNode autoscaler = ExportedObjects.counterpart(source, VERSION, KIND);
        source.get("spec")
                .copyTo(
                        autoscaler.putObject("spec"),
                        "scaleTargetRef",
                        "minReplicas",
                        "maxReplicas",
                        "metrics",
                        "behavior");
        return Document.wrap(autoscaler);
    }

    /** In Karmada a plain autoscaler acts only in the members, and in Portolan it has to say so. */
    static Document perMember(SourceField source) {
        source.changed(
                "gets the annotation "
                        + Autoscaler.PER_MEMBER_ANNOTATION
                        + ", so that it still acts in each member and not on the whole federation");
        return ExportedObjects.clean(source)
                .edit(root ->
                        root.withObject("/metadata/annotations")
                                .put(Autoscaler.PER_MEMBER_ANNOTATION, "true"));
    }

    static Optional<Document> schedule(SourceField source, KarmadaInput input) {
        ObjectNode schedule =
                ExportedObjects.counterpart(
                        source, KarmadaMigration.PORTOLAN_VERSION, ScalingSchedule.KIND);
        ObjectNode spec = schedule.putObject("spec");
        ObjectNode target =
                source.get("spec", "scaleTargetRef")
                        .copyTo(spec.putObject("scaleTargetRef"), "apiVersion", "kind", "name");
        List<Rule> rules = new ArrayList<>();
        for (SourceField rule : source.get("spec", "rules").items()) {
            read(rule, spec, rules.isEmpty()).ifPresent(rules::add);
        }
        if (target.path("kind").asText().equals("FederatedHPA")) {
            target.put("apiVersion", VERSION).put("kind", KIND);
            Optional<Document> autoscaler =
                    input.karmadaObjects("FederatedHPA").stream()
                            .map(SourceField::object)
                            .filter(object ->
                                    object.name().equals(target.path("name").asText())
                                            && KarmadaInput.namespaceOf(object)
                                                    .equals(
                                                            KarmadaInput.namespaceOf(
                                                                    source.object())))
                            .findAny();
            if (autoscaler.isEmpty()) {
                source.lost("its FederatedHPA is not in the input; migrate both together");
                return Optional.empty();
            }
            addBounds(rules, "targetMinReplicas", "minReplicas", autoscaler.get(), spec);
            addBounds(rules, "targetMaxReplicas", "maxReplicas", autoscaler.get(), spec);
        } else {
            rules.forEach(rule ->
                    addRule(spec, rule, "")
                            .set("replicas", rule.source().get("targetReplicas").take()));
        }
        return spec.has("rules") ? Optional.of(Document.wrap(schedule)) : Optional.empty();
    }

    private static Optional<Rule> read(SourceField rule, ObjectNode spec, boolean isFirst) {
        if (rule.get("suspend").isTrue()) {
            rule.unneeded("is left out, because it is suspended");
            return Optional.empty();
        }
        String zone = rule.get("timeZone").text();
        if (isFirst && !zone.isEmpty()) {
            spec.put("timeZone", zone);
        } else if (!zone.equals(spec.path("timeZone").asText())) {
            rule.get("timeZone")
                    .lost(
                            "all rules have the time zone of the first, "
                                    + spec.path("timeZone").asText("UTC"));
        } else if (isFirst) {
            rule.get("timeZone")
                    .changed("defaults to UTC, not to the time zone of Karmada's controller");
        }
        for (String name : List.of("successfulHistoryLimit", "failedHistoryLimit")) {
            rule.get(name).unneeded("is left out, because a ScalingSchedule keeps no history");
        }
        String name =
                rule.get("name")
                        .text()
                        .toLowerCase(Locale.ROOT)
                        .replaceAll("[^a-z0-9]+", "-")
                        .replaceAll("^-|-$", "");
        String schedule = rule.get("schedule").text();
        try {
            return Optional.of(new Rule(rule, name, schedule, CronSchedule.parse(schedule)));
        } catch (IllegalArgumentException e) {
            rule.lost("its schedule is invalid: " + e.getMessage());
            return Optional.empty();
        }
    }

    private static ObjectNode addRule(ObjectNode spec, Rule rule, String suffix) {
        return spec.withArrayProperty("rules")
                .addObject()
                .put("name", rule.name() + suffix)
                .put("schedule", rule.schedule());
    }

    /**
     * Karmada overwrites a bound until the next rule does. Portolan raises it for a duration, so a
     * rule that returns to the autoscaler's own bound only ends the others.
     */
    private static void addBounds(
            List<Rule> rules,
            String sourceField,
            String bound,
            Document autoscaler,
            ObjectNode spec) {
        int own = autoscaler.at("spec", bound).asInt(1);
        List<Rule> setting =
                rules.stream().filter(rule -> rule.source().get(sourceField).isSet()).toList();
        for (Rule rule : setting) {
            SourceField value = rule.source().get(sourceField);
            if (value.number() < own) {
                value.lost(
                        "a schedule can only raise a bound; lower %s of the FederatedHPA to %d, and migrate again"
                                .formatted(bound, value.number()));
            } else if (value.number() > own) {
                NavigableSet<Duration> gaps =
                        gaps(
                                rule,
                                setting.stream()
                                        .filter(other ->
                                                other.source().get(sourceField).number()
                                                        != value.number())
                                        .toList());
                if (gaps.isEmpty()) {
                    value.lost(
                            "no other rule ends this one; set "
                                    + bound
                                    + " in the autoscaler itself");
                    continue;
                }
                long minutes = gaps.getLast().toMinutes();
                String duration = minutes % 60 == 0 ? minutes / 60 + "h" : minutes + "m";
                addRule(spec, rule, "-" + bound.substring(0, 3))
                        .put("duration", duration)
                        .put(bound, value.number());
                if (gaps.size() > 1) {
                    value.changed(
                            "now always holds for "
                                    + duration
                                    + ", the longest time until another rule");
                }
            }
        }
    }

    /** Returns the different times from an occurrence of a rule to the next one of the others. */
    private static NavigableSet<Duration> gaps(Rule rule, List<Rule> others) {
        NavigableSet<Duration> gaps = new TreeSet<>();
        Stream.iterate(
                        rule.times().next(SAMPLE_START, ZoneOffset.UTC),
                        Optional::isPresent,
                        time -> rule.times().next(time.orElseThrow(), ZoneOffset.UTC))
                .limit(SAMPLES)
                .map(Optional::orElseThrow)
                .forEach(start ->
                        others.stream()
                                .flatMap(
                                        other -> other.times().next(start, ZoneOffset.UTC).stream())
                                .min(Comparator.naturalOrder())
                                .ifPresent(end -> gaps.add(Duration.between(start, end))));
        return gaps;
    }
}
