package dev.portolan.scheduler;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.policy.ReplicaRule;

import java.util.List;

/**
 * A random test scenario and the plan that the scheduler made for it; the input of the invariant
 * checks.
 */
record ScenarioDecision(RandomPlacementScenario scenario, Plan plan) {
    PlacementPolicy.Spec policy() {
        return scenario.policy().spec();
    }

    List<MemberCluster> members() {
        return scenario.fleet().members();
    }

    boolean isDivided() {
        return scenario.replicas() > 0 && policy().replicas().mode() == ReplicaRule.Mode.Divide;
    }

    /** Returns true if the policy cannot exclude a cluster that passed the filters. */
    boolean isUnrestricted() {
        return policy().clusterGroups().isEmpty()
                && policy().spread().stream().allMatch(rule -> rule.maxGroups() == 0)
                && policy().maxClusters() == 0
                && policy().replicas().perCluster().isEmpty();
    }

    int previousReplicas(MemberCluster member) {
        return scenario.runningOn(member.name().value());
    }

    PlacementVerdict verdict(MemberCluster member) {
        return SchedulerFixture.verdict(plan, member.name().value());
    }

    int share(MemberCluster member) {
        return share(member.name());
    }

    /** Returns the replicas that the plan assigns to a cluster. */
    int share(ClusterName cluster) {
        return plan.clusters().stream()
                .filter(share -> share.cluster().equals(cluster))
                .mapToInt(share -> share.replicas())
                .sum();
    }

    /** Returns the total replicas that the plan assigns. */
    int placed() {
        return plan.clusters().stream().mapToInt(share -> share.replicas()).sum();
    }

    /** Returns true if the spread rules at most bound the number of clusters. */
    boolean boundsOnlyClusters() {
        return policy().spread().stream()
                .allMatch(rule -> rule.topologyKey().equals("cluster") && rule.maxSkew() == 0);
    }
}
