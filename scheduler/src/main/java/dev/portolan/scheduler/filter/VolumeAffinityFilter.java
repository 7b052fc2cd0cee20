package dev.portolan.scheduler.filter;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.workload.Workload;
import dev.portolan.scheduler.fleet.Scene;

import java.util.Map;
import java.util.TreeMap;

/**
 * Keeps a workload with persistent data out of clusters where it would start without that data.
 * Another cluster is admitted only for additional replicas, never as a replacement. This filter
 * reads the rulings of the others, so it runs last.
 */
public final class VolumeAffinityFilter implements Filter {
    @Override
    public String name() {
        return "volume-affinity";
    }

    @Override
    public void rule(Scene scene, Rulings rulings) {
        PlacementRequest request = scene.request();
        boolean follows = request.followsClaimUsers();
        Map<ClusterName, Integer> pinned =
                follows ? commonToClaimUsers(request) : request.pinnedByVolumes();
        if (pinned.isEmpty() ? !follows : mayExpand(scene, rulings, pinned)) {
            return;
        }
        for (int c = 0; c < scene.size(); c++) {
            if (!pinned.containsKey(scene.member(c).name())) {
                rulings.rule(c, Ruling.BARRED);
            }
        }
    }

    /** Returns the clusters that all other users of the claims have, each with 0 own replicas. */
    private static Map<ClusterName, Integer> commonToClaimUsers(PlacementRequest request) {
        Map<ClusterName, Integer> common = new TreeMap<>();
        request.claimUsers()
                .values()
                .forEach(clusters -> clusters.forEach(name -> common.put(name, 0)));
        request.claimUsers().values().forEach(common.keySet()::retainAll);
        return common;
    }

    private static boolean mayExpand(
            Scene scene, Rulings rulings, Map<ClusterName, Integer> pinned) {
        PlacementPolicy.Spec policy = scene.request().policy().spec();
        Workload workload = scene.request().workload();
        long usable =
                pinned.keySet().stream()
                        .mapToInt(scene.fleet()::position)
                        .filter(c -> c >= 0 && rulings.of(c).keeps())
                        .count();
        if (usable < pinned.size()
                || policy.spread().stream().anyMatch(level -> level.maxGroups() > 0)) {
            return false;
        }
        int maxClusters = policy.replicas().maxClusters();
        return switch (policy.replicas().mode()) {
            // If the policy chooses among clusters, a new copy could displace one that has data.
            case Duplicate -> maxClusters == 0 && policy.clusterGroups().isEmpty();
            case Divide ->
                    (maxClusters == 0 || pinned.size() < maxClusters)
                            && !workload.sharesClaim()
                            && workload.replicas()
                                    > pinned.values().stream().mapToInt(Integer::intValue).sum();
        };
    }

    @Override
    public String refusal(Scene scene, int cluster) {
        return "%s, and it would start without them on %s (volumeAffinity: None in the policy allows that for unprotected volumes)"
                .formatted(awaits(scene), scene.member(cluster).name());
    }

    @Override
    public String awaits(Scene scene) {
        if (scene.request().followsClaimUsers()) {
            return "it shares volumes with " + new TreeMap<>(scene.request().claimUsers());
        }
        return "its volumes are on " + scene.request().pinnedByVolumes().keySet();
    }
}
