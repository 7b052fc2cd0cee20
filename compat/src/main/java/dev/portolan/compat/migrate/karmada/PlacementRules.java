package dev.portolan.compat.migrate.karmada;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.compat.migrate.SourceField;
import dev.portolan.model.policy.SpreadRule;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The translation of a propagation policy's {@code spec.placement}. */
final class PlacementRules {
    /** The taints that Karmada gives to an unhealthy cluster. */
    static final Set<String> HEALTH_TAINTS =
            Set.of("cluster.karmada.io/not-ready", "cluster.karmada.io/unreachable");

    /** The upper bound of {@code failover.unreachableAfter}. */
    private static final long FOREVER_SECONDS = Duration.ofDays(365).toSeconds();

    private Optional<Long> toleratedSeconds = Optional.empty();

    /** The topology keys from the outside in. A label comes before all of them. */
    private static final List<String> TOPOLOGY =
            List.of("provider", "region", "zone", SpreadRule.CLUSTER);

    private final SourceField placement;
    private final ObjectNode spec = Json.mapper().createObjectNode();

    private record Constraint(SourceField source, String by, int min, int max) {}

    private PlacementRules(SourceField placement) {
        this.placement = placement;
    }

    /**
     * Returns the corresponding fields of a PlacementPolicy's spec.
     *
     * @param selected the templates of the input that the policy selects
     */
    static ObjectNode translate(SourceField placement, List<Document> selected) {
        var rules = new PlacementRules(placement);
        rules.addClusters();
        placement.get("clusterTolerations").items().forEach(rules::addToleration);
        rules.addReplicas(placement.get("replicaScheduling"));
        rules.addSpread(placement.get("spreadConstraints"));
        rules.addWorkloadAffinity("affinity", "workloadAffinity", selected);
        rules.addWorkloadAffinity("antiAffinity", "workloadAntiAffinity", selected);
        return rules.spec;
    }

    private void addClusters() {
        if (placement.get("clusterAffinity").isSet()) {
            spec.set(
                    "clusterAffinity", ClusterSelectors.affinity(placement.get("clusterAffinity")));
        }
        List<SourceField> groups = placement.get("clusterAffinities").items();
        for (SourceField group : groups) {
            addGroup(group);
            group.get("overflowAffinities").items().forEach(this::addGroup);
        }
        if (groups.size() > 1) {
            placement
                    .get("clusterAffinities")
                    .changed(
                            "Karmada uses one group for all replicas; Portolan fills the groups in"
                                + " order, and moves replicas back when an earlier group recovers");
        }
    }

    private void addGroup(SourceField group) {
        spec.withArrayProperty("clusterGroups")
                .addObject()
                .put("name", group.get("affinityName").text())
                .set("clusterAffinity", ClusterSelectors.affinity(group));
    }

    private void addToleration(SourceField source) {
        ObjectNode toleration =
                source.copyTo(
                        Json.mapper().createObjectNode(),
                        "key",
                        "operator",
                        "value",
                        "effect",
                        "tolerationSeconds");
        boolean isHealthTaint = HEALTH_TAINTS.contains(toleration.path("key").asText());
        if (isHealthTaint && toleration.path("effect").asText().equals("NoSchedule")) {
            source.lost("Portolan places no new replicas in a member that is not Ready");
            return;
        }
        if (isHealthTaint) {
            addUnreachableTolerance(source, toleration.path("tolerationSeconds"));
            return;
        }
        ArrayNode tolerations = spec.withArrayProperty("tolerations");
        if (tolerations.valueStream().noneMatch(toleration::equals)) {
            tolerations.add(toleration);
        }
    }

    /**
     * Karmada has a taint for not ready and one for unreachable, and Portolan one time for both.
     */
    private void addUnreachableTolerance(SourceField source, JsonNode tolerationSeconds) {
        long seconds = Math.clamp(tolerationSeconds.asLong(FOREVER_SECONDS), 0, FOREVER_SECONDS);
        if (toleratedSeconds.filter(earlier -> earlier != seconds).isPresent()) {
            source.changed(
                    "Portolan has one time for not ready and unreachable, so the shorter toleration"
                            + " applies to both");
        }
        long shortest = Math.min(seconds, toleratedSeconds.orElse(seconds));
        toleratedSeconds = Optional.of(shortest);
        if (shortest == FOREVER_SECONDS) {
            spec.putObject("failover").put("whenUnreachable", "Stay");
        } else {
            spec.putObject("failover").put("unreachableAfter", shortest + "s");
        }
    }

    /** Karmada duplicates without {@code replicaScheduling}, and divides by default within it. */
    private void addReplicas(SourceField source) {
        SourceField preference = source.get("replicaDivisionPreference");
        SourceField weights = source.get("weightPreference");
        if (!source.isMap()
                || oneOf(source.get("replicaSchedulingType"), "Divided", "Duplicated")
                        .equals("Duplicated")) {
            Stream.of(preference, weights)
                    .forEach(field ->
                            field.unneeded(
                                    "is left out, because it has no effect on duplicated"
                                            + " replicas"));
            return;
        }
        ObjectNode replicas = spec.putObject("replicas").put("mode", "Divide");
        if (oneOf(preference, "Weighted", "Aggregated").equals("Aggregated")) {
            divideByCapacity(replicas, "Pack");
            preference.changed(
                    "Portolan fills one member before it uses the next, where Karmada divides in"
                            + " proportion among the fewest");
            weights.unneeded("is left out, because it has no effect on aggregated replicas");
        } else if (weights.get("dynamicWeight").isSet()) {
            var _ = oneOf(weights.get("dynamicWeight"), "AvailableReplicas");
            divideByCapacity(replicas, "Capacity");
            weights.get("staticWeightList")
                    .unneeded("is left out, because Karmada ignores it beside dynamicWeight");
        } else {
            divideByWeights(replicas, weights.get("staticWeightList").items());
        }
    }

