package dev.portolan.simulator.cluster;

import com.fasterxml.jackson.databind.JsonNode;

import dev.portolan.model.resource.StoredObject;

/** Accessors for the numeric fields of workloads, shared by the simulated controllers. */
final class WorkloadCounts {
    /** The most pods that one workload gets, since they all live in the simulator's heap. */
    static final int MAX_PODS = 10_000;

    private WorkloadCounts() {}

    /** Returns {@code spec.replicas}, or the Kubernetes default of 1. */
    static int desiredReplicas(StoredObject workload) {
        return workload.content().at("spec", "replicas").asInt(1);
    }

    static int generation(StoredObject workload) {
        return workload.content().at("metadata", "generation").asInt(1);
    }

    /** Returns an integer status field, or 0 if it is absent. */
    static int statusCount(StoredObject workload, String field) {
        return workload.content().at("status", field).asInt();
    }

    /**
     * Resolves {@code maxSurge} or {@code maxUnavailable}: an integer or a percentage of {@code
     * replicas}, by default 25%.
     */
    static int resolveIntOrPercent(JsonNode value, int replicas, boolean roundUp) {
        String text = value.isMissingNode() ? "25%" : value.asText();
        if (!text.endsWith("%")) {
            return Integer.parseInt(text);
        }
        double scaled = replicas * Double.parseDouble(text.substring(0, text.length() - 1)) / 100;
        return (int) (roundUp ? Math.ceil(scaled) : Math.floor(scaled));
    }
}
