package dev.portolan.model.policy;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A selector of the objects to which a placement policy applies.
 *
 * @param apiVersion the objects' {@code apiVersion}; for a custom kind, any version of the group
 *     matches
 * @param name the name of a single object; empty for all objects that match the other fields
 */
public record ResourceSelector(
        @JsonSetter(nulls = Nulls.SET) String apiVersion,
        @JsonSetter(nulls = Nulls.SET) String kind,
        Optional<String> name,
        Optional<LabelSelector> labelSelector) {
    public ResourceSelector {
        if (apiVersion == null || kind == null) {
            throw new IllegalArgumentException(
                    "a resource selector needs apiVersion and kind, such as apps/v1 and"
                            + " Deployment");
        }
    }

    public boolean matches(Document object) {
        return kind.equals(object.kind())
                && matchesVersion(object.apiVersion())
                && name.map(object.name()::equals).orElse(true)
                && labelSelector
                        .map(selector -> selector.matches(labelsNamedBy(selector, object)))
                        .orElse(true);
    }

    /**
     * A custom object is stored in the version of its last write, which must not take it out of its
     * policy. Only a group with a dot can be custom. RBAC kinds are authorized by their exact
     * version.
     */
    private boolean matchesVersion(String stored) {
        if (apiVersion.equals(stored)) {
            return true;
        }
        String group = ResourceType.groupOf(stored);
        return group.contains(".")
                && !group.equals(ResourceType.ROLES.group())
                && group.equals(ResourceType.groupOf(apiVersion));
    }

    /**
     * Returns only the labels that the selector refers to. Copying all labels would cost the number
     * of selectors times the number of labels.
     */
    private static Map<String, String> labelsNamedBy(LabelSelector selector, Document object) {
        Map<String, String> labels = new HashMap<>();
        Consumer<String> copy =
                key ->
                        object.optionalText("metadata", "labels", key)
                                .ifPresent(value -> labels.put(key, value));
        selector.matchLabels().keySet().forEach(copy);
        selector.matchExpressions().forEach(requirement -> copy.accept(requirement.key()));
        return labels;
    }
}
