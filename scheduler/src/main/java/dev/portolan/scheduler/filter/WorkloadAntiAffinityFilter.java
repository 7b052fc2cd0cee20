package dev.portolan.scheduler.filter;

import dev.portolan.model.placement.RelatedWorkload;
import dev.portolan.model.policy.WorkloadAffinityTerm;
import dev.portolan.scheduler.fleet.NeighbourLocations;
import dev.portolan.scheduler.fleet.SchedulingContext;

import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Enforces required {@code workloadAntiAffinity} in both directions: this workload's terms against
 * others, and their terms against it. If two conflicting workloads already share a failure domain,
 * the one whose policy has the term is evicted.
 */
public final class WorkloadAntiAffinityFilter implements ClusterFilter {
    @Override
    public String name() {
        return "workload-anti-affinity";
    }

    @Override
    public void apply(SchedulingContext context, FilterResults results) {
        if (context.view().relatedWorkloads().isEmpty()) {
            return;
        }
        avoided(context)
                .forEach(locations -> rejectDomains(locations, FilterResult.EVICT, results));
        repelling(context)
                .forEach(locations -> rejectDomains(locations, FilterResult.KEEP_ONLY, results));
    }

    private static void rejectDomains(
            NeighbourLocations locations, FilterResult result, FilterResults results) {
        BitSet domains = locations.domains();
        int[] domainOf = locations.domainOf();
        for (int c = 0; c < domainOf.length; c++) {
            if (domains.get(domainOf[c])) {
                results.reject(c, result);
            }
        }
    }

    @Override
    public String summarizeRejections(SchedulingContext context) {
        return "by an anti-affinity between workloads";
    }

    @Override
    public String explainRejection(SchedulingContext context, int cluster) {
        Optional<String> avoided =
                avoided(context)
                        .flatMap(locations -> locations.describeColocated(cluster).stream())
                        .findFirst()
                        .map(location ->
                                location
                                        + ", which violates the anti-affinity of "
                                        + context.request().policy().display());
        Stream<String> repelled =
                repelling(context)
                        .flatMap(locations -> describeReverseRule(locations, cluster).stream());
        return avoided.or(repelled::findFirst).orElse("");
    }

    private static Optional<String> describeReverseRule(NeighbourLocations locations, int cluster) {
        RelatedWorkload neighbour = locations.neighbours().getFirst();
        String rule =
                locations.mayName(neighbour.workload())
                        ? "the anti-affinity of " + neighbour.policy()
                        : "its anti-affinity";
        return locations
                .describeColocated(cluster)
                .map(location -> location + ", and " + rule + " excludes this workload");
    }

    /** Returns the locations of the matching workloads for each of this policy's terms. */
    private static Stream<NeighbourLocations> avoided(SchedulingContext context) {
        List<WorkloadAffinityTerm> terms =
                context.request().policy().spec().workloadAntiAffinity().required();
        return context.request().workload().request().pods() == 0
                ? Stream.empty()
                : terms.stream().map(term -> NeighbourLocations.of(context, term));
    }

    /** Returns the locations of each workload whose anti-affinity matches this one. */
    private static Stream<NeighbourLocations> repelling(SchedulingContext context) {
        return context.view().relatedWorkloads().stream()
                .flatMap((RelatedWorkload neighbour) ->
                        neighbour.antiAffinityKeys().stream()
                                .map(topologyKey ->
                                        new NeighbourLocations(
                                                context, topologyKey, List.of(neighbour))));
    }
}
