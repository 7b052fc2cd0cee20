package dev.portolan.members.summary;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.cluster.NodePool;
import dev.portolan.model.cluster.Taint;
import dev.portolan.model.resource.Document;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Groups a member's nodes into a bounded number of pools. Nodes are split by their taints, then by
 * one label after the other while the limit allows: architecture and operating system first, then
 * the labels with the fewest values. Pure, and independent of the order of the nodes.
 */
final class NodePools {
    static final int MAX_POOLS = 32;
    private static final int MAX_LABELS = 200;
    private static final int MAX_MIXED_VALUES = 16;
    private static final Set<String> PLATFORM_LABELS =
            Set.of("kubernetes.io/arch", "kubernetes.io/os");

    private NodePools() {}

    /** A pool and its nodes. */
    record Group(NodePool pool, List<Document> nodes) {}

    private record Node(Document document, Map<String, String> labels, List<Taint> taints) {}

    /** Returns the pools. Beyond {@link #MAX_POOLS} sets of taints, the rarest are left out. */
    static List<Group> of(Collection<Document> documents) {
        List<Node> nodes = documents.stream().map(NodePools::read).toList();
        List<List<Node>> groups =
                split(nodes, node -> node.taints().toString())
                        .sorted(
                                Comparator.comparingInt(group ->
                                        group.getFirst().taints().isEmpty()
                                                ? Integer.MIN_VALUE
                                                : -group.size()))
                        .limit(MAX_POOLS)
                        .toList();
        List<String> allKeys = keysInSplitOrder(nodes);
        List<String> keys = allKeys.stream().limit(MAX_LABELS).toList();
        for (String key : keys) {
            // "?" is not a valid label value, so it can stand for a missing label.
            List<List<Node>> finer =
                    groups.stream()
                            .flatMap(group ->
                                    split(group, node -> node.labels().getOrDefault(key, "?")))
                            .limit(MAX_POOLS + 1)
                            .toList();
            if (finer.size() <= MAX_POOLS) {
                groups = finer;
            }
        }
        return groups.stream()
                .map(group -> toGroup(group, keys, keys.size() < allKeys.size()))
                .toList();
    }

    static boolean isWithinLimits(NodePool pool) {
        return pool.labels().size() + pool.mixedLabels().size() <= MAX_LABELS
                && pool.mixedLabels().values().stream()
                        .allMatch(values -> values.size() <= MAX_MIXED_VALUES);
    }

    private static Node read(Document node) {
        Map<String, String> labels = new HashMap<>(node.labels());
        labels.put(NodePool.NAME_FIELD, node.name());
        List<Taint> taints = new ArrayList<>();
        for (JsonNode taint : node.items("spec", "taints")) {
            String key = taint.path("key").asText();
            String value = taint.path("value").asText("");
            Taint.effectNamed(taint.path("effect").asText())
                    .ifPresent(effect -> taints.add(new Taint(key, value, effect)));
        }
        taints.sort(Comparator.comparing(Taint::key).thenComparing(Taint::effect));
        return new Node(node, labels, taints);
    }

    private static Stream<List<Node>> split(List<Node> nodes, Function<Node, String> classifier) {
        return nodes.stream()
                .collect(Collectors.groupingBy(classifier, TreeMap::new, Collectors.toList()))
                .values()
                .stream();
    }

    private static List<String> keysInSplitOrder(List<Node> nodes) {
        Map<String, Set<String>> values = new TreeMap<>();
        for (Node node : nodes) {
            node.labels()
                    .forEach((key, value) ->
                            values.computeIfAbsent(key, _ -> new HashSet<>()).add(value));
        }
        return values.entrySet().stream()
                .sorted(
                        Comparator.comparingInt(label ->
                                PLATFORM_LABELS.contains(label.getKey())
                                        ? 0
                                        : label.getValue().size()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /**
     * Summarizes the labels of a pool. A label is shared if all nodes have the same value, and
     * otherwise mixed. A mixed label with an empty list has too many values to report.
     */
    private static Group toGroup(List<Node> nodes, List<String> keys, boolean truncated) {
        Map<String, String> shared = new HashMap<>();
        Map<String, List<String>> mixed = new HashMap<>();
        for (String key : keys) {
            List<String> present =
                    nodes.stream()
                            .map(node -> node.labels().get(key))
                            .filter(Objects::nonNull)
                            .toList();
            List<String> values =
                    present.stream().distinct().limit(MAX_MIXED_VALUES + 1).sorted().toList();
            if (values.size() == 1 && present.size() == nodes.size()) {
                shared.put(key, values.getFirst());
            } else if (!values.isEmpty()) {
                mixed.put(key, values.size() > MAX_MIXED_VALUES ? List.of() : values);
            }
        }
        return new Group(
                new NodePool(shared, mixed, truncated, nodes.getFirst().taints()),
                nodes.stream().map(Node::document).toList());
    }
}
