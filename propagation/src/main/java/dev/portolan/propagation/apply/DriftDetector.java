package dev.portolan.propagation.apply;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.interpreters.quantity.Quantity;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.connect.Placeholders;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.RolloutHistory;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;

/**
 * Finds the fields in which a live object in a member cluster differs from the applied manifest.
 * Fields that the manifest does not set are ignored, and so are its {@link Placeholders}. Pure.
 */
public final class DriftDetector {

    /**
     * Paths that differ without drift: objects are read in the member's preferred API version, and
     * a status update raises the template's revision.
     */
    private static final Set<String> IGNORED_PATHS =
            Set.of(
                    "apiVersion",
                    "metadata.annotations." + ManagedMetadata.REVISION,
                    "metadata.annotations." + RolloutHistory.REVISION);

    private final Set<String> paths = new TreeSet<>();
    private final BiPredicate<JsonNode, JsonNode> isRelevant;

    private DriftDetector(BiPredicate<JsonNode, JsonNode> isRelevant) {
        this.isRelevant = isRelevant;
    }

    /** Returns the paths that differ, such as {@code spec.replicas}, in a mutable set. */
    static Set<String> differingPaths(Document applied, Document live) {
        return new DriftDetector((_, _) -> true).collectPaths(applied, live);
    }

    /** Returns true if a live object has every field of a manifest, apart from the metadata. */
    public static boolean isContainedIn(Document manifest, Document live) {
        return differingPaths(manifest, live).stream()
                .allMatch(path -> path.startsWith("metadata."));
    }

    /** Returns the paths at which the live object has a value, and a different one. */
    static Set<String> conflictingPaths(Document applied, Document live) {
        return new DriftDetector((_, liveValue) -> !liveValue.isMissingNode())
                .collectPaths(applied, live);
    }

    /**
     * Returns the paths of zero values, such as {@code readOnly: false}, that the server dropped.
     */
    static Set<String> droppedZeroPaths(Document applied, Document live) {
        return new DriftDetector((appliedValue, liveValue) ->
                liveValue.isMissingNode()
                        && (appliedValue.isBoolean() || appliedValue.isNumber())
                        && !appliedValue.asBoolean())
                .collectPaths(applied, live);
    }

    /**
     * Removes the differences that are not drift: those of the baseline, a Pod's spec, and the
     * replicas of an autoscaled workload.
     */
    static void removeExcused(
            Set<String> paths,
            ResourceKey key,
            Set<String> baseline,
            Optional<String> autoscaledField) {
        paths.removeAll(baseline);
        if (key.type().equals(ResourceType.PODS)) {
            paths.removeIf(PodUpdates::isInSpec);
        }
        autoscaledField.ifPresent(paths::remove);
    }

    private Set<String> collectPaths(Document applied, Document live) {
        compare("", BudgetShare.retain(applied, live).node(), live.node());
        paths.removeAll(IGNORED_PATHS);
        if (!paths.isEmpty()) {
            paths.removeAll(Placeholders.filledPaths(applied, live));
        }
        return paths;
    }

    private void compare(String path, JsonNode applied, JsonNode live) {
        if (applied.isNull() || applied.equals(live)) {
            return;
        }
        if (applied.isObject()) {
            for (Map.Entry<String, JsonNode> field : applied.properties()) {
                String child = path.isEmpty() ? field.getKey() : path + "." + field.getKey();
                compare(child, field.getValue(), live.path(field.getKey()));
            }
        } else if (applied.isArray() && applied.size() <= live.size()) {
            for (int i = 0; i < applied.size(); i++) {
                compare(path + "[" + i + "]", applied.get(i), live.path(i));
            }
        } else if ((applied.isArray() || !sameScalar(applied.asText(), live.asText()))
                && isRelevant.test(applied, live)) {
            paths.add(path);
        }
    }

    /**
     * Compares as text, then as quantities, because API servers normalize {@code 1000m} to {@code
     * 1}.
     */
    private static boolean sameScalar(String applied, String live) {
        if (applied.equals(live)) {
            return true;
        }
        try {
            return Quantity.parse(applied).compareTo(Quantity.parse(live)) == 0;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
