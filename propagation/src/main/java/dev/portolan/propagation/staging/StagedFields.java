package dev.portolan.propagation.staging;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.policy.PropagationAnnotations;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.workload.RolloutHistory;
import dev.portolan.propagation.apply.TemplateSanitizer;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Separates the fields of an object that belong to its version from those that take effect at once:
 * the replica count, the ordinals, {@code spec.paused}, and the annotations that control Portolan.
 * Thread-safe.
 */
final class StagedFields {
    private static final List<String> UNSTAGED_SPEC = List.of("replicas", "ordinals", "paused");
    private static final String UNSTAGED_ANNOTATIONS = "portolan.dev/";

    // Both caches save a deep copy in every pass. Their keys are compared by identity.
    private static final Cache<Document, Document> STAGED =
            CacheBuilder.newBuilder().weakKeys().softValues().build();
    private static final Cache<Document, Map<Variant, Document>> MERGED =
            CacheBuilder.newBuilder().weakKeys().softValues().build();

    private record Variant(Revision snapshot, int configurationVersion) {}

    private StagedFields() {}

    static boolean areEqual(Document first, Document second) {
        return staged(first).isSameJson(staged(second));
    }

    /** Returns true if two ConfigMaps or Secrets differ at most in their metadata. */
    static boolean haveSameData(Document first, Document second) {
        return Stream.of("data", "binaryData")
                .allMatch(field -> staged(first).at(field).equals(staged(second).at(field)));
    }

    /**
     * Returns the content for a snapshot: what members get, the values that overrides read, and the
     * number of the revision.
     */
    static Document toSnapshot(Document object) {
        return TemplateSanitizer.sanitize(object)
                .edit(root ->
                        object.at("metadata", "annotations")
                                .forEachEntry((name, value) -> {
                                    if (name.contains(PropagationAnnotations.VALUES_INFIX)
                                            || name.equals(RolloutHistory.DEPLOYMENT_REVISION)) {
                                        root.withObject("/metadata/annotations").set(name, value);
                                    }
                                }));
    }

    private static Document staged(Document object) {
        return STAGED.asMap()
                .computeIfAbsent(
                        object,
                        _ ->
                                toSnapshot(object)
                                        .edit(root -> {
                                            root.withObject("/metadata/annotations")
                                                    .remove(RolloutHistory.DEPLOYMENT_REVISION);
                                            copyUnstaged(Document.empty(), root);
                                        }));
    }

    /** Returns a snapshot's content with the unstaged fields of the newest template. */
    static Document merge(VersionContent.Part part, int configurationVersion, Document newest) {
        return MERGED.asMap()
                .computeIfAbsent(newest, _ -> new ConcurrentHashMap<>())
                .computeIfAbsent(
                        new Variant(part.revision(), configurationVersion),
                        _ ->
                                part.content()
                                        .edit(root -> {
                                            copyUnstaged(newest, root);
                                            markConfiguration(root, configurationVersion);
                                        }));
    }

    /** Keeps the order of the fields that stay, because a manifest's digest depends on it. */
    private static void copyUnstaged(Document from, ObjectNode to) {
        if (to.path("spec") instanceof ObjectNode spec) {
            for (String field : UNSTAGED_SPEC) {
                if (from.has("spec", field)) {
                    spec.set(field, from.at("spec", field));
                } else {
                    spec.remove(field);
                }
            }
        }
        JsonNode source = from.at("metadata", "annotations");
        ObjectNode annotations = to.withObject("/metadata/annotations");
        annotations
                .properties()
                .removeIf(entry -> isUnstaged(entry.getKey()) && !source.has(entry.getKey()));
        source.forEachEntry((name, value) -> {
            if (isUnstaged(name)) {
                annotations.set(name, value);
            }
        });
        if (annotations.isEmpty()) {
            to.withObject("/metadata").remove("annotations");
        }
    }

    private static boolean isUnstaged(String annotation) {
        return annotation.startsWith(UNSTAGED_ANNOTATIONS);
    }

    private static void markConfiguration(ObjectNode root, int version) {
        if (version > 0) {
            root.withObject("/spec/template/metadata/annotations")
                    .put(ManagedMetadata.CONFIGURATION_VERSION, Integer.toString(version));
        }
    }
}
