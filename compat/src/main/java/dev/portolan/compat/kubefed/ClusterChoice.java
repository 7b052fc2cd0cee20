package dev.portolan.compat.kubefed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.LabelSelector;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A set of members, as KubeFed's placement or a ReplicaSchedulingPreference describes it.
 *
 * @param names the only allowed members; absent to allow any name
 * @param selectors the label selectors that a member must all match
 */
record ClusterChoice(
        Optional<Set<String>> names, Set<String> excluded, List<LabelSelector> selectors) {
    static final ClusterChoice ALL = new ClusterChoice(Optional.empty(), Set.of(), List.of());
    static final ClusterChoice NONE = named(Set.of());

    static final int MAX_CLUSTERS = 1_000;

    static ClusterChoice named(Set<String> names) {
        return new ClusterChoice(Optional.of(names), Set.of(), List.of());
    }

    /** Reads {@code spec.placement}, where a list of clusters, even an empty one, wins. */
    static ClusterChoice ofPlacement(Document federated, List<Translation.Problem> problems) {
        if (!federated.has("spec", "placement", "clusters")) {
            return ofSelector(federated).orElse(NONE);
        }
        String field = "spec.placement.clusters";
        List<JsonNode> clusters =
                NativeManifests.items(
                        federated.at("spec", "placement", "clusters"), field, MAX_CLUSTERS);
        Set<String> names = new TreeSet<>();
        for (int i = 0; i < clusters.size(); i++) {
            String name = clusters.get(i).path("name").asText();
            if (NativeManifests.checkMemberName(name, field + "[" + i + "].name", problems)) {
                names.add(name);
            }
        }
        return named(names);
    }

    /** Reads only {@code spec.placement.clusterSelector}. */
    static Optional<ClusterChoice> ofSelector(Document federated) {
        String[] path = {"spec", "placement", "clusterSelector"};
        return federated.has(path)
                ? Optional.of(
                        new ClusterChoice(
                                Optional.empty(),
                                Set.of(),
                                List.of(federated.read(LabelSelector.class, path))))
                : Optional.empty();
    }

    ClusterChoice intersect(ClusterChoice other) {
        Set<String> allExcluded = new TreeSet<>(excluded);
        allExcluded.addAll(other.excluded);
        Optional<Set<String>> common = names.or(other::names).map(TreeSet::new);
        common.ifPresent(allowed -> {
            other.names.ifPresent(allowed::retainAll);
            allowed.removeAll(allExcluded);
        });
        return new ClusterChoice(
                common,
                common.isPresent() ? Set.of() : allExcluded,
                Stream.concat(selectors.stream(), other.selectors.stream()).distinct().toList());
    }

    /** Returns true if no member can ever be in the set. A cluster affinity cannot express this. */
    boolean isEmpty() {
        return names.filter(Set::isEmpty).isPresent();
    }

    /** Returns the set as a policy's {@code clusterAffinity}. */
    ObjectNode toAffinity() {
        ObjectNode affinity = Json.mapper().createObjectNode();
        names.ifPresent(
                allowed -> new TreeSet<>(allowed).forEach(affinity.putArray("clusterNames")::add));
        new TreeSet<>(excluded).forEach(name -> affinity.withArrayProperty("exclude").add(name));
        Map<String, String> labels = new TreeMap<>();
        List<LabelSelector.Requirement> requirements = new ArrayList<>();
        for (LabelSelector selector : selectors) {
            requirements.addAll(selector.matchExpressions());
            new TreeMap<>(selector.matchLabels())
                    .forEach((key, value) -> {
                        if (!labels.computeIfAbsent(key, _ -> value).equals(value)) {
                            requirements.add(
                                    new LabelSelector.Requirement(
                                            key, LabelSelector.Operator.In, List.of(value)));
                        }
                    });
        }
        if (!labels.isEmpty()) {
            affinity.withObject("/labelSelector").set("matchLabels", Json.tree(labels));
        }
        if (!requirements.isEmpty()) {
            affinity.withObject("/labelSelector").set("matchExpressions", Json.array(requirements));
        }
        return affinity;
    }
}
