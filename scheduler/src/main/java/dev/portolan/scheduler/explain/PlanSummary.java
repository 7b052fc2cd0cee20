package dev.portolan.scheduler.explain;

import com.google.common.collect.Lists;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.policy.ReplicaRule;
import dev.portolan.model.resource.MessageText;
import dev.portolan.scheduler.divide.ReplicaAllocation;
import dev.portolan.scheduler.filter.ClusterFilter;
import dev.portolan.scheduler.filter.OverrideFilter;
import dev.portolan.scheduler.fleet.ClusterPreferences;
import dev.portolan.scheduler.fleet.SchedulingContext;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.IntPredicate;

/** Describes a scheduling decision as a whole, in one sentence. Immutable. */
public final class PlanSummary {

    private final ClusterRanking ranking;
    private final ReplicaAllocation allocation;
    private final SchedulingContext context;
    private final int replicas;

    /** The rejected clusters by filter, except those that keep the workload anyway. */
    private final Map<ClusterFilter, Integer> exclusions;

    PlanSummary(ClusterRanking ranking, ReplicaAllocation allocation) {
        this.ranking = ranking;
        this.allocation = allocation;
        this.context = ranking.context();
        this.replicas = context.request().workload().replicas();
        this.exclusions = ranking.filterResults().countRejections(c -> !allocation.isChosen(c));
    }

    String describe(List<ClusterReplicas> clusters) {
        StringJoiner text = new StringJoiner("; ");
        if (allocation.withheld() > 0) {
            text.add(
                    explainAllOrNothing()
                            + ", but only "
                            + allocation.withheld()
                            + " can be placed");
        } else if (clusters.isEmpty()) {
            text.add(
                    context.clusterCount() == 0 ? "there are no clusters" : explainUnschedulable());
        } else {
            text.add(describeShares(clusters));
            for (int c : allocation.chosen()) {
                if (replicasOnNewNodes(c) > 0) {
                    text.add(
                            context.member(c).name()
                                    + " has to add nodes for "
                                    + MessageText.count(replicasOnNewNodes(c), "replica"));
                }
            }
            if (allocation.unplaced() > 0) {
                text.add(
                        MessageText.count(allocation.unplaced(), "replica is", "replicas are")
                                + " unplaced");
            }
            explainMaximums().ifPresent(text::add);
        }
        if (!allocation.ordinalsNote().isEmpty()) {
            text.add(allocation.ordinalsNote());
        }
        if (allocation.blockedByQuota() > 0) {
            text.add(explainQuota());
        }
        exclusions.forEach((filter, count) ->
                text.add(
                        MessageText.count(count, "cluster is", "clusters are")
                                + " excluded "
                                + filter.summarizeRejections(context)));
        firstOverrideFailure().ifPresent(text::add);
        return text.toString();
    }

    /** Names the clusters that exceed their maximum, or else those that have reached it. */
    private Optional<String> explainMaximums() {
        if (!context.request().policy().spec().replicas().hasBounds()) {
            return Optional.empty();
        }
        ClusterPreferences bounds = context.preferences();
        List<ClusterName> above = chosenWhere(c -> allocation.share(c) > bounds.max(c));
        if (!above.isEmpty()) {
            return Optional.of(
                    "running replicas exceed the policy's max on "
                            + MessageText.list(above)
                            + ", because they cannot move");
        }
        return Optional.of(chosenWhere(c -> allocation.share(c) == bounds.max(c)))
                .filter(full -> !full.isEmpty())
                .map(full -> "the policy's max allows no more on " + MessageText.list(full));
    }

    private List<ClusterName> chosenWhere(IntPredicate condition) {
        return Arrays.stream(allocation.chosen())
                .filter(condition)
                .mapToObj(c -> context.member(c).name())
                .toList();
    }

    String explainAllOrNothing() {
        return (replicas == 1 ? "all" : "all " + replicas)
                + " replicas are required (allOrNothing)";
    }

    /** A member that has a copy reports the failure itself, so it counts only if replicas wait. */
    private Optional<String> firstOverrideFailure() {
        return context.demands().overridden().stream()
                .filter(c -> ranking.filterResults().rejectedBy(c) instanceof OverrideFilter)
                .filter(c -> !allocation.isChosen(c) || allocation.unplaced() > 0)
                .min(Integer::compare)
                .flatMap(c -> context.demands().on(c).failure());
    }

    private String explainUnschedulable() {
        Set<ClusterFilter> visited = new HashSet<>();
        for (int c = 0; c < context.clusterCount(); c++) {
            ClusterFilter filter = ranking.filterResults().rejectedBy(c);
            String waitReason =
                    filter != null && visited.add(filter) ? filter.waitReason(context) : "";
            if (!waitReason.isEmpty()) {
                return waitReason;
            }
        }
        return "fits nowhere";
    }

    /** Returns {@link dev.portolan.model.placement.Plan#refusals}. */
    Map<String, Integer> refusals() {
        Map<String, Integer> refusals = new HashMap<>();
        exclusions.forEach((filter, count) -> refusals.merge(filter.name(), count, Integer::sum));
        return refusals;
    }

    private String describeShares(List<ClusterReplicas> clusters) {
        if (!context.demands().hasReplicas()) {
            return "propagated to "
                    + MessageText.list(Lists.transform(clusters, ClusterReplicas::cluster));
        }
        String count = MessageText.count(replicas, "replica");
        if (clusters.size() == 1 && clusters.getFirst().replicas() == replicas) {
            return count + " on " + clusters.getFirst().cluster();
        }
        return count
                + describeMode()
                + ": "
                + MessageText.list(
                        Lists.transform(
                                clusters, share -> share.replicas() + " on " + share.cluster()));
    }

    private String describeMode() {
        ReplicaRule rule = context.request().policy().spec().replicas();
        if (rule.mode() == ReplicaRule.Mode.Duplicate) {
            return context.demands().countsDiffer()
                    ? " for each cluster, unless overridden"
                    : " for each cluster";
        }
        return switch (rule.division()) {
            case Weighted -> ", divided by weight";
            case Capacity -> ", divided by free capacity";
            case KubeFed -> ", divided as in KubeFed";
            case Pack -> ", packed into few clusters";
            case Even -> ", divided evenly";
        };
    }

    /** Describes the limiting quota and how many of the desired replicas it admits. */
    String explainQuota() {
        int wanted = allocation.placed() + allocation.withheld() + allocation.blockedByQuota();
        return context.quota().explainLimit(Math.max(replicas, wanted));
    }

    /** Returns {@link dev.portolan.model.placement.Plan#awaitingNodes}. */
    List<ClusterName> awaitingNodes() {
        return chosenWhere(c -> replicasOnNewNodes(c) > 0);
    }

    /**
     * Returns the part of a share that fits only on nodes that an autoscaler has to add. Pods that
     * have a node need none, even if other workloads' pending pods leave no room on paper.
     */
    int replicasOnNewNodes(int cluster) {
        int placed = Math.min(allocation.share(cluster), context.fit().maxPods(cluster));
        int fitting = context.fit().maxPodsOnExistingNodes(cluster);
        return placed <= fitting
                ? 0
                : Math.max(0, placed - Math.max(fitting, podsOnNodes(cluster)));
    }

    private int podsOnNodes(int cluster) {
        return context.request().current().stream()
                .flatMap(current -> current.status().clusters().stream())
                .filter(report -> report.cluster().equals(context.member(cluster).name()))
                .mapToInt(report ->
                        report.observed().fitCount(context.demands().on(cluster).request()))
                .sum();
    }
}
