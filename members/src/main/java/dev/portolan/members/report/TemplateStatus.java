package dev.portolan.members.report;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.members.observe.MemberView;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.quantity.Bytes;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceType;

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
 * Aggregates the status of a template from its copies in member clusters, so that {@code kubectl get}, {@code wait} and {@code rollout status} describe the whole federation. Members that are not Ready are ignored. Pure.
 */
final class TemplateStatus {
    private static final Map<ResourceType, BiConsumer<StatusInput, ObjectNode>> AGGREGATORS =
            Map.of(
                    ResourceType.DEPLOYMENTS, RolloutStatus::deployment,
                    ResourceType.STATEFUL_SETS, RolloutStatus::statefulSet,
                    ResourceType.REPLICA_SETS, RolloutStatus::replicaSet,
                    ResourceType.DAEMON_SETS, RolloutStatus::daemonSet,
                    ResourceType.JOBS, BatchStatus::job,
                    ResourceType.CRON_JOBS, BatchStatus::cronJob,
                    ResourceType.VOLUME_CLAIMS, TemplateStatus::claim,
                    ResourceType.SERVICES, TemplateStatus::loadBalancer,
                    ResourceType.INGRESSES, TemplateStatus::loadBalancer);

    /** The types whose status is aggregated. */
    static final List<ResourceType> TYPES = AGGREGATORS.keySet().stream().sorted().toList();

    private TemplateStatus() {}

    /** Returns the template with its new status, or empty if the status stays as it is. */
    static Optional<Document> next(StatusInput input) {
        var aggregator = AGGREGATORS.get(input.intent().key().type());
        if (aggregator == null
                || input.intent().shares().keySet().stream()
                        .anyMatch(member -> isAwaited(input, member))) {
            return Optional.empty();
        }
        ObjectNode before =
                input.template().at("status") instanceof ObjectNode stored
                        ? stored
                        : Json.mapper().createObjectNode();
        ObjectNode status = before.deepCopy();
        aggregator.accept(input, status);
        return Document.owning(status).isSameJson(Document.owning(before))
                ? Optional.empty()
                : Optional.of(input.template().edit(root -> root.set("status", status)));
    }

    /** Returns true if the template has a status that no API client wrote. */
    static boolean isAggregated(Document template) {
        return !template.at("status").isEmpty()
                && template.items("metadata", "managedFields").stream()
                        .noneMatch(entry -> entry.path("subresource").asText().equals("status"));
    }

    /**
 * Returns true until this leader has listed the member's objects or found the member not Ready. The stored status is kept until then.
 */
    private static boolean isAwaited(StatusInput input, ClusterName member) {
        MemberView view = input.views().get(member);
        return view == null
                || (view.health().ready().orElse(true)
                        && input.answering(member).isEmpty()
                        && !view.facts().unwatchable().containsKey(input.intent().key().type()));
    }

    /**
     * A claim is Bound if it is bound in all of its members, with the smallest of their capacities.
     */
    private static void claim(StatusInput input, ObjectNode status) {
        Collection<Document> copies =
                (input.intent().shares().isEmpty() ? input.copies() : input.placedCopies())
                        .values();
        Set<String> phases =
                copies.stream()
                        .map(copy -> copy.text("status", "phase"))
                        .collect(Collectors.toSet());
        boolean bound =
                phases.equals(Set.of("Bound")) && copies.size() >= input.intent().shares().size();
        status.removeAll();
        if (bound) {
            status.setAll(
                    (ObjectNode)
                            Collections.min(
                                            copies,
                                            Comparator.comparingLong(TemplateStatus::capacityBytes))
                                    .at("status"));
        } else {
            status.put("phase", phases.contains("Lost") ? "Lost" : "Pending");
        }
    }

    private static long capacityBytes(Document claim) {
        try {
            return Bytes.parse(claim.text("status", "capacity", "storage")).value();
        } catch (IllegalArgumentException | ArithmeticException e) {
            return Long.MAX_VALUE; // Any copy with a valid capacity is preferred.
        }
    }

    private static void loadBalancer(StatusInput input, ObjectNode status) {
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
