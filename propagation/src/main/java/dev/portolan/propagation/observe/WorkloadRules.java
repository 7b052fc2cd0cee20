package dev.portolan.propagation.observe;

import com.google.common.collect.Maps;

import dev.portolan.model.cluster.AdoptionScope;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.workload.CustomKind;
import dev.portolan.model.workload.WorkloadInterpreter;
import dev.portolan.propagation.apply.ResourceTypeResolver;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The settings of the control cluster by which the workloads in a member are recognized. They
 * change rarely, and the member is then observed anew.
 *
 * @param kinds the custom kinds that run pods or can be scaled
 */
record WorkloadRules(AdoptionScope adoption, Map<ResourceType, CustomKind> kinds) {
    static final WorkloadRules NONE = new WorkloadRules(AdoptionScope.NONE, Map.of());

    WorkloadRules {
        kinds =
                Map.copyOf(
                        Maps.filterValues(
                                kinds,
                                kind ->
                                        kind.interpreter().isPresent()
                                                || !kind.replicasPath().isEmpty()));
    }

    Optional<WorkloadInterpreter> interpreter(ResourceType type) {
        return Optional.ofNullable(kinds.get(type)).flatMap(CustomKind::interpreter);
    }

    /** Returns the type of an autoscaler's target. A custom kind may have any plural. */
    ResourceType typeOf(String apiVersion, String kind) {
        return kinds.values().stream()
                .filter(custom -> custom.name().equals(kind))
                .map(CustomKind::type)
                .filter(type -> type.group().equals(ResourceType.groupOf(apiVersion)))
                .findFirst()
                .orElseGet(() -> ResourceTypeResolver.resolve(apiVersion, kind, List.of()));
    }
}
