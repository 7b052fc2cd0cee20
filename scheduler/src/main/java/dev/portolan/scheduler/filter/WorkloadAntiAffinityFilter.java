package dev.portolan.scheduler.filter;

import dev.portolan.model.placement.Neighbour;
import dev.portolan.model.policy.WorkloadTerm;
import dev.portolan.scheduler.fleet.Scene;
import dev.portolan.scheduler.fleet.Whereabouts;

import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Enforces required {@code workloadAntiAffinity} in both directions: this workload's terms against others, and their terms against it. If two conflicting workloads already share a failure domain, the one whose policy has the term is evicted.
 */
public final class WorkloadAntiAffinityFilter implements Filter {
    @Override
    public String name() {
        return "workload-anti-affinity";
    }

    @Override
    public void rule(Scene scene, Rulings rulings) {
        if (scene.view().neighbours().isEmpty()) {
            return;
        }
        avoided(scene).forEach(others -> rule(others, Ruling.LEAVES, rulings));
        repelling(scene).forEach(others -> rule(others, Ruling.STAYS, rulings));
    }

    private static void rule(Whereabouts others, Ruling ruling, Rulings rulings) {
        BitSet places = others.places();
        int[] placeOf = others.placeOf();
        for (int c = 0; c < placeOf.length; c++) {
            if (places.get(placeOf[c])) {
                rulings.rule(c, ruling);
            }
        }
    }

    @Override
    public String refusal(Scene scene, int cluster) {
        Optional<String> avoided =
                avoided(scene)
                        .flatMap(others -> others.near(cluster).stream())
                        .findFirst()
                        .map(where ->
                                where + ", which violates the anti-affinity of " + scene.request().policy().display());
        return avoided.or(() ->
                        repelling(scene)
                                .flatMap(others ->
                                        others
                                                .near(cluster)
                                                .map(where -> where + keeps(others))
                                                .stream())
                                .findFirst())
                .orElse("");
    }

    private static String keeps(Whereabouts others) {
        return ", and the anti-affinity of " + others.neighbours().getFirst().policy() + " excludes this workload";
    }

    /**
 * Returns the locations of the matching workloads for each of this policy's terms.
 */
    private static Stream<Whereabouts> avoided(Scene scene) {
        List<WorkloadTerm> terms =
                scene.request().policy().spec().workloadAntiAffinity().required();
        return scene.request().workload().request().pods() == 0
                ? Stream.empty()
                : terms.stream().map(term -> Whereabouts.of(scene, term));
    }

    /**
 * Returns the locations of each workload whose anti-affinity matches this one.
 */
    private static Stream<Whereabouts> repelling(Scene scene) {
        return scene.view().neighbours().stream()
                .flatMap((Neighbour other) ->
                        other.repels().stream()
                                .map(by -> new Whereabouts(scene, by, List.of(other))));
    }
}
