package dev.portolan.replication.kubernetes;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.base.Splitter;

import dev.portolan.model.resource.Document;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Computes the merge patch that tells node autoscalers to keep a Node, or withdraws that. It never
 * changes a value that another client has set. Pure.
 *
 * <p>Server-side apply cannot record the owner: older API servers refuse it for a Node that has two
 * addresses of one type, as in every dual-stack cluster.
 */
final class KeepNodePatch {
    /** Lists the annotations that the volume agent has set, separated by commas. */
    private static final String OWNED = "portolan.dev/scale-down-guard";

    private static final List<String> ANNOTATIONS =
            List.of(
                    "cluster-autoscaler.kubernetes.io/scale-down-disabled",
                    "karpenter.sh/do-not-disrupt");

    private KeepNodePatch() {}

    /** Returns a patch for this version of the Node, or empty if nothing has to change. */
    static Optional<Document> of(Document node, boolean keep) {
        Map<String, String> present = node.textMap("metadata", "annotations");
        String record = present.getOrDefault(OWNED, "");
        List<String> owned =
                Splitter.on(',')
                        .splitToStream(record)
                        .filter(name ->
                                ANNOTATIONS.contains(name) && "true".equals(present.get(name)))
                        .toList();
        boolean optedOut =
                ANNOTATIONS.stream()
                        .anyMatch(name -> !present.getOrDefault(name, "true").equals("true"));
        List<String> wanted =
                ANNOTATIONS.stream()
                        .filter(name -> keep && !optedOut)
                        .filter(name -> owned.contains(name) || !present.containsKey(name))
                        .toList();
        if (wanted.equals(owned) && String.join(",", wanted).equals(record)) {
            return Optional.empty();
        }
        return Optional.of(
                Document.empty()
                        .edit(root -> {
                            root.withObject("/metadata")
                                    .put(
                                            "resourceVersion",
                                            node.text("metadata", "resourceVersion"));
                            ObjectNode annotations = root.withObject("/metadata/annotations");
                            owned.forEach(annotations::putNull);
                            wanted.forEach(name -> annotations.put(name, "true"));
                            annotations.put(
                                    OWNED, wanted.isEmpty() ? null : String.join(",", wanted));
                        }));
    }
}
