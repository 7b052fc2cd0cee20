package dev.portolan.scheduler.fleet;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.Neighbour;
import dev.portolan.model.policy.SpreadRule;
import dev.portolan.model.policy.WorkloadTerm;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.workload.WorkloadRef;

import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/**
 * The failure domains occupied by neighbours: other workloads that affinity or anti-affinity relates to the one being scheduled.
 * @param by the field or label that defines a domain, as in {@link SpreadRule}
 */
public record Whereabouts(Scene scene, String by, List<Neighbour> neighbours) {
    private static final int TOLD = 3;

    /**
 * Returns the locations of the workloads that match a term.
 */
    public static Whereabouts of(Scene scene, WorkloadTerm term) {
        Namespace home = scene.request().workload().ref().namespace();
        return new Whereabouts(
                scene,
                term.topologyKey(),
                scene.view().neighbours().stream()
                        .filter(other ->
                                term.matches(home, other.workload().namespace(), other.labels()))
                        .toList());
    }

    /**
 * Returns the domain of each cluster.
 */
    public int[] placeOf() {
        return scene.fleet().domains(by);
    }

    /**
 * Returns the domains that contain any of the neighbours.
 */
    public BitSet places() {
        BitSet places = new BitSet();
        neighbours.forEach(neighbour -> addPlaces(neighbour, place -> true, places));
        return places;
    }

    /**
 * Adds a neighbour's domains to the set if the predicate accepts them.
 */
    public void addPlaces(Neighbour neighbour, IntPredicate counts, BitSet places) {
        int[] placeOf = placeOf();
        for (ClusterName name : neighbour.clusters()) {
            int cluster = scene.fleet().position(name);
            if (cluster >= 0 && counts.test(placeOf[cluster])) {
                places.set(placeOf[cluster]);
            }
        }
    }

    /**
 * Describes a neighbour in the same domain as the cluster, if there is one.
 */
    public Optional<String> near(int cluster) {
        int[] placeOf = placeOf();
        for (Neighbour neighbour : neighbours) {
            for (ClusterName name : neighbour.clusters()) {
                int other = scene.fleet().position(name);
                if (other >= 0 && placeOf[other] == placeOf[cluster]) {
                    String runs = name(neighbour.workload()) + " runs on " + name;
                    return Optional.of(other == cluster ? runs : runs + ", " + in(cluster));
                }
            }
        }
        return Optional.empty();
    }

    /**
 * Returns a phrase such as {@code on fra} or {@code in the same region as fra}.
 */
    public String in(int cluster) {
        ClusterName name = scene.member(cluster).name();
        return by.equals(SpreadRule.CLUSTER) ? "on " + name : "in the same " + by + " as " + name;
    }

    /**
 * Describes the first neighbour and its clusters, if there is one.
 */
    public Optional<String> first() {
        return neighbours.stream()
                .findFirst()
                .map(neighbour ->
                        name(neighbour.workload())
                                + " runs on "
                                + neighbour.clusters().stream()
                                        .limit(TOLD)
                                        .map(ClusterName::value)
                                        .collect(Collectors.joining(", "))
                                + (neighbour.clusters().size() > TOLD
                                        ? " and " + (neighbour.clusters().size() - TOLD) + " more"
                                        : ""));
    }

    private String name(WorkloadRef workload) {
        return workload.namespace().equals(scene.request().workload().ref().namespace())
                ? workload.toString()
                : workload + " of " + workload.namespace();
    }
}
