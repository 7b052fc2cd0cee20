package dev.portolan.scheduler.filter;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.workload.WorkloadRef;
import dev.portolan.scheduler.fleet.Scene;

import java.util.Optional;

/**
 * Keeps a Job in the clusters where it has started, since a move would repeat finished work. The
 * Job is free to move if those clusters are lost or cannot run its pods.
 */
public final class StartedJobFilter implements Filter {
    @Override
    public String name() {
        return "started";
    }

    @Override
    public void rule(Scene scene, Rulings rulings) {
        if (startedOn(scene).isEmpty()) {
            return;
        }
        for (int cluster = 0; cluster < scene.size(); cluster++) {
            if (!scene.isAt(cluster)) {
                rulings.rule(cluster, Ruling.STAYS);
            }
        }
    }

    @Override
    public String refusal(Scene scene, int cluster) {
        return startedOn(scene)
                .map(member -> "the Job has started on " + member + " and finishes there")
                .orElse("");
    }

    private static Optional<ClusterName> startedOn(Scene scene) {
        WorkloadRef ref = scene.request().workload().ref();
        if (!ref.isBatch() || !ref.kind().equals("Job")) {
            return Optional.empty();
        }
        return scene.request().current().stream()
                .flatMap(placement -> placement.status().clusters().stream())
                .filter(seen -> seen.applied().isPresent())
                .map(Placement.ClusterStatus::cluster)
                .filter(member -> canFinish(scene, scene.fleet().position(member)))
                .findFirst();
    }

    private static boolean canFinish(Scene scene, int cluster) {
        return cluster >= 0
                && scene.current(cluster) > 0
                && scene.member(cluster).lostSince().isEmpty();
    }
}
