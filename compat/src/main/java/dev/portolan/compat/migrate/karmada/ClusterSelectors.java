package dev.portolan.compat.migrate.karmada;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.compat.migrate.SourceField;
import dev.portolan.model.resource.Json;

import java.util.List;

/** The translation of Karmada's selectors of clusters and labels, which have Portolan's shape. */
final class ClusterSelectors {
    private ClusterSelectors() {}

    static ObjectNode affinity(SourceField source) {
        ObjectNode affinity = Json.mapper().createObjectNode();
        for (String list : List.of("clusterNames", "exclude")) {
            source.get(list).texts().stream()
                    .distinct()
                    .forEach(name -> affinity.withArrayProperty(list).add(name));
        }
        for (String selector : List.of("labelSelector", "fieldSelector")) {
            if (source.get(selector).isSet()) {
                affinity.set(selector, labelSelector(source.get(selector)));
            }
        }
        return affinity;
    }

    static ObjectNode labelSelector(SourceField source) {
        ObjectNode selector = Json.mapper().createObjectNode();
        source.get("matchLabels")
                .entries()
                .forEach((key, value) ->
                        selector.withObjectProperty("matchLabels").put(key, value.text()));
        for (SourceField requirement : source.get("matchExpressions").items()) {
            requirement.copyTo(
                    selector.withArrayProperty("matchExpressions").addObject(),
                    "key",
                    "operator",
                    "values");
        }
        return selector;
    }
}
