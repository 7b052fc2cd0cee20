package dev.portolan.scheduler.filter;

import dev.portolan.model.placement.RelatedWorkload;
import dev.portolan.model.policy.WorkloadAffinityTerm;
import dev.portolan.model.workload.Workload;
import dev.portolan.scheduler.fleet.NeighbourLocations;
import dev.portolan.scheduler.fleet.SchedulingContext;

import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;

/**
 * Enforces the required terms of {@code workloadAffinity}: a workload runs only in failure domains
 * where a matching workload has replicas. If there are none, a workload that matches its own term
 * may go anywhere; any other waits, and keeps its running replicas.
 *
 * <p>A domain that the matching workloads must also leave, such as a drained cluster, does not
 * count; otherwise each would wait there for the other to move first. This filter therefore runs
 * after the cluster affinity, taint and readiness filters. If the affinity is mutual, a workload is
 * never evicted to follow the others.
 */
public final class WorkloadAffinityFilter implements ClusterFilter {
    @Override
    public String name() {
        return "workload-affinity";
    }

    @Override
    public void apply(SchedulingContext context, FilterResults results) {
        List<WorkloadAffinityTerm> terms = terms(context);
        if (terms.isEmpty()) {
            return;
        }
        BitSet allowed = new BitSet();
        BitSet allowedForOtherPolicies = new BitSet();
        for (int c = 0; c < context.clusterCount(); c++) {
            boolean keeps = results.get(c).keepsReplicas();
            allowed.set(c, keeps);
            allowedForOtherPolicies.set(
                    c, keeps || results.rejectedBy(c) instanceof ClusterAffinityFilter);
        }
        terms.forEach(term -> applyTerm(term, context, allowed, allowedForOtherPolicies, results));
    }

    /**
     * @param allowed the clusters where workloads of this policy may stay
     * @param allowedForOtherPolicies the clusters where workloads of other policies may stay
     */
    private static void applyTerm(
            WorkloadAffinityTerm term,
            SchedulingContext context,
            BitSet allowed,
            BitSet allowedForOtherPolicies,
            FilterResults results) {
        NeighbourLocations locations = NeighbourLocations.of(context, term);
        int[] domainOf = locations.domainOf();
        BitSet domains = new BitSet();
        IntPredicate isViable = domainsOf(allowed, domainOf)::get;
        IntPredicate isViableForOtherPolicies = domainsOf(allowedForOtherPolicies, domainOf)::get;
        String policy = context.request().policy().display();
        for (RelatedWorkload neighbour : locations.neighbours()) {
            locations.addDomains(
                    neighbour,
                    neighbour.policy().equals(policy) ? isViable : isViableForOtherPolicies,
                    domains);
        }
        boolean noMatch = domains.isEmpty();
        if (matchesSelf(term, context)) {
            if (noMatch) {
                return;
            }
            for (int c = 0; c < domainOf.length; c++) {
                if (context.replicasOn(c) > 0) {
                    domains.set(domainOf[c]);
                }
            }
        }
        boolean allFollowThisWorkload =
                locations.neighbours().stream().allMatch(RelatedWorkload::requiresColocation);
        FilterResult result =
                noMatch || allFollowThisWorkload ? FilterResult.KEEP_ONLY : FilterResult.EVICT;
        for (int c = 0; c < domainOf.length; c++) {
            if (!domains.get(domainOf[c])) {
                results.reject(c, result);
            }
        }
    }

    private static BitSet domainsOf(BitSet clusters, int[] domainOf) {
        BitSet domains = new BitSet();
        clusters.stream().forEach(cluster -> domains.set(domainOf[cluster]));
        return domains;
    }

    @Override
    public String summarizeRejections(SchedulingContext context) {
        return "by the policy's workloadAffinity";
    }

    @Override
    public String explainRejection(SchedulingContext context, int cluster) {
        List<WorkloadAffinityTerm> terms = terms(context);
        WorkloadAffinityTerm unmetTerm =
                terms.stream()
                        .filter(term ->
                                NeighbourLocations.of(context, term)
                                        .describeColocated(cluster)
                                        .isEmpty())
                        .findFirst()
                        .orElse(terms.getFirst());
        NeighbourLocations locations = NeighbourLocations.of(context, unmetTerm);
        return locations
                .describeFirst()
                .map(location ->
                        "no workload with "
                                + unmetTerm.display()
                                + " runs "
                                + locations.describeDomain(cluster)
                                + ", as "
                                + context.request().policy().display()
                                + " requires; "
                                + location)
                .orElseGet(() -> describeWait(unmetTerm));
    }

    @Override
    public String waitReason(SchedulingContext context) {
        return terms(context).stream()
                .filter(term ->
                        !matchesSelf(term, context)
                                && NeighbourLocations.of(context, term).neighbours().isEmpty())
                .findFirst()
                .map(WorkloadAffinityFilter::describeWait)
                .orElse("");
    }

    private static String describeWait(WorkloadAffinityTerm term) {
        return "waits for a workload with " + term.display() + ", but none is running";
    }

    /** Returns true if the term matches the workload being scheduled. */
    private static boolean matchesSelf(WorkloadAffinityTerm term, SchedulingContext context) {
        Workload workload = context.request().workload();
        return term.matches(
                workload.ref().namespace(), workload.ref().namespace(), workload.labels());
    }

    private static List<WorkloadAffinityTerm> terms(SchedulingContext context) {
        return context.request().workload().request().pods() == 0
                ? List.of()
                : context.request().policy().spec().workloadAffinity().required();
    }
}
