package dev.portolan.scheduler.filter;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.ClaimLocations;
import dev.portolan.model.placement.PlacementRequest;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.workload.Workload;
import dev.portolan.scheduler.fleet.Scene;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Keeps a workload with persistent data out of clusters where it would start without that data. Another cluster is allowed only for additional replicas, never as a replacement. This filter reads the results of the others, so it runs last.
 */
public final class VolumeAffinityFilter implements Filter {
    @Override
    public String name() {
        return "volume-affinity";
    }

    @Override
    public void rule(Scene scene, Rulings rulings) {
        PlacementRequest request = scene.request();
        if (!request.staysWithVolumes()) {
            return;
        }
        ClaimLocations claims = request.claims();
        Map<ClusterName, Integer> pinned = new TreeMap<>(request.pinnedByVolumes());
        if (pinned.isEmpty()) {
            claims.shared().values().stream()
                    .flatMap(Set::stream)
                    .filter(claims::admits)
                    .forEach(cluster -> pinned.put(cluster, 0));
        }
        if (pinned.isEmpty()
                ? claims.equals(ClaimLocations.NONE)
                : pinned.keySet().stream().allMatch(claims::admits)
                        && mayExpand(scene, rulings, pinned)) {
            return;
        }
        for (int c = 0; c < scene.size(); c++) {
            ClusterName cluster = scene.member(c).name();
            if (!pinned.containsKey(cluster) || !claims.admits(cluster)) {
                rulings.rule(c, Ruling.BARRED);
            }
        }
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
        ClaimLocations claims = scene.request().claims();
        if (!claims.unlisted().isEmpty()) {
            return "its volumes may be on %s, where there are too many claims to list"
                    .formatted(new TreeSet<>(claims.unlisted()));
        }
        Set<ClusterName> pinned = scene.request().pinnedByVolumes().keySet();
        List<String> places = new ArrayList<>();
        if (!pinned.isEmpty()) {
            places.add(pinned.toString());
        }
        new TreeMap<>(claims.shared())
                .forEach((claim, clusters) -> {
                    if (pinned.isEmpty() || !clusters.containsAll(pinned)) {
                        places.add(new TreeSet<>(clusters) + " (claim " + claim + ")");
                    }
                });
        return "its volumes are on " + String.join(" and ", places);
    }
}
