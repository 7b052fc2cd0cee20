package dev.portolan.propagation.apply;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

import java.util.List;
import java.util.Locale;

/**
 * Maps a kind to its resource type. The plural comes from the kind's CustomResourceDefinition, or
 * else from the convention of built-in kinds ({@code Ingress} to {@code ingresses}, {@code
 * NetworkPolicy} to {@code networkpolicies}).
 */
public final class ResourceTypeResolver {

    private ResourceTypeResolver() {}

    /**
     * @param definitions the CustomResourceDefinitions stored in the control cluster
     */
    public static ResourceType resolve(String apiVersion, String kind, List<Document> definitions) {
        String group = ResourceType.groupOf(apiVersion);
        return definitions.stream()
                .filter(definition ->
                        definition.text("spec", "group").equals(group)
                                && definition.text("spec", "names", "kind").equals(kind))
                .findFirst()
                .map(definition ->
                        new ResourceType(group, definition.text("spec", "names", "plural")))
                .orElseGet(() -> new ResourceType(group, pluralize(kind.toLowerCase(Locale.ROOT))));
    }

    private static String pluralize(String singular) {
        if (singular.equals("endpoints")) {
            return singular;
        }
        if (singular.endsWith("s")) {
            return singular + "es";
        }
        return singular.endsWith("y") && singular.matches(".*[^aeiou]y")
                ? singular.substring(0, singular.length() - 1) + "ies"
                : singular + "s";
    }
}
