package dev.portolan.scheduler.fleet;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.RelatedWorkload;
import dev.portolan.model.policy.SpreadRule;
import dev.portolan.model.policy.WorkloadAffinityTerm;
import dev.portolan.model.resource.MessageText;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.workload.WorkloadRef;

import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;

/**
 * The failure domains occupied by neighbours: other workloads that affinity or anti-affinity
 * relates to the one being scheduled.
 *
 * @param topologyKey the field or label that defines a domain, as in {@link SpreadRule}
 */
public record NeighbourLocations(
        SchedulingContext context, String topologyKey, List<RelatedWorkload> neighbours) {
    private static final int MAX_LISTED_CLUSTERS = 3;

    /** Returns the locations of the workloads that match a term. */
    public static NeighbourLocations of(SchedulingContext context, WorkloadAffinityTerm term) {
        Namespace namespace = context.request().workload().ref().namespace();
        return new NeighbourLocations(
                context,
                term.topologyKey(),
                context.view().relatedWorkloads().stream()
                        .filter(other ->
                                term.matches(
                                        namespace, other.workload().namespace(), other.labels()))
                        .toList());
    }

    /** Returns the domain of each cluster. */
    public int[] domainOf() {
        return context.fleet().domains(topologyKey);
    }

    /** Returns the domains that contain any of the neighbours. */
    public BitSet domains() {
        BitSet domains = new BitSet();
        neighbours.forEach(relatedWorkload -> addDomains(relatedWorkload, domain -> true, domains));
        return domains;
    }

    /** Adds a neighbour's domains to the set if the predicate accepts them. */
    public void addDomains(RelatedWorkload relatedWorkload, IntPredicate include, BitSet domains) {
        int[] domainOf = domainOf();
        for (ClusterName name : relatedWorkload.clusters()) {
            int cluster = context.fleet().indexOf(name);
            if (cluster >= 0 && include.test(domainOf[cluster])) {
                domains.set(domainOf[cluster]);
            }
        }
    }

    /** Describes a neighbour in the same domain as the cluster, if there is one. */
    public Optional<String> describeColocated(int cluster) {
        int[] domainOf = domainOf();
        for (RelatedWorkload relatedWorkload : neighbours) {
            for (ClusterName name : relatedWorkload.clusters()) {
                int other = context.fleet().indexOf(name);
                if (other >= 0 && domainOf[other] == domainOf[cluster]) {
                    String description =
                            displayName(relatedWorkload.workload()) + " runs on " + name;
                    return Optional.of(
                            other == cluster
                                    ? description
                                    : description + ", " + describeDomain(cluster));
                }
            }
        }
        return Optional.empty();
    }

    /** Returns a phrase such as {@code on fra} or {@code in the same region as fra}. */
    public String describeDomain(int cluster) {
        ClusterName name = context.member(cluster).name();
        return topologyKey.equals(SpreadRule.CLUSTER)
                ? "on " + name
                : "in the same " + topologyKey + " as " + name;
    }

    /** Describes the first neighbour and its clusters, if there is one. */
    public Optional<String> describeFirst() {
        if (neighbours.isEmpty()) {
            return Optional.empty();
        }
        RelatedWorkload first = neighbours.getFirst();
        return Optional.of(
                displayName(first.workload())
                        + " runs on "
                        + MessageText.list(first.clusters(), MAX_LISTED_CLUSTERS));
    }

    /** Returns false for a workload of another namespace, whose names a tenant may not learn. */
    public boolean mayName(WorkloadRef workload) {
        return workload.namespace().equals(context.request().workload().ref().namespace());
    }

    private String displayName(WorkloadRef workload) {
        return mayName(workload) ? workload.toString() : "a workload of another namespace";
    }
}
