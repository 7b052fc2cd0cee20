package dev.portolan.scheduler.filter;

import dev.portolan.model.placement.Placement;
import dev.portolan.scheduler.fleet.Scene;

import java.util.Optional;

/**
 * Rejects new replicas on clusters where the workload's pods have been pending or refused for too long, regardless of reported capacity. {@link Scene} releases the stuck replicas for rescheduling.
 */
public final class PendingFilter implements Filter {
    @Override
    public String name() {
        return "pending";
    }

    @Override
    public void rule(Scene scene, Rulings rulings) {
        for (int cluster : scene.stuck()) {
            rulings.rule(cluster, Ruling.STAYS);
        }
    }

    @Override
    public String refusal(Scene scene, int cluster) {
        return report(scene, cluster).map(PendingFilter::describe).orElse("");
    }

    private static String describe(Placement.ClusterStatus seen) {
        if (seen.refusal().isPresent()) {
            return seen.cluster() + " refuses its pods: " + seen.refusal().get().message();
        }
        return seen.pending()
                + " of its pods have been pending on "
                + seen.cluster()
                + " since "
                + seen.pendingSince().map(Object::toString).orElse("long ago");
    }

    private static Optional<Placement.ClusterStatus> report(Scene scene, int cluster) {
        return scene.request().current().stream()
                .flatMap(placement -> placement.status().clusters().stream())
                .filter(seen -> seen.cluster().equals(scene.member(cluster).name()))
                .findFirst();
    }
}
