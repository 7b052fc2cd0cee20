package dev.portolan.dns.plugin.template;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The {@code coredns_template_*} counters for matches and failures. */
final class TemplateMetrics {
    private final MeterRegistry registry;
    private final String view;
    private final Map<MatchLabels, Counter> matches = new ConcurrentHashMap<>();

    private record MatchLabels(String server, String zone, String recordClass, String type) {
        /**
         * Groups unknown query types as {@code other}, so that clients cannot inflate the label's
         * cardinality.
         */
        static MatchLabels of(TemplateMatch match) {
            String type = match.type();
            return new MatchLabels(
                    match.request().server(),
                    match.zone(),
                    match.recordClass(),
                    type.startsWith("TYPE") ? "other" : type);
        }

        Tags tags(String view) {
            return Tags.of("server", server, "zone", zone, "view", view)
                    .and("class", recordClass, "type", type);
        }
    }

    /**
     * Creates the counters.
     *
     * @param view the name of the server block's view
     */
    TemplateMetrics(MeterRegistry registry, String view) {
        this.registry = registry;
        this.view = view;
    }

    void countMatch(TemplateMatch match) {
        matches.computeIfAbsent(
                        MatchLabels.of(match),
                        labels -> registry.counter("coredns_template_matches", labels.tags(view)))
                .increment();
    }

    void countTemplateFailure(TemplateMatch match, String section, RecordTemplate template) {
        countFailure("coredns_template_template_failures", match, section, template);
    }

    void countRecordFailure(TemplateMatch match, String section, RecordTemplate template) {
        countFailure("coredns_template_rr_failures", match, section, template);
    }

    private void countFailure(
            String name, TemplateMatch match, String section, RecordTemplate template) {
        Tags tags =
                MatchLabels.of(match)
                        .tags(view)
                        .and("section", section, "template", template.toString());
        registry.counter(name, tags).increment();
    }
}