    /** Karmada's dynamic divisions place all replicas or none, and do not move running ones. */
    private static void divideByCapacity(ObjectNode replicas, String division) {
        replicas.put("division", division)
                .put("allOrNothing", true)
                .put("rescheduling", "IfRequired");
    }

    /** The highest matching weight counts in Karmada, and the first in Portolan. */
    private static void divideByWeights(ObjectNode replicas, List<SourceField> weights) {
        replicas.put("division", weights.isEmpty() ? "Even" : "Weighted");
        weights.stream()
                .sorted(
                        Comparator.comparingInt((SourceField entry) -> entry.get("weight").number())
                                .reversed())
                .forEach(entry ->
                        replicas.withArrayProperty("perCluster")
                                .addObject()
                                .<ObjectNode>set(
                                        "clusters",
                                        ClusterSelectors.affinity(entry.get("targetCluster")))
                                .put("weight", entry.get("weight").number()));
    }

    private void addSpread(SourceField source) {
        if (Set.of("Weighted", "Even").contains(spec.at("/replicas/division").asText())) {
            source.unneeded("is left out, because Karmada ignores it with static weights");
            return;
        }
        List<Constraint> constraints =
                source.items().stream()
                        .map(PlacementRules::constraint)
                        .sorted(
                                Comparator.comparingInt(
                                        constraint -> TOPOLOGY.indexOf(constraint.by())))
                        .toList();
        // Karmada counts the groups of each constraint in total, and Portolan within each outer
        // group.
        int totalMax = constraints.isEmpty() ? 0 : constraints.getLast().max();
        int outerMin = 1;
        int outerMax = 1;
        for (Constraint constraint : constraints) {
            int limit =
                    constraint.max() == 0 || (totalMax > 0 && totalMax < constraint.max())
                            ? totalMax
                            : constraint.max();
            int max = limit <= 0 ? 0 : Math.max(1, limit / outerMax);
            int min =
                    Math.clamp(
                            Math.ceilDiv(constraint.min(), outerMin),
                            1,
                            max == 0 ? Integer.MAX_VALUE : max);
            ObjectNode rule =
                    spec.withArrayProperty("spread")
                            .addObject()
                            .put("topologyKey", constraint.by())
                            .put("minGroups", min);
            if (max > 0) {
                rule.put("maxGroups", max);
            }
            boolean isOnePerGroup = outerMin == outerMax && constraint.max() == outerMax;
            if (!constraint.equals(constraints.getFirst()) && !isOnePerGroup) {
                constraint
                        .source()
                        .changed(
                                "Karmada counts these groups in total, and Portolan within each"
                                        + " outer group: "
                                        + rule);
            }
            outerMin = Math.clamp((long) outerMin * min, 1, Integer.MAX_VALUE);
            outerMax = Math.clamp((long) outerMax * max, 1, Integer.MAX_VALUE);
        }
    }

    private static Constraint constraint(SourceField source) {
        String label = source.get("spreadByLabel").text();
        String field =
                oneOf(
                        source.get("spreadByField"),
                        SpreadRule.CLUSTER,
                        "zone",
                        "region",
                        "provider");
        return new Constraint(
                source,
                label.isEmpty() ? field : label,
                source.get("minGroups").number(),
                source.get("maxGroups").number());
    }

    /** Karmada groups workloads by their value of a label, and Portolan needs that value. */
    private void addWorkloadAffinity(String name, String target, List<Document> selected) {
        SourceField term = placement.get("workloadAffinity", name);
        String key = term.get("groupByLabelKey").text();
        if (key.isEmpty()) {
            return;
        }
        List<String> values =
                selected.stream()
                        .map(object -> object.text("metadata", "labels", key))
                        .distinct()
                        .toList();
        if (values.size() != 1 || values.getFirst().isEmpty()) {
            term.lost(
                    "the selected workloads of the input must have one value of the label; write a"
                            + " policy with "
                            + target
                            + " for each value");
            return;
        }
        spec.putObject(target)
                .putArray("required")
                .addObject()
                .withObject("/labelSelector/matchLabels")
                .put(key, values.getFirst());
        term.changed("now names the one group " + key + "=" + values.getFirst());
    }

    /** Reads an enumeration, whose first value is the default. Another value is reported. */
    static String oneOf(SourceField field, String... values) {
        String text = field.text();
        if (List.of(values).contains(text)) {
            return text;
        }
        if (!text.isEmpty()) {
            field.lost("must be one of " + List.of(values) + "; " + values[0] + " is used");
        }
        return values[0];
    }
}
