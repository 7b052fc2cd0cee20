package dev.portolan.propagation.peers;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.LabelSelector;
import dev.portolan.model.resource.Namespace;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The pod and namespace selectors in the rules of one NetworkPolicy. Immutable. */
final class PeerSelectors {

    /** The size of the largest spec whose selectors are evaluated. */
    static final int MAX_SPEC_CHARS = 64 << 10;

    /** A pod in another member. */
    record Pod(
            Namespace namespace,
            Map<String, String> namespaceLabels,
            Map<String, String> labels,
            List<String> addresses) {}

    /**
     * @param spec the spec of a policy that admits the pods; empty if none matches
     * @param isTruncated whether a limit has left out pods
     */
    record Supplement(Optional<Document> spec, int addresses, boolean isTruncated) {}

    private enum Direction {
        Ingress("ingress", "from"),
        Egress("egress", "to");

        final String rulesField;
        final String peersField;

        Direction(String rulesField, String peersField) {
            this.rulesField = rulesField;
            this.peersField = peersField;
        }
    }

    private record Peer(
            Optional<LabelSelector> namespaceSelector, Optional<LabelSelector> podSelector) {}

    private record Rule(Direction direction, List<Peer> peers, JsonNode ports) {}

    private final Namespace namespace;
    private final JsonNode podSelector;
    private final boolean isOversized;
    private final List<Rule> rules = new ArrayList<>();

    /** Reads a policy that has an API server's defaults. */
    PeerSelectors(Document policy) {
        namespace = policy.namespace();
        JsonNode spec = policy.at("spec");
        podSelector = spec.path("podSelector");
        isOversized = spec.toString().length() > MAX_SPEC_CHARS;
        for (Direction direction : Direction.values()) {
            // A supplement must not isolate pods in a direction in which the policy does not.
            if (isOversized
                    || !ObjectFields.strings(spec.path("policyTypes")).contains(direction.name())) {
                continue;
            }
            for (JsonNode rule : spec.path(direction.rulesField)) {
                List<Peer> peers =
                        rule.path(direction.peersField)
                                .valueStream()
                                .filter(peer -> !peer.has("ipBlock"))
                                .map(peer -> Json.read(peer, Peer.class))
                                .toList();
                rules.add(new Rule(direction, peers, rule.path("ports")));
            }
        }
    }

    boolean hasNamespaceSelector() {
        return rules.stream()
                .flatMap(rule -> rule.peers().stream())
                .anyMatch(peer -> peer.namespaceSelector().isPresent());
    }

    boolean matches(Pod pod) {
        return rules.stream().anyMatch(rule -> matches(rule, pod));
    }

    /** Returns the same rules, with the addresses of the matching pods as their peers. */
    Supplement supplementFor(List<Pod> pods, int maxAddresses) {
        ObjectNode spec = Json.mapper().createObjectNode();
        Set<Direction> directions = EnumSet.noneOf(Direction.class);
        int room = maxAddresses;
        boolean isTruncated = isOversized;
        for (Rule rule : rules) {
            if (isTruncated) {
                break;
            }
            List<String> addresses =
                    pods.stream()
                            .filter(pod -> matches(rule, pod))
                            .flatMap(pod -> pod.addresses().stream())
                            .distinct()
                            .sorted()
                            .toList();
            isTruncated |= addresses.size() > room;
            // A rule without peers would admit everything.
            if (room > 0 && !addresses.isEmpty()) {
                ObjectNode copy = spec.withArrayProperty(rule.direction().rulesField).addObject();
                ArrayNode peers = copy.putArray(rule.direction().peersField);
                addresses.stream()
                        .limit(room)
                        .forEach(ip ->
                                peers.addObject()
                                        .putObject("ipBlock")
                                        .put("cidr", ip + (ip.contains(":") ? "/128" : "/32")));
                room -= peers.size();
                if (!rule.ports().isEmpty()) {
                    copy.set("ports", rule.ports().deepCopy());
                }
                directions.add(rule.direction());
            }
        }
        spec.set("policyTypes", Json.array(List.copyOf(directions)));
        spec.set(
                "podSelector", podSelector.isObject() ? podSelector.deepCopy() : spec.objectNode());
        return new Supplement(
                directions.isEmpty() ? Optional.empty() : Optional.of(Document.wrap(spec)),
                maxAddresses - room,
                isTruncated);
    }

    private boolean matches(Rule rule, Pod pod) {
        return rule.peers().stream()
                .anyMatch(peer ->
                        peer.namespaceSelector()
                                        .map(selector -> selector.matches(pod.namespaceLabels()))
                                        .orElse(pod.namespace().equals(namespace))
                                && peer.podSelector()
                                        .orElse(LabelSelector.EVERYTHING)
                                        .matches(pod.labels()));
    }
}
