package dev.portolan.scheduler.score;

import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.WorkloadAffinity;
import dev.portolan.scheduler.fleet.Scene;
import dev.portolan.scheduler.fleet.Whereabouts;

import java.util.BitSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Scores a cluster by the weighted fraction of preferred {@code workloadAffinity} and {@code workloadAntiAffinity} terms that it satisfies. A term of weight 100 counts as much as latency does by default.
 */
public final class WorkloadPreference implements Score {
    @Override
    public String name() {
        return "workload-affinity";
    }

    @Override
    public double weight(PlacementRequest request) {
        return request.workload().request().pods() == 0
                ? 0
                : ClientLatency.DEFAULT_WEIGHT
                        * wishes(request.policy()).mapToInt(Wish::weight).sum()
                        / WorkloadAffinity.Preference.MOST;
    }

    @Override
    public double[] values(Scene scene, int[] clusters) {
        double[] values = new double[clusters.length];
        double all = wishes(scene.request().policy()).mapToInt(Wish::weight).sum();
        wishes(scene.request().policy())
                .forEach(wish -> {
                    Whereabouts others = Whereabouts.of(scene, wish.preference().term());
                    BitSet places = others.places();
                    int[] placeOf = others.placeOf();
                    for (int i = 0; i < values.length; i++) {
                        if (places.get(placeOf[clusters[i]]) == wish.together()) {
                            values[i] += 100 * wish.weight() / all;
                        }
                    }
                });
        return values;
    }

    @Override
    public String detail(Scene scene, int cluster) {
        return wishes(scene.request().policy())
                .map(wish -> {
                    Whereabouts others = Whereabouts.of(scene, wish.preference().term());
                    return others.near(cluster)
                                    .orElseGet(() ->
                                            "no "
                                                    + wish.preference().term().display()
                                                    + " "
                                                    + others.in(cluster))
                            + (wish.together() ? " (wanted, " : " (unwanted, ")
                            + wish.weight()
                            + ")";
                })
                .collect(Collectors.joining("; "));
    }

    /**
 * @param together true for affinity, false for anti-affinity
 */
    private record Wish(WorkloadAffinity.Preference preference, boolean together) {
        int weight() {
            return preference.weight();
        }
    }

    private static Stream<Wish> wishes(PlacementPolicy policy) {
        return Stream.concat(
                policy.spec().workloadAffinity().preferred().stream()
                        .map(preference -> new Wish(preference, true)),
                policy.spec().workloadAntiAffinity().preferred().stream()
                        .map(preference -> new Wish(preference, false)));
    }
}
