package dev.portolan.scheduler;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.scheduler.divide.Allotment;
import dev.portolan.scheduler.explain.Standings;
import dev.portolan.scheduler.filter.Ruling;
import dev.portolan.scheduler.fleet.Scene;

import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * Divides replicas that are pinned by their volumes. Assigned replicas stay, stopped replicas
 * resume where their volumes are, and only replicas that never had a volume follow the policy's
 * division. For one decision and thread.
 */
final class StatefulDivision {
    private final Standings standings;
    private final Scene scene;
    private final Map<ClusterName, Integer> pinned;
    private final Allotment preferred;
    private final int[] shares;

    /**
     * @param preferred the division that the policy would make without regard to volumes
     */
    StatefulDivision(Standings standings, Allotment preferred) {
        this.standings = standings;
        this.scene = standings.scene();
        this.pinned = scene.request().pinnedByVolumes();
        this.preferred = preferred;
        this.shares = new int[scene.size()];
    }

    /**
     * @param admitted the number of replicas that quotas admit
     */
    Allotment divide(int admitted) {
        keepAssigned();
        scaleDownTo(admitted);
        resumeUpTo(admitted);
        addNew(admitted - pinned.values().stream().mapToInt(Integer::intValue).sum());

        if (scene.request().policy().spec().replicas().allOrNothing()
                && !scene.isPlaced()
                && placed() < scene.request().workload().replicas()) {
            Arrays.fill(shares, 0);
        }

        var result = new Allotment(scene.size());
        int unreachable = 0;
        for (int c = 0; c < shares.length; c++) {
            result.add(c, shares[c]);
            if (!scene.fleet().isReady(c) && !standings.rulings().of(c).keeps()) {
                unreachable += shares[c];
            }
        }
        result.holdBack(preferred.heldBack());
        result.missing(scene.request().workload().replicas() - placed() + unreachable);
        return result;
    }

    /**
 * Reads the placement directly, because the context omits replicas that have been pending too long.
 */
    private void keepAssigned() {
        for (ClusterReplicas share :
                scene.request()
                        .current()
                        .map(placement -> placement.spec().clusters())
                        .orElse(List.of())) {
            int c = scene.fleet().position(share.cluster());
            if (c >= 0 && standings.rulings().of(c) != Ruling.BARRED) {
                shares[c] = share.replicas();
            }
        }
    }

    private void scaleDownTo(int replicas) {
        int excess = placed() - replicas;
        for (int c = 0; c < shares.length && excess > 0; c++) {
            int removed = Math.clamp((long) shares[c] - preferred.share(c), 0, excess);
            shares[c] -= removed;
            excess -= removed;
        }
    }

    private void resumeUpTo(int replicas) {
        int missing = replicas - placed();
        for (int c : standings.ranked()) {
            int possible = Math.min(withVolumes(c), standings.cap(c));
            int resumed = Math.clamp((long) possible - shares[c], 0, missing);
            shares[c] += resumed;
            missing -= resumed;
        }
    }

    private void addNew(int replicas) {
        int maxClusters = scene.request().policy().spec().replicas().maxClusters();
        int clusters = pinned.size();
        int left = Math.max(0, replicas);
        for (int c : standings.ranked()) {
            boolean isNew = withVolumes(c) == 0;
            int added = Math.clamp((long) preferred.share(c) - shares[c], 0, left);
            if (added > 0 && (!isNew || maxClusters == 0 || clusters < maxClusters)) {
                shares[c] += added;
                left -= added;
                clusters += isNew ? 1 : 0;
            }
        }
    }

    private int withVolumes(int cluster) {
        return pinned.getOrDefault(scene.member(cluster).name(), 0);
    }

    private int placed() {
        return Arrays.stream(shares).sum();
    }
}
