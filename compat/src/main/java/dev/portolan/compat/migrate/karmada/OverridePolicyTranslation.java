package dev.portolan.compat.migrate.karmada;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.compat.migrate.ExportedObjects;
import dev.portolan.compat.migrate.SourceField;
import dev.portolan.model.policy.ResourceSelector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;

import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Optional;

/** The translation of one of Karmada's OverridePolicies or ClusterOverridePolicies. */
final class OverridePolicyTranslation {
    /** Karmada applies cluster-scoped policies first, then the less specific ones, then by name. */
    private static final int CLUSTER_POLICY_OFFSET = -10;

    private static final String REPLICAS = "/spec/replicas";

    private final SourceField source;
    private final Namespace scope;
    private final List<Placed> placed;

    /** The objects that a propagation policy selects or sends along. */
    record Placed(KarmadaSelector selector, boolean divided) {}

    OverridePolicyTranslation(SourceField source, List<Placed> placed) {
        this.source = source;
        this.scope = KarmadaInput.scopeOf(source);
        this.placed = placed;
    }

    /** Returns the native policy; empty if it would select or change nothing. */
    Optional<Document> translate(KarmadaInput input) {
        SourceField spec = source.get("spec");
        List<KarmadaSelector> selectors =
                spec.get("resourceSelectors").isSet()
                        ? KarmadaSelector.allOf(source)
                        : propagatedKinds();
        List<SourceField> written = spec.get("overrideRules").items();
        if (!written.isEmpty()) {
            for (String name : List.of("targetCluster", "overriders")) {
                spec.get(name)
                        .unneeded("is left out, because Karmada ignores it beside overrideRules");
            }
        }
        boolean isDivided =
                placed.stream()
                        .anyMatch(objects ->
                                objects.divided()
                                        && selectors.stream()
                                                .anyMatch(objects.selector()::mayOverlap));
        ArrayNode rules = Json.mapper().createArrayNode();
        for (SourceField field : written.isEmpty() ? List.of(spec) : written) {
            for (Overriders.Rule rule : Overriders.translate(field, input.selectedBy(selectors))) {
                ObjectNode json = rules.addObject().put("name", "rule-" + rules.size());
                rule.only()
                        .ifPresent(object ->
                                json.set("resourceSelectors", toJson(List.of(selectorOf(object)))));
                json.setAll(rule.json());
                if (isDivided) {
                    removeReplicaPatches(json, field);
                }
            }
        }
        if (selectors.isEmpty() || rules.isEmpty()) {
            return Optional.empty();
        }
        ObjectNode policy =
                ExportedObjects.counterpart(
                        source, KarmadaMigration.PORTOLAN_VERSION, source.object().kind());
        if (scope.isNone()) {
            policy.withObjectProperty("metadata").remove("namespace");
        }
        ObjectNode target = policy.putObject("spec");
        target.set("resourceSelectors", toJson(selectors));
        target.put("priority", priority(selectors, input)).set("overrides", rules);
        return Optional.of(Document.wrap(policy));
    }

    /**
     * A policy without selectors changes all objects, and Portolan authorizes a policy kind by
     * kind.
     */
    private List<KarmadaSelector> propagatedKinds() {
        List<KarmadaSelector> kinds =
                placed.stream()
                        .map(Placed::selector)
                        .filter(selector ->
                                scope.isNone()
                                        || selector.namespace().isNone()
                                        || selector.namespace().equals(scope))
                        .map(selector ->
                                KarmadaSelector.ofKind(selector.apiVersion(), selector.kind()))
                        .toList();
        source.get("spec", "resourceSelectors")
                .changed(
                        kinds.isEmpty()
                                ? "now lists the built-in kinds that run pods; add others if you"
                                        + " need them"
                                : "now lists the kinds that the policies of the input propagate;"
                                        + " add others if you need them");
        return (kinds.isEmpty() ? KarmadaSelector.WORKLOADS : kinds)
                .stream()
                        .map(kind -> new KarmadaSelector(scope, kind.selector()))
                        .distinct()
                        .toList();
    }

    private int priority(List<KarmadaSelector> selectors, KarmadaInput input) {
        IntSummaryStatistics specificities =
                selectors.stream()
                        .mapToInt(selector -> selector.specificity().ordinal())
                        .summaryStatistics();
        if (specificities.getMin() < specificities.getMax()
                && input.karmadaObjects(source.object().kind()).stream()
                                .filter(other -> KarmadaInput.scopeOf(other).equals(scope))
                                .count()
                        > 1) {
            source.get("spec", "resourceSelectors")
                    .changed(
                            "Karmada orders override policies for each object; this one now has the"
                                    + " position of its most specific selector for all objects");
        }
        return specificities.getMax() + (scope.isNone() ? CLUSTER_POLICY_OFFSET : 0);
    }

    private JsonNode toJson(List<KarmadaSelector> selectors) {
        return Json.array(
                selectors.stream()
                        .map(own ->
                                own.selector()
                                        .withNamespace(
                                                Optional.of(own.namespace())
                                                        .filter(namespace ->
                                                                !namespace.equals(scope))))
                        .distinct()
                        .toList());
    }

    private static KarmadaSelector selectorOf(Document object) {
        return new KarmadaSelector(
                KarmadaInput.namespaceOf(object),
                new ResourceSelector(
                        object.apiVersion(),
                        object.kind(),
                        Optional.of(object.name()),
                        Optional.empty()));
    }

    private static void removeReplicaPatches(ObjectNode rule, SourceField source) {
        if (rule.get("jsonPatch") instanceof ArrayNode patch) {
            patch.removeIf(operation -> operation.path("path").asText().equals(REPLICAS));
        }
        source.get("overriders", "plaintext").items().stream()
                .filter(operation -> operation.get("path").text().equals(REPLICAS))
                .forEach(operation ->
                        operation.lost(
                                "an override cannot change divided replicas; use"
                                        + " replicas.perCluster"));
    }
}
