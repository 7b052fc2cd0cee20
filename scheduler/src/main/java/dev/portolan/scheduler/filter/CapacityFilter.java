package dev.portolan.scheduler.filter;

import dev.portolan.scheduler.fleet.Scene;

/**
 * Rejects new replicas on clusters that cannot fit the minimum share. Assigned replicas stay, since their capacity is already reserved.
 */
public final class CapacityFilter implements Filter {
    @Override
    public String name() {
        return "capacity";
    }

    @Override
    public void rule(Scene scene, Rulings rulings) {
        int minimum = scene.minimumShare();
        for (int c = 0; c < scene.size(); c++) {
            if (scene.room().fits(c) < minimum) {
                rulings.rule(c, Ruling.STAYS);
            }
        }
    }

    @Override
    public String refusal(Scene scene, int cluster) {
        int fits = scene.room().fits(cluster);
        return fits == 0
                ? scene.room().shortage(cluster)
                : "%s has capacity for %d of the %d pods that the Job runs in parallel"
                        .formatted(scene.member(cluster).name(), fits, scene.minimumShare());
    }
}
