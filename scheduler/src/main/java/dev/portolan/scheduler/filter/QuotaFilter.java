package dev.portolan.scheduler.filter;

import dev.portolan.scheduler.fleet.Allowance;
import dev.portolan.scheduler.fleet.Scene;

/**
 * Rejects new replicas on clusters where the namespace's quotas do not admit the minimum share. Assigned replicas stay.
 */
public final class QuotaFilter implements Filter {
    @Override
    public String name() {
        return "quota";
    }

    @Override
    public void rule(Scene scene, Rulings rulings) {
        Allowance allowance = scene.allowance();
        int minimum = scene.minimumShare();
        for (int c = 0; c < scene.size() && !allowance.isUnlimited(); c++) {
            if (allowance.inAll() < minimum || allowance.on(c) < minimum) {
                rulings.rule(c, Ruling.STAYS);
            }
        }
    }

    @Override
    public String refusal(Scene scene, int cluster) {
        return scene.allowance().refusalOn(cluster, scene.request().workload().replicas());
    }
}
