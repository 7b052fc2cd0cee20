package dev.portolan.members.apply;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.members.Marks;
import dev.portolan.model.quantity.Quantity;
import dev.portolan.model.resource.Document;

import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;

/**
 * Finds the fields in which a live object in a member cluster differs from the applied manifest. Fields that the manifest does not set are ignored. Pure.
 */
final class Drift {
    static final String REPLICAS = "spec.replicas";

    /**
 * Paths that differ without drift: objects are read in the member's preferred API version, and a status update raises the template's revision.
 */
    private static final Set<String> IGNORED =
            Set.of("apiVersion", "metadata.annotations." + Marks.REVISION);

    private final Set<String> paths = new TreeSet<>();
    private final BiPredicate<JsonNode, JsonNode> counts;

    private Drift(BiPredicate<JsonNode, JsonNode> counts) {
        this.counts = counts;
    }

    /** Returns the paths that differ, such as {@code spec.replicas}, in a mutable set. */
    static Set<String> paths(Document sent, Document live) {
        return new Drift((_, _) -> true).between(sent, live);
    }

    /** Returns the paths at which the live object has a value, and a different one. */
    static Set<String> conflicts(Document sent, Document live) {
        return new Drift((_, theirs) -> !theirs.isMissingNode()).between(sent, live);
    }

    /**
     * Returns the paths of zero values, such as {@code readOnly: false}, that the server dropped.
     */
    static Set<String> droppedZeros(Document sent, Document live) {
        return new Drift((ours, theirs) ->
                theirs.isMissingNode()
                        && (ours.isBoolean() || ours.isNumber())
                        && !ours.asBoolean())
                .between(sent, live);
    }

    private Set<String> between(Document sent, Document live) {
        compare("", sent.node(), live.node());
        paths.removeAll(IGNORED);
        return paths;
    }

    private void compare(String path, JsonNode sent, JsonNode live) {
        if (sent.isNull() || sent.equals(live)) {
            return;
        }
        if (sent.isObject()) {
            for (Map.Entry<String, JsonNode> field : sent.properties()) {
                String child = path.isEmpty() ? field.getKey() : path + "." + field.getKey();
                compare(child, field.getValue(), live.path(field.getKey()));
            }
        } else if (sent.isArray() && sent.size() <= live.size()) {
            for (int i = 0; i < sent.size(); i++) {
                compare(path + "[" + i + "]", sent.get(i), live.path(i));
            }
        } else if ((sent.isArray() || !sameScalar(sent.asText(), live.asText()))
                && counts.test(sent, live)) {
            paths.add(path);
        }
    }

    /**
 * Compares as text, then as quantities, because API servers normalize {@code 1000m} to {@code 1}.
 */
    private static boolean sameScalar(String sent, String live) {
        if (sent.equals(live)) {
            return true;
        }
        try {
            return Quantity.parse(sent).compareTo(Quantity.parse(live)) == 0;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
