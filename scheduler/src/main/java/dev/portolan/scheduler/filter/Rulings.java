package dev.portolan.scheduler.filter;

import dev.portolan.scheduler.fleet.Scene;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * The combined filter results of all clusters in one decision. On a cluster that has the workload, the strictest result wins, and the earlier filter on a tie. On other clusters, the first rejection wins. Not thread-safe.
 */
public final class Rulings {
    private static final byte NOBODY = -1;

    private final Scene scene;
    private final List<Filter> filters;
    private final Ruling[] strictest;
    private final byte[] by;
    private byte asked;

    private Rulings(Scene scene, List<Filter> filters) {
        this.scene = scene;
        this.filters = filters;
        this.strictest = new Ruling[scene.size()];
        this.by = new byte[scene.size()];
        Arrays.fill(strictest, Ruling.ADMITS);
        Arrays.fill(by, NOBODY);
    }

    /**
 * Runs the filters in order. Supports at most 127.
 */
    public static Rulings of(Scene scene, List<Filter> filters) {
        Rulings rulings = new Rulings(scene, filters);
        for (Filter filter : filters) {
            filter.rule(scene, rulings);
            rulings.asked++;
        }
        return rulings;
    }

    /**
 * Returns true if a cluster's result can still change. Expensive filters use this to skip clusters.
 */
    public boolean isOpen(int cluster) {
        return by[cluster] == NOBODY || scene.isAt(cluster);
    }

    /**
 * Records a rejection by the filter that is currently running.
 */
    public void rule(int cluster, Ruling ruling) {
        if (ruling.isStricterThan(strictest[cluster]) && isOpen(cluster)) {
            strictest[cluster] = ruling;
            by[cluster] = asked;
        }
    }

    public Ruling of(int cluster) {
        return strictest[cluster];
    }

    /**
 * Returns the filter that determined a cluster's result, or null if all filters allow it.
 */
    public @Nullable Filter by(int cluster) {
        return by[cluster] == NOBODY ? null : filters.get(by[cluster]);
    }

    /**
 * Adds the number of rejected clusters to the map, by filter name.
 */
    public void countInto(Map<String, Integer> refusals) {
        int[] counts = new int[filters.size()];
        for (byte filter : by) {
            if (filter != NOBODY) {
                counts[filter]++;
            }
        }
        for (int i = 0; i < counts.length; i++) {
            if (counts[i] > 0) {
                refusals.merge(filters.get(i).name(), counts[i], Integer::sum);
            }
        }
    }
}
