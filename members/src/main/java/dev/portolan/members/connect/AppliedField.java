package dev.portolan.members.connect;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.ImmutableList;

import dev.portolan.model.resource.Document;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * One field of a manifest, beside its counterpart in the live object. Either may be a missing node.
 * Items of lists are paired by name.
 *
 * @param path the field's path in the manifest, such as {@code spec.volumes[0].secret}
 * @param managedPath its path in the {@code fieldsV1} of a field manager
 */
record AppliedField(String path, List<String> managedPath, JsonNode wanted, JsonNode live) {
    static AppliedField root(JsonNode manifest, Document live) {
        return new AppliedField("", List.of(), manifest, live.node());
    }

    AppliedField field(String name) {
        return child(
                path.isEmpty() ? name : path + "." + name,
                "f:" + name,
                wanted.path(name),
                live.path(name));
    }

    /** Returns the named items of a list that both objects have. */
    List<AppliedField> items() {
        Map<String, JsonNode> liveItems = new HashMap<>();
        live.forEach(item -> liveItems.put(item.path("name").asText(), item));
        List<AppliedField> items = new ArrayList<>();
        for (int i = 0; wanted.isArray() && i < wanted.size(); i++) {
            JsonNode name = wanted.get(i).path("name");
            JsonNode liveItem = liveItems.get(name.asText());
            if (name.isTextual() && liveItem != null) {
                items.add(
                        child(
                                path + "[" + i + "]",
                                "k:{\"name\":" + name + "}",
                                wanted.get(i),
                                liveItem));
            }
        }
        return items;
    }

    /** Returns true if an entry of {@code metadata.managedFields} has this field. */
    boolean isOwnedBy(JsonNode manager) {
        return parentIn(manager).has(managedPath.getLast());
    }

    void addTo(ObjectNode manager) {
        ObjectNode node = manager.withObjectProperty("fieldsV1");
        for (String step : managedPath) {
            node = node.withObjectProperty(step);
        }
    }

    void removeFrom(JsonNode manager) {
        if (parentIn(manager) instanceof ObjectNode parent) {
            parent.remove(managedPath.getLast());
        }
    }

    private JsonNode parentIn(JsonNode manager) {
        JsonNode node = manager.path("fieldsV1");
        for (String step : managedPath.subList(0, managedPath.size() - 1)) {
            node = node.path(step);
        }
        return node;
    }

    private AppliedField child(
            String childPath, String step, JsonNode wantedChild, JsonNode liveChild) {
        return new AppliedField(
                childPath,
                ImmutableList.<String>builder().addAll(managedPath).add(step).build(),
                wantedChild,
                liveChild);
    }
}
