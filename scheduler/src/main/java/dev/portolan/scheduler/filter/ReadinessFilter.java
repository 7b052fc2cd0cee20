package dev.portolan.scheduler.filter;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.scheduler.fleet.Scene;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Rejects new replicas on clusters that are not ready. Existing replicas stay until the toleration of {@code portolan.dev/unreachable} expires, counted from {@link MemberCluster#lostSince}.
 */
public final class ReadinessFilter implements Filter {
    @Override
    public String name() {
        return "readiness";
    }

    @Override
    public void rule(Scene scene, Rulings rulings) {
        for (int cluster : scene.fleet().silent()) {
            boolean stays =
                    leavesAt(scene, cluster)
                            .map(instant -> scene.now().isBefore(instant))
                            .orElse(true);
            rulings.rule(cluster, stays ? Ruling.STAYS : Ruling.LEAVES);
        }
    }

    @Override
    public String refusal(Scene scene, int cluster) {
        MemberCluster member = scene.member(cluster);
        Optional<Instant> since = member.notReadySince();
        if (since.isEmpty()) {
            return member.name() + " has not reported that it is ready";
        }
        String away = member.name() + " has not been ready since " + since.get();
        if (member.lostSince().isEmpty()) {
            return away
                    + member.condition(MemberCluster.SERVING)
                            .map(serving -> "; " + serving.message())
                            .orElse("");
        }
        return leavesAt(scene, cluster)
                .map(instant ->
                        scene.now().isBefore(instant)
                                ? away + "; existing replicas stay until " + instant
                                : away
                                        + ", longer than the "
                                        + limit(scene).orElse(Duration.ZERO).toSeconds()
                                        + " s that are tolerated")
                .orElse(away + "; existing replicas stay");
    }

    private static Optional<Instant> leavesAt(Scene scene, int cluster) {
        return scene.member(cluster).lostSince().flatMap(since -> limit(scene).map(since::plus));
    }

    private static Optional<Duration> limit(Scene scene) {
        return scene.request().policy().spec().unreachableLimit();
    }
}
