package dev.portolan.replication.status;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.replication.planner.ReplicationPlanner;
import dev.portolan.replication.recovery.GroupDecision;
import dev.portolan.replication.recovery.RecoveryContext;
import dev.portolan.replication.view.ApplicationView;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Computes the condition StorageClassesMapped, which is present, and False, only if a wrong class
 * map leaves too few replicas, or if a replica could not create its claims at a failover. Pure.
 */
final class StorageClassCondition {
    private static final String TYPE = "StorageClassesMapped";

    private StorageClassCondition() {}

    static void update(
            ConditionList conditions, RecoveryContext context, List<GroupDecision> decisions) {
        ApplicationView view = context.view();
        Set<String> problems = new TreeSet<>();
        for (int i = 0; i < view.groups().size(); i++) {
            GroupDecision decision = decisions.get(i);
            Collection<ClusterName> candidates =
                    decision.shortfall().isEmpty() ? decision.replicas() : view.members().keySet();
            for (ClusterName name : candidates) {
                MemberCluster member = view.members().get(name);
                boolean isNeeded = decision.replicas().contains(name) || !view.isGrantedTo(name);
                if (isNeeded && member != null && member.isReady()) {
                    ReplicationPlanner.missingStorageClass(
                                    context.policy(), member, view.groups().get(i).claims())
                            .ifPresent(problem -> problems.add(member.name() + " " + problem));
                }
            }
        }
        if (problems.isEmpty()) {
            conditions.remove(TYPE);
        } else {
            conditions.set(
                    TYPE,
                    false,
                    "StorageClassMissing",
                    String.join("; ", problems)
                            + "; correct storageClassMap in the ReplicationPolicy or"
                            + " storageClasses in the MemberCluster");
        }
    }
}
