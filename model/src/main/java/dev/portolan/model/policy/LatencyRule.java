package dev.portolan.model.policy;

import dev.portolan.model.cluster.ClusterName;

import java.util.List;
import java.util.Optional;

/**
 * The part of a placement policy that locates the workload's clients and limits the latency to
 * them.
 *
 * @param clients the sources of traffic, with their relative shares
 * @param maximumMillis the highest round-trip time to the clients, weighted by share, that a
 *     cluster may have
 */
public record LatencyRule(List<Client> clients, Optional<Double> maximumMillis) {
    public static final LatencyRule NONE = new LatencyRule(List.of(), Optional.empty());

    /** A source of traffic, located at one member cluster or near the members of a region. */
    public record Client(Optional<ClusterName> cluster, Optional<String> region, double share) {
        public Client {
            if (cluster.isPresent() == region.isPresent()) {
                throw new IllegalArgumentException(
                        "a latency client needs exactly one of cluster and region");
            }
            if (!(share > 0 && share < Double.MAX_VALUE)) {
                throw new IllegalArgumentException(
                        "a latency client's share must be more than 0, but is " + share);
            }
        }
    }

    public LatencyRule {
        clients = List.copyOf(clients);
    }
}
