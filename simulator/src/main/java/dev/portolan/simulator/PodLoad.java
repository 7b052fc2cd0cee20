package dev.portolan.simulator;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.primitives.Ints;

import dev.portolan.interpreters.quantity.Quantity;
import dev.portolan.model.resource.Document;
import dev.portolan.model.view.ResourceMetricsSource.Usage;

import java.util.Optional;

/** The resource usage of a simulated member's running pods. Implementations are thread-safe. */
@FunctionalInterface
public interface PodLoad {
    /**
     * The annotation that sets a pod's CPU usage under {@link #DEFAULT}, in percent of its request.
     */
    String CPU_PERCENT_ANNOTATION = "simulator.portolan.dev/cpu-percent";

    /** A quarter of the CPU request, unless the pod's annotation says otherwise. */
    PodLoad DEFAULT =
            (pod, container) -> {
                Integer percent =
                        Ints.tryParse(pod.text("metadata", "annotations", CPU_PERCENT_ANNOTATION));
                return cpuPercent(percent == null ? 25 : percent).usage(pod, container);
            };

    /** No samples, as from a metrics-server that cannot reach the kubelets. */
    PodLoad UNKNOWN = (_, _) -> Optional.empty();

    /** Returns the usage of one container of a pod; empty if there is no sample. */
    Optional<Usage> usage(Document pod, JsonNode container);

    /**
     * Returns a load of a percentage of each container's CPU request, and half its memory request.
     * A container without requests counts as requesting 100m and 64Mi.
     */
    static PodLoad cpuPercent(int percent) {
        return (_, container) -> {
            JsonNode requests = container.path("resources").path("requests");
            return Optional.of(
                    new Usage(
                            Quantity.parseMilli(requests.path("cpu").asText("100m"))
                                    * 10_000
                                    * percent,
                            Quantity.parseWhole(requests.path("memory").asText("64Mi")) / 2));
        };
    }
}
