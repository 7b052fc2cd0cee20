package dev.portolan.integrations.prometheus;

import dev.portolan.api.validation.AdmissionCheck;
import dev.portolan.model.autoscale.Autoscaler;
import dev.portolan.model.autoscale.AutoscalerMetric;
import dev.portolan.model.metrics.MetricQuery;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.policy.HealthGate;
import dev.portolan.model.policy.RolloutRule;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceType;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * An admission check that denies invalid PromQL in autoscalers and gates, and warns of a missing
 * server.
 */
public final class QueryCheck implements AdmissionCheck {
    @Override
    public Review review(Input input) {
        ResourceType type = input.kind().type();
        Map<String, MetricQuery> old =
                input.oldObject().map(object -> queries(type, object)).orElse(Map.of());
        Set<String> warnings = new LinkedHashSet<>();
        for (var entry : queries(type, input.object()).entrySet()) {
            MetricQuery query = entry.getValue();
            if (old.containsValue(query)) {
                continue;
            }
            try {
                var _ =
                        ScopedPromQl.of(
                                query, Map.of("namespace", input.object().namespace().name()));
            } catch (IllegalArgumentException e) {
                return Review.invalid(entry.getKey(), String.valueOf(e.getMessage()));
            }
            if (ScopedPromQl.isFilter(query)) {
                return Review.invalid(
                        entry.getKey(),
                        "a comparison that is false returns nothing, which counts as missing data;"
                            + " return the value itself, and in a gate compare it in expression");
            }
            if (input.objectLister()
                    .find(ResourceType.PROMETHEUS_SERVERS, Namespace.NONE, query.server())
                    .isEmpty()) {
                warnings.add(
                        "there is no PrometheusServer "
                                + query.server()
                                + "; until an administrator creates it, "
                                + (type.equals(ResourceType.AUTOSCALERS)
                                        ? "this autoscaler never scales down. To run it in each"
                                                + " member instead, annotate it with "
                                                + Autoscaler.PER_MEMBER_ANNOTATION
                                                + "=true"
                                        : "no wave passes this gate"));
            }
        }
        ruleOf(type, input.object())
                .flatMap(QueryCheck::firstGatedWave)
                .filter(wave -> wave.soakTime().isZero())
                .ifPresent(wave ->
                        warnings.add(
                                "wave "
                                        + wave.name()
                                        + " has a query but no soak, so it passes on the old"
                                        + " version's metrics; set a soak that is longer than the"
                                        + " query's range"));
        if (type.equals(ResourceType.AUTOSCALERS)) {
            AutoscalerMetric.unusedAnnotations(input.object())
                    .forEach(name ->
                            warnings.add(
                                    "the annotation "
                                            + name
                                            + " names no metric or setting of this autoscaler"));
        }
        return Review.allowedWithWarnings(List.copyOf(warnings));
    }

    /**
     * Returns an object's queries by field. Other checks report an object that cannot be decoded.
     */
    private static Map<String, MetricQuery> queries(ResourceType type, Document object) {
        Map<String, MetricQuery> queries = new LinkedHashMap<>();
        if (type.equals(ResourceType.AUTOSCALERS) && !Autoscaler.isPerMember(object)) {
            List<AutoscalerMetric> metrics =
                    ObjectFields.tryRead(object, Autoscaler::read)
                            .map(Autoscaler::metrics)
                            .orElse(List.of());
            for (int i = 0; i < metrics.size(); i++) {
                String field = "spec.metrics[" + i + "]";
                metrics.get(i).query().ifPresent(query -> queries.put(field, query));
            }
        } else {
            ruleOf(type, object)
                    .ifPresent(rule -> {
                        addGates("spec.rollout", rule.gates(), queries);
                        for (int i = 0; i < rule.waves().size(); i++) {
                            addGates(
                                    "spec.rollout.waves[" + i + "]",
                                    rule.waves().get(i).gates(),
                                    queries);
                        }
                    });
        }
        return queries;
    }

    private static void addGates(
            String parent, List<HealthGate> gates, Map<String, MetricQuery> queries) {
        for (int i = 0; i < gates.size(); i++) {
            if (gates.get(i).hasQuery()) {
                queries.put(parent + ".gates[" + i + "].query", gates.get(i).queryFor("aWorkload"));
            }
        }
    }

    private static Optional<RolloutRule> ruleOf(ResourceType type, Document object) {
        return type.equals(ResourceType.PLACEMENT_POLICIES)
                        || type.equals(ResourceType.CLUSTER_PLACEMENT_POLICIES)
                ? ObjectFields.tryRead(object, RolloutRule::read).flatMap(rule -> rule)
                : Optional.empty();
    }

    private static Optional<RolloutRule.Wave> firstGatedWave(RolloutRule rule) {
        return rule.allWaves().stream()
                .filter(wave -> rule.gatesOf(wave).stream().anyMatch(HealthGate::hasQuery))
                .findFirst();
    }
}
