package dev.portolan.model.cluster;

import dev.portolan.model.resource.Json;

import java.util.List;
import java.util.Map;

/**
 * The labels and taints of a group of nodes in one member. In a small cluster each node is a pool.
 * In a large one, a pool's nodes differ in some labels, so that the status stays small.
 *
 * @param labels the labels that all its nodes share; a node's name counts as the label {@link
 *     #NAME_FIELD}
 * @param mixedLabels the values of the labels in which its nodes differ; an empty list if there are
 *     too many
 * @param truncated whether its nodes have further labels that are not listed
 * @param taints the NoSchedule and NoExecute taints of each of its nodes
 */
public record NodePool(
        Map<String, String> labels,
        Map<String, List<String>> mixedLabels,
        boolean truncated,
        List<Taint> taints) {
    public static final String NAME_FIELD = "metadata.name";

    /** The pool of a member that reports none: no taints, and possibly any label. */
    public static final NodePool UNKNOWN = new NodePool(Map.of(), Map.of(), true, List.of());

    public NodePool {
        labels = Json.mapOrEmpty(labels);
        mixedLabels = Json.mapOrEmpty(mixedLabels);
        taints = Json.listOrEmpty(taints);
    }
}
