package dev.portolan.scheduler.filter;

import dev.portolan.model.cluster.Taint;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.scheduler.fleet.Scene;

import java.util.Optional;

/**
 * Rejects clusters with taints that the policy does not tolerate. Taints set by an operator have no timestamp, so a toleration's time limit is ignored. {@link ReadinessFilter} handles the unreachable taint.
 */
public final class TaintFilter implements Filter {
    @Override
    public String name() {
        return "taint";
    }

    @Override
    public void rule(Scene scene, Rulings rulings) {
        for (int cluster : scene.fleet().tainted()) {
            worst(scene, cluster)
                    .map(taint ->
                            taint.effect() == Taint.Effect.NoExecute ? Ruling.LEAVES : Ruling.STAYS)
                    .ifPresent(ruling -> rulings.rule(cluster, ruling));
        }
    }

    @Override
    public String refusal(Scene scene, int cluster) {
        return worst(scene, cluster)
                .map(taint ->
                        scene.member(cluster).name()
                                + " has the taint "
                                + print(taint)
                                + ", which "
                                + scene.request().policy().display()
                                + " does not tolerate")
                .orElse("");
    }

    /**
 * Returns the strictest untolerated taint, or the first of equally strict ones.
 */
    private static Optional<Taint> worst(Scene scene, int cluster) {
        PlacementPolicy.Spec policy = scene.request().policy().spec();
        Optional<Taint> worst = Optional.empty();
        for (Taint taint : scene.member(cluster).spec().taints()) {
            boolean tolerated =
                    taint.key().equals(Taint.UNREACHABLE)
                            || policy.tolerations().stream()
                                    .anyMatch(toleration -> toleration.tolerates(taint));
            if (!tolerated
                    && worst.map(known -> taint.effect().compareTo(known.effect()) > 0)
                            .orElse(true)) {
                worst = Optional.of(taint);
            }
        }
        return worst;
    }

    private static String print(Taint taint) {
        return taint.key()
                + (taint.value().isEmpty() ? "" : "=" + taint.value())
                + ":"
                + taint.effect();
    }
}
