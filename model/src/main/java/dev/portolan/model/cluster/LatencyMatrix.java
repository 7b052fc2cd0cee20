package dev.portolan.model.cluster;

import java.util.HashMap;
import java.util.Map;
import java.util.OptionalDouble;

/**
 * The measured round-trip times between member clusters, in milliseconds, by source and
 * destination. The matrix may be asymmetric and incomplete. A member is 0 ms from itself.
 */
public record LatencyMatrix(Map<ClusterName, Map<ClusterName, Double>> millis) {
    public static final LatencyMatrix EMPTY = new LatencyMatrix(Map.of());

    public LatencyMatrix {
        Map<ClusterName, Map<ClusterName, Double>> rows = new HashMap<>();
        millis.forEach((from, row) -> rows.put(from, Map.copyOf(row)));
        millis = Map.copyOf(rows);
    }

    /** Builds the matrix from the median latencies in the members' status. */
    public static LatencyMatrix of(Iterable<MemberCluster> members) {
        Map<ClusterName, Map<ClusterName, Double>> rows = new HashMap<>();
        for (MemberCluster member : members) {
            Map<ClusterName, Double> row = new HashMap<>();
            member.status().latency().forEach(sample -> row.put(sample.to(), sample.p50Millis()));
            rows.put(member.name(), row);
        }
        return new LatencyMatrix(rows);
    }

    /**
     * Returns the round-trip time, falling back to the reverse direction; empty if neither was
     * measured.
     */
    public OptionalDouble between(ClusterName from, ClusterName to) {
        if (from.equals(to)) {
            return OptionalDouble.of(0);
        }
        Double forwardMillis = millis.getOrDefault(from, Map.of()).get(to);
        if (forwardMillis != null) {
            return OptionalDouble.of(forwardMillis);
        }
        Double reverseMillis = millis.getOrDefault(to, Map.of()).get(from);
        return reverseMillis == null ? OptionalDouble.empty() : OptionalDouble.of(reverseMillis);
    }
}
