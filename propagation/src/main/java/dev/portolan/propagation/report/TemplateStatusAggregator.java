package dev.portolan.propagation.report;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.observe.MemberView;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * Aggregates the status of a template, an object stored in the control cluster, from its copies in
 * member clusters, so that {@code kubectl get}, {@code wait} and {@code rollout status} describe
 * all members together. Members that are not Ready are ignored. Pure.
 */
final class TemplateStatusAggregator {
    private static final Map<ResourceType, BiConsumer<StatusAggregationInput, ObjectNode>>
            AGGREGATORS =
                    Map.ofEntries(
                            Map.entry(
                                    ResourceType.DEPLOYMENTS,
                                    RolloutStatusAggregator::aggregateDeployment),
                            Map.entry(
                                    ResourceType.STATEFUL_SETS,
                                    RolloutStatusAggregator::aggregateStatefulSet),
                            Map.entry(
                                    ResourceType.REPLICA_SETS,
                                    RolloutStatusAggregator::aggregateReplicaSet),
                            Map.entry(
                                    ResourceType.REPLICATION_CONTROLLERS,
                                    RolloutStatusAggregator::aggregateReplicaSet),
                            Map.entry(
                                    ResourceType.DAEMON_SETS,
                                    RolloutStatusAggregator::aggregateDaemonSet),
                            Map.entry(ResourceType.JOBS, BatchStatusAggregator::aggregateJob),
                            Map.entry(
                                    ResourceType.CRON_JOBS,
                                    BatchStatusAggregator::aggregateCronJob),
                            Map.entry(
                                    ResourceType.VOLUME_CLAIMS,
                                    TemplateStatusAggregator::aggregateClaim),
                            Map.entry(
                                    ResourceType.SERVICES,
                                    TemplateStatusAggregator::aggregateLoadBalancer),
                            Map.entry(
                                    ResourceType.INGRESSES,
                                    TemplateStatusAggregator::aggregateLoadBalancer),
                            Map.entry(
                                    new ResourceType("apiregistration.k8s.io", "apiservices"),
                                    CustomStatusAggregator::aggregate),
                            Map.entry(ResourceType.PODS, PodStatusAggregator::aggregate),
                            Map.entry(
                                    ResourceType.VOLUMES,
                                    TemplateStatusAggregator::aggregateVolume));

    /** The built-in types whose status is aggregated. Any other type counts as a custom kind. */
    static final List<ResourceType> TYPES = AGGREGATORS.keySet().stream().sorted().toList();

    /** The phases of a PersistentVolume, those that need attention first. */
    private static final List<String> VOLUME_PHASES =
            List.of("Failed", "Released", "Pending", "Available", "Bound");

    private TemplateStatusAggregator() {}

    /** Returns the template with its new status, or empty if the status stays as it is. */
    static Optional<Document> next(StatusAggregationInput input) {
        var aggregator =
                AGGREGATORS.getOrDefault(
                        input.desired().key().type(), CustomStatusAggregator::aggregate);
        if (input.desired().shares().keySet().stream()
                .anyMatch(member -> isAwaitingSync(input, member))) {
            return Optional.empty();
        }
        ObjectNode before =
                input.template().at("status") instanceof ObjectNode stored
                        ? stored
                        : Json.mapper().createObjectNode();
        ObjectNode status = before.deepCopy();
        aggregator.accept(input, status);
        input.staged().ifPresent(staged -> staged.applyTo(input, status));
        return Document.wrap(status).isSameJson(Document.wrap(before))
                ? Optional.empty()
                : Optional.of(input.template().edit(root -> root.set("status", status)));
    }

    /** Returns true if the template has a status that no API client wrote. */
    static boolean isAggregated(Document template) {
        return !template.at("status").isEmpty() && !hasStatusWriter(template);
    }

    /** Returns true if an API client, such as a controller, has written the status. */
    static boolean hasStatusWriter(Document template) {
        return template.items("metadata", "managedFields").stream()
                .anyMatch(entry -> entry.path("subresource").asText().equals("status"));
    }

    /**
     * Returns true until this leader has listed the member's objects or found the member not Ready.
     * The stored status is kept until then.
     */
    private static boolean isAwaitingSync(StatusAggregationInput input, ClusterName member) {
        MemberView view = input.views().get(member);
        return view == null
                || (view.health().ready().orElse(true)
                        && input.syncedView(member).isEmpty()
                        && !view.facts()
                                .unwatchableTypes()
                                .containsKey(input.desired().key().type()));
    }

    /**
     * A claim is Bound if it is bound in all of its members, with the smallest of their capacities.
     */
    private static void aggregateClaim(StatusAggregationInput input, ObjectNode status) {
        Collection<Document> copies =
                (input.desired().shares().isEmpty() ? input.copies() : input.placedCopies())
                        .values();
        Set<String> phases =
                copies.stream()
                        .map(copy -> copy.text("status", "phase"))
                        .collect(Collectors.toSet());
        boolean bound =
                phases.equals(Set.of("Bound")) && copies.size() >= input.desired().shares().size();
        status.removeAll();
        if (bound) {
            var byCapacity = Comparator.comparingLong(TemplateStatusAggregator::capacityBytes);
            status.setAll((ObjectNode) Collections.min(copies, byCapacity).at("status"));
        } else {
            status.put("phase", phases.contains("Lost") ? "Lost" : "Pending");
        }
    }

    /** A volume has the status of the copy whose phase comes first in {@link #VOLUME_PHASES}. */
    private static void aggregateVolume(StatusAggregationInput input, ObjectNode status) {
        Collection<Document> copies = input.copies().values();
        status.removeAll().put("phase", "Pending");
        copies.stream()
                .filter(copy ->
                        copy.has("status", "phase")
                                && copies.size() >= input.desired().shares().size())
                .min(
                        Comparator.comparingInt(
                                copy -> VOLUME_PHASES.indexOf(copy.text("status", "phase"))))
                .ifPresent(copy -> status.setAll((ObjectNode) copy.at("status")));
    }

    private static long capacityBytes(Document claim) {
        try {
            return Bytes.parse(claim.text("status", "capacity", "storage")).value();
        } catch (IllegalArgumentException | ArithmeticException e) {
            return Long.MAX_VALUE; // Any copy with a valid capacity is preferred.
        }
    }

    private static void aggregateLoadBalancer(StatusAggregationInput input, ObjectNode status) {
        List<JsonNode> addresses =
                input.copies().values().stream()
                        .flatMap(copy -> copy.items("status", "loadBalancer", "ingress").stream())
                        .distinct()
                        .toList();
        if (!addresses.isEmpty()) {
            status.putObject("loadBalancer").putArray("ingress").addAll(addresses);
        } else if (status.has("loadBalancer")) {
            status.putObject("loadBalancer");
        }
    }
}
