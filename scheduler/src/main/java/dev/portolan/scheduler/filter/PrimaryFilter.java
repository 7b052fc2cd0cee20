package dev.portolan.scheduler.filter;

import dev.portolan.model.placement.VolumePlace;
import dev.portolan.scheduler.fleet.Scene;

import java.util.Optional;

/**
 * Restricts a workload with protected volumes to the cluster that has their primary copy, even if that cluster is down: two writers are worse than none. While there is no primary, replicas stay where they are.
 */
public final class PrimaryFilter implements Filter {
    @Override
    public String name() {
        return "primary";
    }

    @Override
    public void rule(Scene scene, Rulings rulings) {
        if (scene.request().volumes().isEmpty()) {
            return;
        }
        Optional<VolumePlace> primary = primary(scene);
        if (primary.isPresent()) {
            int home = scene.fleet().position(primary.get().cluster());
            ruleOnAllBut(home, scene, rulings, Ruling.BARRED);
        } else if (scene.request().current().isPresent()) {
            ruleOnAllBut(-1, scene, rulings, Ruling.STAYS);
        }
    }

    private static void ruleOnAllBut(int home, Scene scene, Rulings rulings, Ruling ruling) {
        for (int c = 0; c < scene.size(); c++) {
            if (c != home) {
                rulings.rule(c, ruling);
            }
        }
    }

    @Override
    public String refusal(Scene scene, int cluster) {
        return primary(scene)
                .map(place ->
                        "its protected volumes are writable only at their primary on " + place.cluster())
                .orElse(
                        "its protected volumes have no primary; the workload cannot move until one is promoted");
    }

    private static Optional<VolumePlace> primary(Scene scene) {
        return scene.request().volumes().stream().filter(VolumePlace::primary).findFirst();
    }
}
