package dev.portolan.model.workload;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.LabelSelector;

import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The host ports and the required anti-affinity by which a pod keeps others away, as in
 * kube-scheduler's NodePorts and InterPodAffinity plugins. Only what certainly excludes is listed,
 * up to a limit. The rest is left to the member's scheduler.
 *
 * @param labels the pod's labels; empty if it excludes nothing
 * @param terms the terms that apply to the pod's own namespace
 * @param hostPorts each as {@code TCP/80}, followed by any {@code hostIP}
 */
public record PodExclusions(Map<String, String> labels, List<Term> terms, Set<String> hostPorts) {
    public static final PodExclusions NONE = new PodExclusions(Map.of(), List.of(), Set.of());
    public static final String HOST = "kubernetes.io/hostname";

    private static final int MAX_ENTRIES = 8;
    private static final int MAX_TERM_CHARS = 2_000;
    private static final JsonPointer TERMS =
            JsonPointer.compile(
                    "/affinity/podAntiAffinity/requiredDuringSchedulingIgnoredDuringExecution");
    private static final Set<String> PLAIN_FIELDS = Set.of("topologyKey", "labelSelector");

    /** The pods that must not run on nodes with the same value of a label. */
    public record Term(String topologyKey, LabelSelector selector) {}

    public PodExclusions {
        labels = ImmutableCopy.of(labels);
        terms = List.copyOf(terms);
        hostPorts = ImmutableCopy.of(hostPorts);
    }

    static PodExclusions of(JsonNode metadata, JsonNode spec) {
        List<Term> terms =
                spec.at(TERMS)
                        .valueStream()
                        .filter(PodExclusions::isPlain)
                        .limit(MAX_ENTRIES)
                        .map(term ->
                                new Term(
                                        term.path("topologyKey").asText(),
                                        Json.read(term.path("labelSelector"), LabelSelector.class)))
                        .toList();
        String field = spec.path("hostNetwork").asBoolean() ? "containerPort" : "hostPort";
        Set<String> ports = new HashSet<>();
        for (JsonNode container : spec.path("containers")) {
            for (JsonNode port : container.path("ports")) {
                if (port.path(field).asInt() > 0 && ports.size() < MAX_ENTRIES) {
                    ports.add(
                            "%s/%d %s"
                                    .formatted(
                                            port.path("protocol").asText("TCP"),
                                            port.path(field).asInt(),
                                            port.path("hostIP").asText("")));
                }
            }
        }
        return terms.isEmpty() && ports.isEmpty()
                ? NONE
                : new PodExclusions(ObjectFields.stringMap(metadata.path("labels")), terms, ports);
    }

    private static boolean isPlain(JsonNode term) {
        return term.path("labelSelector").isObject()
                && term.propertyStream().map(Map.Entry::getKey).allMatch(PLAIN_FIELDS::contains)
                && term.toString().length() <= MAX_TERM_CHARS;
    }

    public boolean isEmpty() {
        return terms.isEmpty() && hostPorts.isEmpty();
    }

    /** Returns the node labels, each value of which has room for one of these pods. */
    public List<String> exclusiveTopologies() {
        return isEmpty()
                ? List.of()
                : Stream.concat(
                                hostPorts.stream().map(_ -> HOST),
                                terms.stream()
                                        .filter(term -> term.selector().matches(labels))
                                        .map(Term::topologyKey))
                        .distinct()
                        .toList();
    }

    /** Returns true if this pod and another cannot share a node. */
    public boolean excludes(PodExclusions other, boolean sharesNamespace) {
        return !Collections.disjoint(hostPorts, other.hostPorts)
                || (sharesNamespace && (repels(other) || other.repels(this)));
    }

    private boolean repels(PodExclusions other) {
        return terms.stream()
                .anyMatch(term ->
                        term.topologyKey().equals(HOST) && term.selector().matches(other.labels));
    }
}
