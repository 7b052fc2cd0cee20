package dev.portolan.model.workload;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.cluster.PodAdmission;

import io.soabase.recordbuilder.core.RecordBuilder;

import java.util.List;
import java.util.Optional;

/**
 * The fields of a pod whose effect depends on the other objects of a member.
 *
 * @param priorityClass empty if the pod names none
 * @param runtimeClass empty if the pod names none
 * @param runsOnce whether the interpreter of a custom kind says that it runs to completion
 */
@RecordBuilder
public record PodTraits(
        String priorityClass,
        String runtimeClass,
        UnsetRequests unsetRequests,
        PodExclusions exclusions,
        List<DeviceRequest> devices,
        boolean runsOnce)
        implements PodTraitsBuilder.With {
    public static final PodTraits NONE =
            new PodTraits("", "", UnsetRequests.NONE, PodExclusions.NONE, List.of(), false);

    public PodTraits {
        devices = List.copyOf(devices);
    }

    /** Reads what a pod template says by itself. */
    public static PodTraits of(JsonNode metadata, JsonNode spec) {
        return new PodTraits(
                spec.path("priorityClassName").asText(""),
                spec.path("runtimeClassName").asText(""),
                UnsetRequests.of(spec),
                PodExclusions.of(metadata, spec),
                List.of(),
                false);
    }

    public boolean namesClass() {
        return !priorityClass.isEmpty() || !runtimeClass.isEmpty();
    }

    /** Returns the kind and name of a class that the pod names, and a member certainly lacks. */
    public Optional<String> classMissingFrom(PodAdmission member) {
        List<String> priorities = member.priorityClasses();
        if (!priorityClass.isEmpty()
                && !priorities.isEmpty()
                && !priorities.contains(priorityClass)) {
            return Optional.of("PriorityClass " + priorityClass);
        }
        return member.runtimeClasses()
                .filter(known -> !runtimeClass.isEmpty() && !known.containsKey(runtimeClass))
                .map(_ -> "RuntimeClass " + runtimeClass);
    }
}
