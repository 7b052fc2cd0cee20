package dev.portolan.scheduler.explain;

import com.google.common.collect.Lists;
import com.google.common.primitives.Ints;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.policy.PlacementPolicy;
import dev.portolan.model.resource.MessageText;
import dev.portolan.scheduler.divide.ReplicaAllocation;
import dev.portolan.scheduler.filter.ReadinessFilter;
import dev.portolan.scheduler.fleet.SchedulingContext;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Explains why a decision assigns other clusters or counts than the one before. Pure. */
record MoveCauses(ClusterRanking ranking, ReplicaAllocation allocation, Placement before) {
    private static final int MAX_DEPARTURES = 5;

    static String departure(int replicas, ClusterName cluster, String cause) {
        return (replicas == 0
                        ? "the copy leaves"
                        : MessageText.count(replicas, "replica leaves", "replicas leave"))
                + " "
                + cluster
                + ", because "
                + cause;
    }

    /** Returns the causes, or the empty string if the assignment stays. */
    String describe() {
        Map<ClusterName, Integer> earlier = new HashMap<>();
        before.spec().clusters().forEach(share -> earlier.put(share.cluster(), share.replicas()));
        List<Integer> gaining =
                Arrays.stream(allocation.chosen())
                        .filter(c -> allocation.share(c) > earlier.getOrDefault(name(c), -1))
                        .boxed()
                        .toList();
        List<ClusterReplicas> losing =
                before.spec().clusters().stream().filter(this::shrinks).toList();
        if (gaining.isEmpty() && losing.isEmpty()) {
            return "";
        }
        Optional<String> edit = edit();
        List<String> causes = new ArrayList<>(edit.stream().toList());
        for (ClusterReplicas share : losing) {
            if (causes.size() == MAX_DEPARTURES) {
                break;
            }
            int cluster = context().fleet().indexOf(share.cluster());
            int leaving = share.replicas() - (cluster < 0 ? 0 : allocation.share(cluster));
            eviction(cluster, share)
                    .or(() ->
                            edit.isPresent()
                                    ? Optional.empty()
                                    : Optional.of(preference(cluster, gaining)))
                    .ifPresent(cause -> causes.add(departure(leaving, share.cluster(), cause)));
        }
        return causes.isEmpty() ? growth(gaining) : String.join("; ", causes);
    }

    private boolean shrinks(ClusterReplicas share) {
        int cluster = context().fleet().indexOf(share.cluster());
        return cluster < 0
                || !allocation.isChosen(cluster)
                || allocation.share(cluster) < share.replicas();
    }

    /** Returns the user's change that the decision follows, as far as the Placement shows it. */
    private Optional<String> edit() {
        if (!policy().equals(before.spec().policy())) {
            return Optional.of(policy() + " has taken over");
        }
        int replicas = context().request().workload().replicas();
        return replicas == before.spec().replicas() || context().demands().countsDiffer()
                ? Optional.empty()
                : Optional.of(
                        "the workload was scaled from "
                                + before.spec().replicas()
                                + " to "
                                + MessageText.count(replicas, "replica"));
    }

    /** Returns the reason why a cluster cannot keep its share. */
    private Optional<String> eviction(int cluster, ClusterReplicas share) {
        if (cluster < 0) {
            return Optional.of("it is no longer a member");
        }
        if (!ranking.isCandidate(cluster) || Ints.contains(context().stuckClusters(), cluster)) {
            // After a failover, the volumes' filter is stricter than that for readiness.
            boolean hidesOutage =
                    !context().fleet().isReady(cluster)
                            && !(ranking.filterResults().rejectedBy(cluster)
                                    instanceof ReadinessFilter);
            return Optional.of(
                    (hidesOutage ? name(cluster) + " is not ready, and " : "")
                            + ranking.explainRejection(cluster));
        }
        return context().replicasOn(cluster) < share.replicas()
                ? Optional.of("the larger requests do not fit there")
                : ranking.explainIdle(cluster);
    }

    /** Returns the reason why replicas leave a cluster that could keep them. */
    private String preference(int cluster, List<Integer> gaining) {
        if (gaining.isEmpty()) {
            return policy() + " no longer asks for as many there";
        }
        int best = Collections.max(gaining, Comparator.comparingDouble(ranking::totalScore));
        PlacementPolicy.Spec policy = context().request().policy().spec();
        if (!allocation.isChosen(cluster)
                && policy.clusterGroups().isEmpty()
                && ranking.totalScore(best) > ranking.totalScore(cluster)) {
            return String.format(
                    Locale.ROOT,
                    "%s scores higher (%.1f against %.1f), mainly for %s",
                    name(best),
                    ranking.totalScore(best),
                    ranking.totalScore(cluster),
                    ranking.largestLead(best, cluster));
        }
        List<Integer> added = gaining.stream().filter(c -> !context().isAssignedTo(c)).toList();
        return added.isEmpty()
                ? "the division of " + policy() + " gives more to " + names(gaining)
                : growth(added);
    }

    private String growth(List<Integer> gaining) {
        if (before.status().unplaced() > 0) {
            return names(gaining) + " can take replicas that had no place";
        }
        return policy()
                + (gaining.stream().allMatch(context()::isAssignedTo)
                        ? " asks for more on "
                        : " can now use ")
                + names(gaining);
    }

    private String names(List<Integer> clusters) {
        return MessageText.list(Lists.transform(clusters, this::name));
    }

    private ClusterName name(int cluster) {
        return context().member(cluster).name();
    }

    private String policy() {
        return context().request().policy().display();
    }

    private SchedulingContext context() {
        return ranking.context();
    }
}
