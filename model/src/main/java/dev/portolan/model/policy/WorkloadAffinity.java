package dev.portolan.model.policy;

import dev.portolan.model.resource.LabelSelector;
import dev.portolan.model.resource.Namespace;

import java.util.List;
import java.util.stream.Stream;

/**
 * A policy's affinity or anti-affinity to other workloads, like Kubernetes' inter-pod affinity. A
 * workload never matches itself: {@link SpreadRule} spreads its own replicas.
 *
 * @param required the terms that a cluster must all satisfy
 * @param preferred the terms that raise a cluster's score by their weight
 */
public record WorkloadAffinity(List<WorkloadAffinityTerm> required, List<Preference> preferred) {
    public static final WorkloadAffinity NONE = new WorkloadAffinity(List.of(), List.of());

    public WorkloadAffinity {
        required = List.copyOf(required);
        preferred = List.copyOf(preferred);
    }

    /**
     * A preferred term, with the fields of {@link WorkloadAffinityTerm} and a weight.
     *
     * @param weight 1 to {@link #MAX_WEIGHT}
     */
    public record Preference(
            int weight,
            LabelSelector labelSelector,
            List<Namespace> namespaces,
            String topologyKey) {
        public static final int MAX_WEIGHT = 100;

        public Preference {
            if (weight < 1 || weight > MAX_WEIGHT) {
                throw new IllegalArgumentException(
                        "weight must be from 1 to " + MAX_WEIGHT + ", but is " + weight);
            }
            WorkloadAffinityTerm term =
                    new WorkloadAffinityTerm(labelSelector, namespaces, topologyKey);
            namespaces = term.namespaces();
            topologyKey = term.topologyKey();
        }

        public WorkloadAffinityTerm term() {
            return new WorkloadAffinityTerm(labelSelector, namespaces, topologyKey);
        }
    }

    /** Returns the required terms followed by the preferred terms. */
    public Stream<WorkloadAffinityTerm> terms() {
        return Stream.concat(required.stream(), preferred.stream().map(Preference::term));
    }
}
