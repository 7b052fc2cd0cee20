package dev.portolan.cli.join;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.discovery.client.Cidr;
import dev.portolan.discovery.client.ClientNetworks;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Document;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A cluster's location and addresses, derived from its Node objects.
 *
 * @param provider the scheme of {@code spec.providerID}; empty if the nodes have none
 * @param region the most frequent region label; empty if the nodes have none
 * @param addresses the nodes' IP addresses
 * @param podSubnets the nodes' pod CIDRs
 */
record NodeTopology(
        String provider,
        String region,
        List<String> zones,
        List<String> addresses,
        List<String> podSubnets) {
    static NodeTopology of(List<Document> nodes) {
        String provider =
                mostFrequent(
                        nodes.stream()
                                .map(node ->
                                        node.text("spec", "providerID").replaceAll(":.*", "")));
        return new NodeTopology(
                provider.equals("gce") ? "gcp" : provider,
                mostFrequent(labels(nodes, "topology.kubernetes.io/region")),
                distinct(labels(nodes, "topology.kubernetes.io/zone")),
                distinct(
                        nodes.stream()
                                .flatMap(node -> node.items("status", "addresses").stream())
                                .map(address -> address.path("address").asText())
                                .filter(address ->
                                        Cidr.parseAddress(address).isPresent()
                                                && address.matches(".*[.:].*"))),
                distinct(
                        nodes.stream()
                                .flatMap(node -> node.items("spec", "podCIDRs").stream())
                                .map(JsonNode::asText)));
    }

    /** Returns the node addresses and pod subnets, as CIDRs, outside these members' networks. */
    List<String> networksOutside(List<MemberCluster> members) {
        ClientNetworks known =
                ClientNetworks.of(
                        members.stream()
                                .collect(
                                        Collectors.toMap(
                                                MemberCluster::name,
                                                member -> member.spec().networks())));
        return Stream.concat(
                        addresses.stream()
                                .map(address -> address + (address.contains(":") ? "/128" : "/32")),
                        podSubnets.stream())
                .filter(network ->
                        Cidr.parseAddress(network.replaceAll("/.*", ""))
                                .filter(first -> known.locate(first).isEmpty())
                                .isPresent())
                .toList();
    }

    private static Stream<String> labels(List<Document> nodes, String label) {
        return nodes.stream().map(node -> node.text("metadata", "labels", label));
    }

    private static List<String> distinct(Stream<String> values) {
        return values.filter(value -> !value.isEmpty()).distinct().sorted().toList();
    }

    private static String mostFrequent(Stream<String> values) {
        Map<String, Long> counts =
                values.filter(value -> !value.isEmpty())
                        .collect(
                                Collectors.groupingBy(
                                        value -> value, TreeMap::new, Collectors.counting()));
        return counts.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .orElse("");
    }
}
