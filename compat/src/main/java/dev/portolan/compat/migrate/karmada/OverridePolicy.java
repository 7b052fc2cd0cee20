package dev.portolan.compat.migrate.karmada;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.compat.migrate.SourceField;
import dev.portolan.model.policy.ResourceSelector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An OverridePolicy or ClusterOverridePolicy. Portolan keeps overrides in the placement policy, so
 * its rules go into every policy that may place an object which it selects. Not thread-safe.
 */
final class OverridePolicy {
    private final SourceField source;
    private final Namespace scope;
    private final boolean selectsAll;
    private final List<KarmadaSelector> selectors;
    private final List<Rule> rules = new ArrayList<>();
    private boolean used;

    /**
     * The objects of one native policy.
     *
     * @param namespace {@link Namespace#NONE} for a ClusterPlacementPolicy
     * @param dependencies the kinds that follow the selected objects in Karmada
     */
    record Placed(
            Namespace namespace,
            List<KarmadaSelector> selectors,
            List<KarmadaSelector> dependencies,
            boolean divided) {
        List<KarmadaSelector> all() {
            return Stream.concat(selectors.stream(), dependencies.stream()).toList();
        }
    }

    /**
     * A native rule without its selectors.
     *
     * @param only the one object for which the rule was written; empty for all selected objects
     */
    record Rule(SourceField source, ObjectNode json, Optional<Document> only) {}

    OverridePolicy(SourceField source, KarmadaInput input) {
        SourceField spec = source.get("spec");
        this.source = source;
        this.scope = KarmadaInput.scopeOf(source);
        this.selectsAll = !spec.get("resourceSelectors").isSet();
        this.selectors = KarmadaSelector.allOf(source);
        List<Document> selected =
                selectsAll
                        ? input.templates().stream()
                                .map(SourceField::object)
                                .filter(object ->
                                        scope.isNone()
                                                || scope.equals(KarmadaInput.namespaceOf(object)))
                                .toList()
                        : input.selectedBy(selectors);
        List<SourceField> written = spec.get("overrideRules").items();
        if (!written.isEmpty()) {
            for (String name : List.of("targetCluster", "overriders")) {
                spec.get(name)
                        .unneeded(
                                "is left out, because Karmada ignores it beside"
                                        + " overrideRules");
            }
        }
        for (SourceField rule : written.isEmpty() ? List.of(spec) : written) {
            rules.addAll(Overriders.translate(rule, selected));
        }
    }

    String name() {
        return source.object().name();
    }

    /** Returns the single namespaces in which this policy may change one of the objects. */
    List<Namespace> namespacesAffecting(List<KarmadaSelector> objects) {
        Stream<Namespace> namespaces =
                selectsAll
                        ? Stream.of(scope)
                        : selectors.stream()
                                .filter(own -> objects.stream().anyMatch(own::mayOverlap))
                                .map(KarmadaSelector::namespace);
        return namespaces.filter(namespace -> !namespace.isNone()).toList();
    }

    /**
     * Returns the rules for one native policy in Karmada's order: cluster-scoped policies first,
     * then the less specific ones, then by name.
     */
    static List<ObjectNode> fold(List<OverridePolicy> policies, Placed placed) {
        List<OverridePolicy> matching =
                policies.stream()
                        .filter(policy -> !policy.selectorsFor(placed).isEmpty())
                        .sorted(
                                Comparator.comparing(
                                                (OverridePolicy policy) -> !policy.scope.isNone())
                                        .thenComparing(
                                                policy -> policy.specificities(placed).getLast())
                                        .thenComparing(OverridePolicy::name))
                        .toList();
        List<ObjectNode> folded = new ArrayList<>();
        for (OverridePolicy policy : matching) {
            policy.used = true;
            if (matching.size() > 1 && policy.specificities(placed).size() > 1) {
                policy.source
                        .get("spec", "resourceSelectors")
                        .changed(
                                "Karmada orders override policies for each object; this one now has"
                                        + " the position of its most specific selector for all"
                                        + " objects");
            }
            folded.addAll(policy.rulesFor(placed));
        }
        return folded;
    }

    private List<KarmadaSelector> selectorsFor(Placed placed) {
        if (selectsAll) {
            return scope.isNone() || scope.equals(placed.namespace()) ? placed.all() : List.of();
        }
        return selectors.stream()
                .filter(own ->
                        own.namespace().isNone() || own.namespace().equals(placed.namespace()))
                .filter(own -> placed.all().stream().anyMatch(own::mayOverlap))
                .toList();
    }

    private NavigableSet<KarmadaSelector.Specificity> specificities(Placed placed) {
        return selectsAll
                ? new TreeSet<>(Set.of(KarmadaSelector.Specificity.KIND))
                : selectorsFor(placed).stream()
                        .map(KarmadaSelector::specificity)
                        .collect(Collectors.toCollection(TreeSet::new));
    }

    private List<ObjectNode> rulesFor(Placed placed) {
        List<ObjectNode> folded = new ArrayList<>();
        for (int i = 0; i < rules.size(); i++) {
            Rule rule = rules.get(i);
            if (rule.only().filter(object -> !isPlaced(object, placed)).isPresent()) {
                continue;
            }
            // A colon occurs in no policy's name, so the rules' names are unique.
            String name =
                    (scope.isNone() ? "cluster:" : "")
                            + name()
                            + (rules.size() > 1 ? ":" + (i + 1) : "");
            ObjectNode json = Json.mapper().createObjectNode().put("name", name);
            json.set(
                    "resourceSelectors",
                    rule.only()
                            .map(OverridePolicy::selectorOf)
                            .orElseGet(() -> KarmadaSelector.toJson(selectorsFor(placed))));
            json.setAll(rule.json().deepCopy());
            if (placed.divided()) {
                removeReplicaPatches(json, rule.source());
            }
            folded.add(json);
        }
        return folded;
    }

    private static boolean isPlaced(Document object, Placed placed) {
        return (placed.namespace().isNone()
                        || placed.namespace().equals(KarmadaInput.namespaceOf(object)))
                && placed.selectors().stream().anyMatch(selector -> selector.matches(object));
    }

    private static JsonNode selectorOf(Document object) {
        return Json.array(
                List.of(
                        new ResourceSelector(
                                object.apiVersion(),
                                object.kind(),
                                Optional.of(object.name()),
                                Optional.empty())));
    }

    private static void removeReplicaPatches(ObjectNode rule, SourceField source) {
        if (rule.get("jsonPatch") instanceof ArrayNode patch) {
            patch.removeIf(operation -> operation.path("path").asText().equals("/spec/replicas"));
        }
        source.get("overriders", "plaintext").items().stream()
                .filter(operation -> operation.get("path").text().equals("/spec/replicas"))
                .forEach(operation ->
                        operation.lost(
                                "an override cannot change divided replicas; use replicas.weights"
                                        + " or replicas.limits"));
    }

    void reportIfUnused() {
        if (!used) {
            source.lost(
                    "no propagation policy of the input selects its objects; migrate both"
                            + " together");
        }
    }
}
