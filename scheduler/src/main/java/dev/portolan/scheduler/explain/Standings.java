package dev.portolan.scheduler.explain;

import dev.portolan.scheduler.filter.Filter;
import dev.portolan.scheduler.filter.Ruling;
import dev.portolan.scheduler.filter.Rulings;
import dev.portolan.scheduler.fleet.Scene;
import dev.portolan.scheduler.score.Score;

import java.util.Arrays;
import java.util.List;

/**
 * The filter results and scores of all clusters for one scheduling decision. Clusters are identified by fleet index. Immutable.
 */
public final class Standings {
    private static final int POSITION_BITS = 20;

    /**
 * Scores are rounded to 10^-8 for ranking. The cluster name breaks ties.
 */
    private static final double STEPS = 1e8;

    private static final double BEST = 100;

    private final Scene scene;
    private final Rulings rulings;
    private final List<Score> scores;
    private final double[] weights;

    /**
 * The clusters that passed the filters, ascending. The score arrays use the same order.
 */
    private final int[] candidates;

    private final double[][] values;
    private final double[] totals;

    private Standings(Scene scene, Rulings rulings, List<Score> scores) {
        this.scene = scene;
        this.rulings = rulings;
        this.scores = scores;
        this.weights = scores.stream().mapToDouble(score -> score.weight(scene)).toArray();
        this.candidates = candidates();
        this.values = new double[scores.size()][];
        this.totals = new double[candidates.length];
        double sum = Arrays.stream(weights).sum();
        for (int s = 0; s < values.length; s++) {
            if (weights[s] > 0) {
                values[s] = scores.get(s).values(scene, candidates);
                for (int i = 0; i < totals.length; i++) {
                    totals[i] += weights[s] * values[s][i] / sum;
                }
            }
        }
    }

    public static Standings of(Scene scene, List<Filter> filters, List<Score> scores) {
        return new Standings(scene, Rulings.of(scene, filters), scores);
    }

    private int[] candidates() {
        int[] found = new int[scene.size()];
        int count = 0;
        for (int c = 0; c < found.length; c++) {
            if (isCandidate(c)) {
                found[count] = c;
                count++;
            }
        }
        return Arrays.copyOf(found, count);
    }

    public Scene scene() {
        return scene;
    }

    public Rulings rulings() {
        return rulings;
    }

    /**
 * Returns true if the cluster may take the workload, or already has it and may keep it.
 */
    public boolean isCandidate(int cluster) {
        Ruling ruling = rulings.of(cluster);
        return ruling == Ruling.ADMITS || (ruling == Ruling.STAYS && scene.isAt(cluster));
    }

    /**
 * Returns the maximum replicas for a cluster. A candidate's current replicas always count as fitting.
 */
    public int cap(int cluster) {
        return switch (rulings.of(cluster)) {
            case ADMITS ->
                    Math.max(
                            Math.min(scene.room().fits(cluster), scene.allowance().on(cluster)),
                            scene.current(cluster));
            case STAYS -> scene.current(cluster);
            case LEAVES, BARRED -> 0;
        };
    }

    /**
 * Returns the candidates by descending score, then by name.
 */
    public int[] ranked() {
        long[] keys = new long[candidates.length];
        for (int i = 0; i < keys.length; i++) {
            long behind = Math.round((BEST - totals[i]) * STEPS);
            keys[i] = behind << POSITION_BITS | candidates[i];
        }
        Arrays.sort(keys);
        int[] ranked = new int[keys.length];
        for (int i = 0; i < ranked.length; i++) {
            ranked[i] = (int) (keys[i] & ((1 << POSITION_BITS) - 1));
        }
        return ranked;
    }

    /**
 * Returns the weighted mean of a cluster's scores, from 0 to 100, or 0 if it is not a candidate.
 */
    public double total(int cluster) {
        int at = Arrays.binarySearch(candidates, cluster);
        return at < 0 ? 0 : totals[at];
    }

    /**
 * Receives each of a candidate's scores that has a positive weight.
 */
    interface Teller {
        void tell(Score score, double weight, double value);
    }

    void tell(int cluster, Teller teller) {
        int at = Arrays.binarySearch(candidates, cluster);
        for (int s = 0; at >= 0 && s < weights.length; s++) {
            if (weights[s] > 0) {
                teller.tell(scores.get(s), weights[s], values[s][at]);
            }
        }
    }
}
