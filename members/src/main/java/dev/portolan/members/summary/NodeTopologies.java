package dev.portolan.members.summary;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.cluster.NumaTopology;
import dev.portolan.model.quantity.Millicores;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;

import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Reads the NodeResourceTopology objects that an exporter on each node writes. Pure.
 *
 * @see <a href="https://github.com/k8stopologyawareschedwg/noderesourcetopology-api">the API</a>
 */
public final class NodeTopologies {
    public static final ResourceType TYPE =
            new ResourceType("topology.node.k8s.io", "noderesourcetopologies");

    /** Sorts {@code node-2} before {@code node-10}. */
    private static final Comparator<JsonNode> BY_NUMBER =
            Comparator.comparing(
                    zone -> zone.path("name").asText(),
                    Comparator.comparingInt(String::length)
                            .thenComparing(Comparator.naturalOrder()));

    private NodeTopologies() {}

    /**
     * Returns empty if the node admits pods whatever their alignment, or pins no CPUs. A node with
     * an impossible amount gets no NUMA nodes, so only pods that pin CPUs avoid it.
     */
    static Optional<NumaTopology> read(Document object) {
        // Older exporters write one word, such as SingleNUMANodePodLevel.
        String legacy = object.at("topologyPolicies").path(0).asText();
        String policy =
                attribute(object, "topologyManagerPolicy").orElse(legacy).toLowerCase(Locale.ROOT);
        boolean isRestricted = policy.startsWith("restricted");
        List<JsonNode> cpus =
                object.items("zones").stream()
                        .filter(zone -> zone.path("type").asText().equals("Node"))
                        .sorted(BY_NUMBER)
                        .flatMap(zone -> named(zone.path("resources"), "cpu").stream())
                        .toList();
        try {
            // Without the static CPU manager, a kubelet reports no allocatable CPUs.
            if (!(isRestricted || policy.startsWith("single"))
                    || amounts(cpus, "allocatable").allMatch(amount -> amount == 0)) {
                return Optional.empty();
            }
            return Optional.of(
                    new NumaTopology(
                            amounts(cpus, "available").boxed().toList(),
                            attribute(object, "topologyManagerScope")
                                    .map("pod"::equals)
                                    .orElse(legacy.endsWith("PodLevel")),
                            isRestricted ? amounts(cpus, "capacity").max().orElse(0) : 0));
        } catch (IllegalArgumentException | ArithmeticException e) {
            return Optional.of(new NumaTopology(List.of(), false, 0));
        }
    }

    private static IntStream amounts(List<JsonNode> resources, String field) {
        return resources.stream()
                .mapToInt(resource ->
                        Math.toIntExact(
                                Millicores.parse(resource.path(field).asText("0")).value() / 1000));
    }

    private static Optional<String> attribute(Document object, String name) {
        return named(object.at("attributes"), name).map(entry -> entry.path("value").asText());
    }

    private static Optional<JsonNode> named(JsonNode list, String name) {
        return list.valueStream()
                .filter(entry -> entry.path("name").asText().equals(name))
                .findFirst();
    }
}
