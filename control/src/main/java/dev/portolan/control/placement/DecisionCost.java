package dev.portolan.control.placement;

import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Estimates the CPU cost of scheduling a workload, for the {@link FairWorkQueue}. A simple decision costs 1. The estimate uses object sizes instead of a clock, so the loop stays deterministic. An instance is valid for one step of the loop.
 */
final class DecisionCost {
    private static final int CEL_COST_PER_UNIT = 2_000;
    private static final int REPLICAS_PER_UNIT = 1_000;
    private static final int TEMPLATE_BYTES_PER_UNIT = 32 * 1024;
    private static final int SCANNED_BYTES_PER_UNIT = 256 * 1024;

    private final Mirror mirror;
    private final Workloads workloads;
    private final Map<Namespace, Long> byNamespace = new HashMap<>();

    DecisionCost(Mirror mirror, Workloads workloads) {
        this.mirror = mirror;
        this.workloads = workloads;
    }

    long of(ResourceKey placement) {
        return 1
                + byNamespace.computeIfAbsent(placement.namespace(), this::ofNamespace)
                + workloads
                        .template(placement)
                        .map(template -> ofTemplate(template.content()))
                        .orElse(0L)
                + workloads.known(placement).map(workloads::gangSize).orElse(0);
    }

    private static long ofTemplate(Document template) {
        return template.weight() / TEMPLATE_BYTES_PER_UNIT
                + Math.max(0, template.at("spec", "replicas").asInt()) / REPLICAS_PER_UNIT;
    }

    /**
     * A decision scans the namespace's policies and Services, and runs one policy's CEL on every
     * cluster.
     */
    private long ofNamespace(Namespace namespace) {
        long scannedBytes =
                Stream.of(ResourceType.PLACEMENT_POLICIES, ResourceType.SERVICES)
                        .flatMap(type -> mirror.list(type, namespace).stream())
                        .mapToLong(Document::weight)
                        .sum();
        return scannedBytes / SCANNED_BYTES_PER_UNIT
                + mirror.matcher().highestExpressionCost(namespace)
                        * mirror.members().size()
                        / CEL_COST_PER_UNIT;
    }
}
