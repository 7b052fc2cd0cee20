package dev.portolan.members.summary;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import com.google.common.collect.Table;
import com.google.common.collect.TreeBasedTable;

import dev.portolan.members.informer.MemberSnapshot;
import dev.portolan.model.cluster.PodAdmission;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.NodeConstraints;
import dev.portolan.model.workload.PodRequest;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reads a member's {@link PodAdmission}. Objects beyond a limit are left out, and so are invalid
 * ones, which a tenant may have written. Pure.
 */
final class AdmissionSummary {
    static final ResourceType RUNTIME_CLASSES = new ResourceType("node.k8s.io", "runtimeclasses");
    static final ResourceType LIMIT_RANGES = new ResourceType("", "limitranges");

    private static final int MAX_CLASSES = 128;
    private static final int MAX_CLASS_CHARS = 1_000;
    private static final int MAX_RANGES = 1_000;

    private AdmissionSummary() {}

    static PodAdmission of(MemberSnapshot snapshot) {
        return new PodAdmission(
                classes(snapshot, ResourceType.PRIORITY_CLASSES).orElse(List.of()).stream()
                        .map(Document::name)
                        .toList(),
                classes(snapshot, RUNTIME_CLASSES)
                        .map(all ->
                                Maps.transformValues(
                                        Maps.uniqueIndex(all, Document::name),
                                        AdmissionSummary::runtimeClass)),
                defaultRequests(snapshot));
    }

    private static Optional<Collection<Document>> classes(
            MemberSnapshot snapshot, ResourceType type) {
        return Optional.ofNullable(snapshot.objects().get(type))
                .map(Map::values)
                .filter(all -> all.size() <= MAX_CLASSES);
    }

    private static PodAdmission.RuntimeClass runtimeClass(Document object) {
        JsonNode scheduling =
                object.at("scheduling").toString().length() <= MAX_CLASS_CHARS
                        ? object.at("scheduling")
                        : MissingNode.getInstance();
        return new PodAdmission.RuntimeClass(
                amounts(ObjectFields.stringMap(object.at("overhead", "podFixed"))),
                ObjectFields.stringMap(scheduling.path("nodeSelector")),
                NodeConstraints.of(scheduling).tolerations());
    }

    /**
     * The API server fills {@code defaultRequest} from the other fields. The first range to name a
     * resource wins.
     */
    private static Map<String, ResourceVector> defaultRequests(MemberSnapshot snapshot) {
        Table<String, String, String> defaults = TreeBasedTable.create();
        for (Document range : Iterables.limit(snapshot.all(LIMIT_RANGES), MAX_RANGES)) {
            for (JsonNode limit : range.items("spec", "limits")) {
                if (limit.path("type").asText().equals("Container")) {
                    ObjectFields.stringMap(limit.path("defaultRequest"))
                            .forEach(defaults.row(range.namespace().name())::putIfAbsent);
                }
            }
        }
        return Maps.filterValues(
                Maps.transformValues(defaults.rowMap(), AdmissionSummary::amounts),
                amount -> !amount.equals(ResourceVector.ZERO));
    }

    private static ResourceVector amounts(Map<String, String> quantities) {
        try {
            return ResourceVector.parse(
                            Maps.filterKeys(
                                    quantities,
                                    Set.of("cpu", "memory", "ephemeral-storage")::contains))
                    .max(ResourceVector.ZERO)
                    .atMost(PodRequest.MAX_AMOUNT);
        } catch (IllegalArgumentException | ArithmeticException _) {
            return ResourceVector.ZERO;
        }
    }
}
