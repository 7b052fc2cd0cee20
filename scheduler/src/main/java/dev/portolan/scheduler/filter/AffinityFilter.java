package dev.portolan.scheduler.filter;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.policy.ClusterAffinity;
import dev.portolan.model.policy.LabelSelector;
import dev.portolan.scheduler.fleet.Scene;

import java.util.BitSet;

/**
 * Enforces the policy's {@code clusterAffinity}: names, exclusions, labels, provider, region and zone.
 */
public final class AffinityFilter implements Filter {
    @Override
    public String name() {
        return "affinity";
    }

    @Override
    public void rule(Scene scene, Rulings rulings) {
        BitSet allowed = scene.fleet().allowed(affinity(scene));
        for (int c = allowed.nextClearBit(0); c < scene.size(); c = allowed.nextClearBit(c + 1)) {
            rulings.rule(c, Ruling.LEAVES);
        }
    }

    @Override
    public String refusal(Scene scene, int cluster) {
        ClusterAffinity affinity = affinity(scene);
        MemberCluster member = scene.member(cluster);
        String policy = scene.request().policy().display();
        if (!affinity.clusterNames().isEmpty()
                && !affinity.clusterNames().contains(member.name())) {
            return policy + " names only " + affinity.clusterNames();
        }
        if (affinity.exclude().contains(member.name())) {
            return policy + " excludes " + member.name();
        }
        if (!affinity.labelSelector().map(s -> s.matches(member.labels())).orElse(true)) {
            return policy + " requires labels " + affinity.labelSelector().map(LabelSelector::display).orElse("") + ", " + member.name() + " has " + member.labels();
        }
        return policy + " requires " + affinity.fieldSelector().map(LabelSelector::display).orElse("") + ", " + member.name() + " is in provider \"" + member.spec().provider() + "\", region \"" + member.spec().region() + "\", zones " + member.spec().zones();
    }

    private static ClusterAffinity affinity(Scene scene) {
        return scene.request().policy().spec().clusterAffinity();
    }
}
