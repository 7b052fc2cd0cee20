package dev.portolan.scheduler.fleet;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.LatencySample;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.policy.LatencyRule;

import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * The measured round-trip times between clusters, in milliseconds. The matrix may be asymmetric and incomplete: a missing value falls back to the opposite direction, then to NaN. Thread-safe.
 */
public final class RoundTrips {
    private static final int REMEMBERED = 256;

    /**
 * One cluster's measurements, sorted by the index of the target.
 */
    private static final class Row {
        private final int[] to;
        private final double[] millis;

        Row(MemberCluster member, Map<ClusterName, Integer> positions) {
            List<LatencySample> known =
                    member.status().latency().stream()
                            .filter(sample -> positions.containsKey(sample.to()))
                            .sorted(Comparator.comparing(LatencySample::to))
                            .toList();
            to =
                    known.stream()
                            .mapToInt(sample -> positions.getOrDefault(sample.to(), -1))
                            .toArray();
            millis = known.stream().mapToDouble(LatencySample::sustainedMillis).toArray();
        }

        double find(int other) {
            int at = Arrays.binarySearch(to, other);
            return at < 0 ? Double.NaN : millis[at];
        }
    }

    private final List<MemberCluster> members;
    private final Map<ClusterName, Integer> positions;
    private final Row[] rows;
    private final Memo<Integer, double[]> from = new Memo<>(REMEMBERED, this::measureFrom);
    private final Memo<Integer, double[]> to = new Memo<>(REMEMBERED, this::measureTo);
    private final Memo<LatencyRule.Client, double[]> client =
            new Memo<>(REMEMBERED, this::measureFrom);
    private final Memo<List<LatencyRule.Client>, Distances> clients =
            new Memo<>(REMEMBERED, this::measureFrom);

    RoundTrips(List<MemberCluster> members, Map<ClusterName, Integer> positions) {
        this.members = members;
        this.positions = positions;
        this.rows = new Row[members.size()];
        for (int c = 0; c < rows.length; c++) {
            rows[c] = new Row(members.get(c), positions);
        }
    }

    /**
 * Returns the times from one cluster to all. The result is cached; do not modify it.
 */
    public double[] from(int cluster) {
        return from.of(cluster);
    }

    /**
 * Returns the times from all clusters to one. The result is cached; do not modify it.
 */
    public double[] to(int cluster) {
        return to.of(cluster);
    }

    /**
 * Returns the mean time from the clients to each cluster, weighted by their shares. A client region is represented by its nearest member.
 */
    public Distances from(List<LatencyRule.Client> sources) {
        return clients.of(sources);
    }

    private double between(int origin, int target) {
        if (origin == target) {
            return 0;
        }
        double there = rows[origin].find(target);
        return Double.isNaN(there) ? rows[target].find(origin) : there;
    }

    private double[] measureFrom(int cluster) {
        double[] millis = new double[rows.length];
        Arrays.setAll(millis, other -> between(cluster, other));
        return millis;
    }

    private double[] measureTo(int cluster) {
        double[] millis = new double[rows.length];
        Arrays.setAll(millis, other -> between(other, cluster));
        return millis;
    }

    private double[] measureFrom(LatencyRule.Client source) {
        double[] nearest = new double[rows.length];
        Arrays.fill(nearest, Double.NaN);
        source.cluster()
                .map(positions::get)
                .ifPresent(position -> keepNearer(nearest, from.of(position)));
        source.region()
                .ifPresent(region -> {
                    for (int c = 0; c < rows.length; c++) {
                        if (members.get(c).spec().region().equals(region)) {
                            keepNearer(nearest, measureFrom(c));
                        }
                    }
                });
        return nearest;
    }

    /**
 * Stores the element-wise minimum in {@code nearest}, treating NaN as infinite.
 */
    public static void keepNearer(double[] nearest, double[] other) {
        for (int c = 0; c < nearest.length; c++) {
            if (Double.isNaN(nearest[c]) || other[c] < nearest[c]) {
                nearest[c] = other[c];
            }
        }
    }

    private Distances measureFrom(List<LatencyRule.Client> sources) {
        Distances distances = new Distances(rows.length);
        sources.forEach(source -> distances.add(client.of(source), source.share()));
        return distances;
    }
}
