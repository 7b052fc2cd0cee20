package dev.portolan.scheduler.score;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.workload.ServiceRef;
import dev.portolan.scheduler.fleet.Distances;
import dev.portolan.scheduler.fleet.Fleet;
import dev.portolan.scheduler.fleet.RoundTrips;
import dev.portolan.scheduler.fleet.Scene;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Prefers clusters near the services that a workload calls, and near its callers. A called service is scored by the latency to its nearest replica; a provided service by the mean latency from its callers. The result is the mean of these scores. Services and callers that do not run yet are ignored.
 */
public final class ServiceLatency implements Score {
    private static final double NOTHING_KNOWN = 50;

    @Override
    public String name() {
        return "latency-to-services";
    }

    @Override
    public double weight(PlacementRequest request) {
        return request.workload().calls().isEmpty() && request.workload().serves().isEmpty()
                ? 0
                : request.policy()
                        .spec()
                        .scoreWeights()
                        .latency()
                        .orElse(ClientLatency.DEFAULT_WEIGHT);
    }

    @Override
    public double[] values(Scene scene, int[] clusters) {
        List<Leg> legs = legs(scene);
        double[] values = new double[clusters.length];
        if (legs.isEmpty()) {
            Arrays.fill(values, NOTHING_KNOWN);
        }
        for (Leg leg : legs) {
            for (int i = 0; i < values.length; i++) {
                values[i] += leg.distances().score(clusters[i]) / legs.size();
            }
        }
        return values;
    }

    @Override
    public String detail(Scene scene, int cluster) {
        List<String> parts = new ArrayList<>();
        for (Leg leg : legs(scene)) {
            parts.add(
                    leg.distances().print(cluster)
                            + (leg.isCalled() ? " to " : " from the callers of ")
                            + leg.service().name());
        }
        return parts.isEmpty()
                ? "none of its dependencies or callers is running yet"
                : String.join(", ", parts);
    }

    /**
 * @param isCalled true if the workload calls the service, false if it provides it
 */
    private record Leg(ServiceRef service, boolean isCalled, Distances distances) {}

    private static List<Leg> legs(Scene scene) {
        List<Leg> legs = new ArrayList<>();
        for (ServiceRef called : scene.request().workload().calls()) {
            Map<ClusterName, Integer> replicas =
                    scene.view().services().getOrDefault(called, Map.of());
            if (isAnywhere(replicas)) {
                legs.add(new Leg(called, true, toNearest(scene.fleet(), replicas)));
            }
        }
        for (ServiceRef served : scene.request().workload().serves()) {
            Map<ClusterName, Integer> callers =
                    scene.view().callers().getOrDefault(served, Map.of());
            if (isAnywhere(callers)) {
                legs.add(new Leg(served, false, fromAll(scene.fleet(), callers)));
            }
        }
        return legs;
    }

    private static boolean isAnywhere(Map<ClusterName, Integer> replicas) {
        return replicas.values().stream().anyMatch(count -> count > 0);
    }

    /**
 * Returns the latency from each cluster to a service's nearest replica.
 */
    private static Distances toNearest(Fleet fleet, Map<ClusterName, Integer> replicas) {
        double[] nearest = new double[fleet.size()];
        Arrays.fill(nearest, Double.NaN);
        replicas.forEach((name, count) -> {
            int home = fleet.position(name);
            if (count > 0 && home >= 0) {
                RoundTrips.keepNearer(nearest, fleet.roundTrips().to(home));
            }
        });
        Distances distances = new Distances(fleet.size());
        distances.add(nearest, 1);
        return distances;
    }

    /**
 * Returns the mean latency from the replicas to each cluster.
 */
    private static Distances fromAll(Fleet fleet, Map<ClusterName, Integer> replicas) {
        Distances distances = new Distances(fleet.size());
        double[] unknown = new double[fleet.size()];
        Arrays.fill(unknown, Double.NaN);
        new TreeMap<>(replicas)
                .forEach((name, count) -> {
                    int home = fleet.position(name);
                    distances.add(home < 0 ? unknown : fleet.roundTrips().from(home), count);
                });
        return distances;
    }
}
