package dev.portolan.scheduler.filter;

import dev.portolan.model.placement.Neighbour;
import dev.portolan.model.policy.WorkloadTerm;
import dev.portolan.model.workload.Workload;
import dev.portolan.scheduler.fleet.Scene;
import dev.portolan.scheduler.fleet.Whereabouts;

import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Enforces the required terms of {@code workloadAffinity}: a workload runs only in failure domains where a matching workload has replicas. If there are none, a workload that matches its own term may go anywhere; any other waits, and keeps its running replicas.
 * 
 * <p>Domains that the matching workloads must also leave are ignored, so that they do not wait for each other. This filter therefore runs after the cluster affinity, taint and readiness filters. A workload is never evicted to follow workloads that must themselves follow it.
 */
public final class WorkloadAffinityFilter implements Filter {
    @Override
    public String name() {
        return "workload-affinity";
    }

    @Override
    public void rule(Scene scene, Rulings rulings) {
        List<WorkloadTerm> terms = terms(scene);
        if (terms.isEmpty()) {
            return;
        }
        BitSet open = new BitSet();
        BitSet openToOthers = new BitSet();
        for (int c = 0; c < scene.size(); c++) {
            boolean keeps = rulings.of(c).keeps();
            open.set(c, keeps);
            openToOthers.set(c, keeps || rulings.by(c) instanceof AffinityFilter);
        }
        terms.forEach(term -> rule(term, scene, open, openToOthers, rulings));
    }

    /**
 * @param open the clusters where workloads of this policy may stay
 * @param openToOthers the clusters where workloads of other policies may stay
 */
    private static void rule(
            WorkloadTerm term, Scene scene, BitSet open, BitSet openToOthers, Rulings rulings) {
        Whereabouts others = Whereabouts.of(scene, term);
        int[] placeOf = others.placeOf();
        BitSet places = new BitSet();
        IntPredicate lasts = places(open, placeOf)::get;
        IntPredicate lastsForOthers = places(openToOthers, placeOf)::get;
        String policy = scene.request().policy().display();
        for (Neighbour other : others.neighbours()) {
            others.addPlaces(other, other.policy().equals(policy) ? lasts : lastsForOthers, places);
        }
        boolean nowhere = places.isEmpty();
        if (means(term, scene)) {
            if (nowhere) {
                return;
            }
            for (int c = 0; c < placeOf.length; c++) {
                if (scene.current(c) > 0) {
                    places.set(placeOf[c]);
                }
            }
        }
        boolean theyFollow = others.neighbours().stream().allMatch(Neighbour::follows);
        for (int c = 0; c < placeOf.length; c++) {
            if (!places.get(placeOf[c])) {
                rulings.rule(c, nowhere || theyFollow ? Ruling.STAYS : Ruling.LEAVES);
            }
        }
    }

    private static BitSet places(BitSet clusters, int[] placeOf) {
        BitSet places = new BitSet();
        clusters.stream().forEach(cluster -> places.set(placeOf[cluster]));
        return places;
    }

    @Override
    public String refusal(Scene scene, int cluster) {
        List<WorkloadTerm> terms = terms(scene);
        WorkloadTerm missed =
                terms.stream()
                        .filter(term -> Whereabouts.of(scene, term).near(cluster).isEmpty())
                        .findFirst()
                        .orElse(terms.getFirst());
        Whereabouts others = Whereabouts.of(scene, missed);
        return others.first()
                .map(where ->
                        "no workload with "
                                + missed.display()
                                + " runs "
                                + others.in(cluster)
                                + ", as "
                                + scene.request().policy().display()
                                + " requires; "
                                + where)
                .orElseGet(() -> waitsFor(missed));
    }

    @Override
    public String awaits(Scene scene) {
        return terms(scene).stream()
                .filter(term ->
                        !means(term, scene) && Whereabouts.of(scene, term).neighbours().isEmpty())
                .findFirst()
                .map(WorkloadAffinityFilter::waitsFor)
                .orElse("");
    }

    private static String waitsFor(WorkloadTerm term) {
        return "waits for a workload with " + term.display() + ", but none is running";
    }

    /**
 * Returns true if the term matches the workload being scheduled.
 */
    private static boolean means(WorkloadTerm term, Scene scene) {
        Workload workload = scene.request().workload();
        return term.matches(
                workload.ref().namespace(), workload.ref().namespace(), workload.labels());
    }

    private static List<WorkloadTerm> terms(Scene scene) {
        return scene.request().workload().request().pods() == 0
                ? List.of()
                : scene.request().policy().spec().workloadAffinity().required();
    }
}
