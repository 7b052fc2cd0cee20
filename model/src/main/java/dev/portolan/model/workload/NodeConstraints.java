package dev.portolan.model.workload;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.cluster.MemberNodes;
import dev.portolan.model.cluster.NodePool;
import dev.portolan.model.cluster.NodeShape;
import dev.portolan.model.cluster.Taint;
import dev.portolan.model.cluster.Toleration;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Json;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The hard constraints of a pod on its node, as kube-scheduler's NodeAffinity, NodeName and
 * TaintToleration plugins apply them. Preferences are left to the member's scheduler.
 *
 * @param selector requirements that must all hold: {@code nodeSelector}, {@code nodeName} and
 *     {@code os.name}
 * @param affinityTerms the terms of the required node affinity, of which one must hold if there are
 *     any; an empty term matches no node
 * @param exclusiveCpus the CPUs that each container pins on a node with the static CPU manager
 * @param exclusiveTopologies see {@link PodExclusions#exclusiveTopologies}
 * @param parts the pods of a replica that has several; they stand in for the other components
 */
@RecordBuilder
public record NodeConstraints(
        List<NodeRequirement> selector,
        List<List<NodeRequirement>> affinityTerms,
        List<Toleration> tolerations,
        List<Integer> exclusiveCpus,
        List<String> exclusiveTopologies,
        List<Part> parts)
        implements NodeConstraintsBuilder.With {
    /** Equal pods within a replica that has several. */
    public record Part(int count, ResourceVector request, NodeConstraints constraints) {}

    /** The constraints of a pod that runs on any untainted node. */
    public static final NodeConstraints NONE =
            new NodeConstraints(List.of(), List.of(), List.of(), List.of(), List.of(), List.of());

    private static final String REQUIRED_TERMS_POINTER =
            "/affinity/nodeAffinity/requiredDuringSchedulingIgnoredDuringExecution/nodeSelectorTerms";

    public NodeConstraints {
        selector = List.copyOf(selector);
        affinityTerms = affinityTerms.stream().map(List::copyOf).toList();
        tolerations = List.copyOf(tolerations);
        exclusiveCpus = List.copyOf(exclusiveCpus);
        exclusiveTopologies = List.copyOf(exclusiveTopologies);
        parts = List.copyOf(parts);
    }

    /**
     * Reads the constraints from a pod's spec.
     *
     * @throws DocumentException if a requirement is malformed
     */
    public static NodeConstraints of(JsonNode spec) {
        List<NodeRequirement> selector = new ArrayList<>();
        for (var label : spec.path("nodeSelector").properties()) {
            selector.add(NodeRequirement.equalTo(label.getKey(), label.getValue().asText("")));
        }
        String os = spec.path("os").path("name").asText("");
        if (!os.isEmpty()) {
            selector.add(NodeRequirement.equalTo("kubernetes.io/os", os));
        }
        List<Toleration> tolerations = new ArrayList<>();
        spec.path("tolerations").forEach(entry -> toleration(entry).ifPresent(tolerations::add));
        String nodeName = spec.path("nodeName").asText("");
        if (!nodeName.isEmpty()) {
            selector.add(NodeRequirement.equalTo(NodePool.NAME_FIELD, nodeName));
            // Such a pod bypasses the scheduler, and the kubelet enforces only NoExecute.
            tolerations.add(
                    new Toleration(
                            "",
                            Toleration.Operator.Exists,
                            "",
                            Optional.of(Taint.Effect.NoSchedule),
                            Optional.empty()));
        }
        return new NodeConstraints(
                selector,
                spec.at(REQUIRED_TERMS_POINTER).valueStream().map(NodeConstraints::term).toList(),
                tolerations,
                PodRequest.exclusiveCpus(spec),
                List.of(),
                List.of());
    }

    /** Reads the constraints of a pod, with those that it puts on its own kind. */
    public static NodeConstraints of(JsonNode spec, PodTraits traits) {
        return of(spec).withExclusiveTopologies(traits.exclusions().exclusiveTopologies());
    }

    public NodeConstraints and(NodeRequirement further) {
        return withSelector(Stream.concat(selector.stream(), Stream.of(further)).toList());
    }

    /** Returns the constraints with those of a RuntimeClass. */
    public NodeConstraints and(Map<String, String> labels, List<Toleration> further) {
        List<NodeRequirement> all = new ArrayList<>(selector);
        labels.forEach((key, value) -> all.add(NodeRequirement.equalTo(key, value)));
        return withSelector(all)
                .withTolerations(Stream.concat(tolerations.stream(), further.stream()).toList());
    }

    private static List<NodeRequirement> term(JsonNode term) {
        return Stream.of("matchExpressions", "matchFields")
                .flatMap(field -> term.path(field).valueStream())
                .map(requirement -> Json.read(requirement, NodeRequirement.class))
                .toList();
    }

    /** Returns empty for a toleration that matches no NoSchedule or NoExecute taint. */
    private static Optional<Toleration> toleration(JsonNode entry) {
        String key = entry.path("key").asText("");
        boolean exists = entry.path("operator").asText().equals("Exists");
        String effectName = entry.path("effect").asText("");
        Optional<Taint.Effect> effect = Taint.effectNamed(effectName);
        if ((key.isEmpty() && !exists) || (effect.isEmpty() && !effectName.isEmpty())) {
            return Optional.empty();
        }
        return Optional.of(
                new Toleration(
                        key,
                        exists ? Toleration.Operator.Exists : Toleration.Operator.Equal,
                        entry.path("value").asText(""),
                        effect,
                        Optional.empty()));
    }

    /** Returns true if the pod may be scheduled to the pool's nodes. */
    public boolean allows(NodePool pool) {
        if (!parts.isEmpty()) {
            return parts.stream().anyMatch(part -> part.constraints().allows(pool));
        }
        return selects(pool)
                && (pool.taints().isEmpty() || pool.taints().stream().allMatch(this::tolerates));
    }

    /** Returns true if the pool's labels may match, whatever its taints are. */
    public boolean selects(NodePool pool) {
        if (!parts.isEmpty()) {
            return parts.stream().anyMatch(part -> part.constraints().selects(pool));
        }
        return allMatch(selector, pool)
                && (affinityTerms.isEmpty()
                        || affinityTerms.stream()
                                .anyMatch(term -> !term.isEmpty() && allMatch(term, pool)));
    }

    /** Counts the nodes that a pod may run on, and that have its requests free. */
    public int nodesWithRoom(ResourceVector request, MemberNodes nodes) {
        return parts.isEmpty()
                ? nodes.shapes().stream()
                        .filter(shape ->
                                shape.free().covers(request) && allows(nodes.poolOf(shape)))
                        .mapToInt(NodeShape::count)
                        .sum()
                : parts.stream()
                        .mapToInt(part -> part.constraints().nodesWithRoom(part.request(), nodes))
                        .sum();
    }

    /** Returns true if the NUMA nodes of any of these nodes limit the pod. */
    public boolean needsAlignmentOn(List<NodeShape> shapes) {
        return !exclusiveCpus.isEmpty()
                && shapes.stream().anyMatch(shape -> shape.numa().isPresent());
    }

    public boolean tolerates(Taint taint) {
        return tolerations.stream().anyMatch(toleration -> toleration.tolerates(taint));
    }

    /** Returns the label requirements for a message: {@code disk=ssd and (zone=a or zone=b)}. */
    public String display() {
        if (!parts.isEmpty()) {
            return parts.getFirst().constraints().display();
        }
        if (affinityTerms.isEmpty()) {
            return display(selector);
        }
        String terms =
                affinityTerms.stream()
                        .map(NodeConstraints::display)
                        .collect(Collectors.joining(" or ", "(", ")"));
        return selector.isEmpty() ? terms : display(selector) + " and " + terms;
    }

    private static String display(List<NodeRequirement> requirements) {
        return requirements.stream()
                .map(NodeRequirement::display)
                .collect(Collectors.joining(" and "));
    }

    private static boolean allMatch(List<NodeRequirement> requirements, NodePool pool) {
        return requirements.isEmpty()
                || requirements.stream().allMatch(requirement -> requirement.mayMatch(pool));
    }
}
