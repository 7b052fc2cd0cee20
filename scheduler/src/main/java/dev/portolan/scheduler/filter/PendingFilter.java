package dev.portolan.scheduler.filter;

import dev.portolan.model.placement.Placement;
import dev.portolan.scheduler.fleet.Scene;

import java.util.Optional;

/**
 * Clusters that were given replicas and do not run them: whatever the reports say of their room, no
 * more go there, and those that wait are placed anew.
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
