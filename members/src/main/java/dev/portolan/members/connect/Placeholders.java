package dev.portolan.members.connect;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.ImmutableList;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.resource.Document;
import dev.portolan.model.workload.ObjectReferences;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;

/**
 * Finds the empty values of a manifest that the member has filled, such as a Secret's key or a
 * webhook's {@code caBundle}. Such a value belongs to the controller or person that wrote it. Pure.
 */
public final class Placeholders {
    /**
     * In any other field of a built-in kind, an empty string asks for the default, or has a
     * meaning.
     */
    private static final Pattern BUILT_IN_PATHS =
            Pattern.compile("(data|binaryData|metadata\\.annotations)\\..*|.*\\.caBundle");

    private Placeholders() {}

    /** Returns the paths at which the manifest has a placeholder, and the live object a value. */
    public static Set<String> filledPaths(Document manifest, Document live) {
        Set<String> paths = new TreeSet<>();
        visit(
                AppliedField.root(manifest.node(), live),
                isCustom(manifest),
                (parent, name) -> paths.add(parent.field(name).path()));
        return paths;
    }

    /**
     * Returns the manifest without the placeholders that another field manager has filled. A value
     * from an earlier manifest is still emptied.
     *
     * @param live the object with its {@code managedFields}
     */
    static Document omitFilled(Document manifest, Document live) {
        List<JsonNode> others =
                live.items("metadata", "managedFields").stream()
                        .filter(manager ->
                                !manager.path("manager")
                                        .asText()
                                        .equals(ManagedMetadata.FIELD_MANAGER))
                        .toList();
        return manifest.edit(root ->
                visit(
                        AppliedField.root(root, live),
                        isCustom(manifest),
                        (parent, name) -> {
                            if (others.stream().anyMatch(parent.field(name)::isOwnedBy)) {
                                ((ObjectNode) parent.wanted()).remove(name);
                            }
                        }));
    }

    /**
     * Returns true for a ConfigMap or Secret with a value that only another field manager has
     * written, so that Portolan could not restore it. A ServiceAccount's token does not count,
     * because the member issues a new one.
     *
     * @param live the object with its {@code managedFields}
     */
    public static boolean hasDataOfOthers(Document live) {
        Set<String> ours = new HashSet<>();
        Set<String> others = new HashSet<>();
        for (JsonNode manager : live.items("metadata", "managedFields")) {
            Set<String> keys =
                    manager.path("manager").asText().equals(ManagedMetadata.FIELD_MANAGER)
                            ? ours
                            : others;
            for (String map : List.of("f:data", "f:binaryData", "f:stringData")) {
                manager.path("fieldsV1").path(map).fieldNames().forEachRemaining(keys::add);
            }
        }
        others.remove("."); // the map itself
        return live.apiVersion().equals("v1")
                && !live.text("type").equals(ObjectReferences.TOKEN_TYPE)
                && !ours.containsAll(others);
    }

    private static boolean isCustom(Document manifest) {
        return manifest.apiVersion().contains(".") && !manifest.apiVersion().contains(".k8s.io/");
    }

    private static void visit(
            AppliedField parent, boolean isCustom, BiConsumer<AppliedField, String> onFilled) {
        if (!hasEmptyText(parent.wanted())) {
            return;
        }
        parent.items().forEach(item -> visit(item, isCustom, onFilled));
        for (String name : ImmutableList.copyOf(parent.wanted().fieldNames())) {
            AppliedField field = parent.field(name);
            if (field.wanted().isContainerNode()) {
                visit(field, isCustom, onFilled);
            } else if ((hasEmptyText(field.wanted())
                            || (name.equals("caBundle")
                                    && isBlankBundle(parent.wanted())
                                    && !isBlankBundle(parent.live())))
                    && field.live().isTextual()
                    && !hasEmptyText(field.live())
                    && (isCustom || BUILT_IN_PATHS.matcher(field.path()).matches())) {
                onFilled.accept(parent, name);
            }
        }
    }

    private static boolean hasEmptyText(JsonNode node) {
        for (JsonNode child : node) {
            if (hasEmptyText(child)) {
                return true;
            }
        }
        return "".equals(node.textValue()) || isBlankBundle(node);
    }

    /** Kubebuilder's manifests hold an encoded newline until a certificate is injected. */
    private static boolean isBlankBundle(JsonNode parent) {
        return "Cg==".equals(parent.path("caBundle").textValue());
    }
}
