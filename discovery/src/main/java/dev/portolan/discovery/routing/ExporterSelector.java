package dev.portolan.discovery.routing;

import dev.portolan.discovery.member.MemberAvailability;
import dev.portolan.discovery.member.NetworkPaths;
import dev.portolan.discovery.member.SlowStart;
import dev.portolan.discovery.service.ImportedService;
import dev.portolan.discovery.service.ServiceExporter;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.MessageText;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * Orders the member clusters that export a service, and selects the ones for a DNS answer.
 *
 * <p>The order is by health tier, then lowest latency, then most ready endpoints, then name.
 * Latency is rounded to milliseconds so that jitter does not reorder members.
 *
 * <p>To split traffic, queries are spread evenly over ten <i>slots</i>. A member in slow start with
 * a share of three tenths counts as healthy only in slots 0 to 2. Stateless.
 */
public final class ExporterSelector {
    private ExporterSelector() {}

    /**
     * The health of an exporter, best first. An answer uses only the best tier that has an
     * exporter.
     */
    public enum HealthTier {
        /** The member is serving and has ready endpoints. */
        HEALTHY,
        /** The member is healthy, but {@link SlowStart} excludes it from this query's slot. */
        STARTING,
        /** The member's load has reached the spillover threshold. */
        OVERLOADED,
        /** The member, or this service in it, is being drained. */
        DRAINING,
        /** The member is not serving, but its last report had ready endpoints. */
        LAST_KNOWN,
        /** The member's gateway fails the probes from the client's cluster. */
        UNREACHABLE,
        /** The member has no ready endpoint and is never selected. */
        UNUSABLE
    }

    /**
     * An exporter as evaluated for one query.
     *
     * @param latencyMillis the round-trip time from the client's location, if measured
     * @param chosen whether the answer includes this exporter
     */
    public record Candidate(
            ServiceExporter exporter,
            HealthTier tier,
            OptionalDouble latencyMillis,
            boolean chosen) {
        public ClusterName cluster() {
            return exporter.cluster();
        }

        /** Returns a human-readable explanation of this candidate's rank. */
        public String reason() {
            return ExporterSelector.reason(this);
        }
    }

    /** Coprime with the number of slots, so multiplying by it permutes them. */
    private static final int SLOT_STRIDE = 7;

    private static final Comparator<Candidate> BEST_FIRST =
            Comparator.comparing(Candidate::tier)
                    .thenComparingLong(ExporterSelector::roundedLatencyMillis)
                    .thenComparingInt(candidate -> -candidate.exporter().readyEndpointCount())
                    .thenComparing(Candidate::cluster);

    /**
     * Returns all exporters, best first, with the selected ones marked. Falls back to unhealthy
     * tiers, because a possibly stale answer is better than none.
     *
     * @param origin the member from which latency is measured; if empty, latency is ignored
     */
    public static List<Candidate> order(
            ImportedService service,
            Optional<ClusterName> origin,
            NetworkPaths paths,
            RoutingPreference preference) {
        if (service.exporters().size() == 1) { // Fast path for the common case.
            Candidate only = evaluate(service.exporters().getFirst(), origin, paths, preference);
            return List.of(only.tier() == HealthTier.UNUSABLE ? only : markChosen(only));
        }
        List<Candidate> candidates = new ArrayList<>();
        for (ServiceExporter exporter : service.exporters()) {
            candidates.add(evaluate(exporter, origin, paths, preference));
        }
        candidates.sort(BEST_FIRST);
        HealthTier best = candidates.isEmpty() ? HealthTier.UNUSABLE : candidates.getFirst().tier();
        if (best != HealthTier.UNUSABLE) {
            double maxLatencyMillis = maxLatencyMillis(candidates.getFirst(), preference.policy());
            candidates.replaceAll(candidate ->
                    candidate.tier() == best && latencyOf(candidate) <= maxLatencyMillis
                            ? markChosen(candidate)
                            : candidate);
            if (preference.policy() instanceof RoutingPreference.ByFreeCapacity) {
                candidates.addFirst(candidates.remove(indexForSlot(candidates, preference.slot())));
            }
        }
        return List.copyOf(candidates);
    }

    private static double maxLatencyMillis(Candidate nearest, RoutingPreference.Policy policy) {
        return policy instanceof RoutingPreference.Nearest(double margin)
                ? latencyOf(nearest) + margin
                : Double.POSITIVE_INFINITY;
    }

    private static double latencyOf(Candidate candidate) {
        return candidate.latencyMillis().orElse(Double.POSITIVE_INFINITY);
    }

    /**
     * Returns the index of the candidate that comes first in a slot. Chosen candidates get slots in
     * proportion to their free capacity. The stride spreads the low slots, which include members in
     * slow start, over all candidates.
     */
    private static int indexForSlot(List<Candidate> candidates, int slot) {
        double totalWeight =
                candidates.stream().mapToDouble(ExporterSelector::capacityWeight).sum();
        double target =
                (slot * SLOT_STRIDE % SlowStart.FULL_SHARE + 0.5)
                        / SlowStart.FULL_SHARE
                        * totalWeight;
        int index = 0;
        for (double cumulativeWeight = capacityWeight(candidates.getFirst());
                cumulativeWeight < target;
                index++) {
            cumulativeWeight += capacityWeight(candidates.get(index + 1));
        }
        return index;
    }

    private static double capacityWeight(Candidate candidate) {
        ServiceExporter exporter = candidate.exporter();
        int freePercent = Math.max(1, 100 - exporter.availability().loadPercent());
        return candidate.chosen() ? (double) exporter.readyEndpointCount() * freePercent : 0;
    }

    private static Candidate evaluate(
            ServiceExporter exporter,
            Optional<ClusterName> origin,
            NetworkPaths paths,
            RoutingPreference preference) {
        OptionalDouble latency =
                origin.map(from -> paths.latency().between(from, exporter.cluster()))
                        .orElse(OptionalDouble.empty());
        boolean unreachable =
                origin.isPresent() && paths.isUnreachable(origin.get(), exporter.cluster());
        return new Candidate(exporter, tierOf(exporter, unreachable, preference), latency, false);
    }

    private static HealthTier tierOf(
            ServiceExporter exporter, boolean unreachable, RoutingPreference preference) {
        MemberAvailability member = exporter.availability();
        if (exporter.readyEndpointCount() == 0) {
            return HealthTier.UNUSABLE;
        }
        if (unreachable) {
            return HealthTier.UNREACHABLE;
        }
        if (!member.ready()) {
            return HealthTier.LAST_KNOWN;
        }
        if (member.drained() || exporter.drained()) {
            return HealthTier.DRAINING;
        }
        if (member.loadPercent() >= preference.spillPercent()) {
            return HealthTier.OVERLOADED;
        }
        return preference.slot() < exporter.shareTenths()
                ? HealthTier.HEALTHY
                : HealthTier.STARTING;
    }

    private static Candidate markChosen(Candidate candidate) {
        return new Candidate(
                candidate.exporter(), candidate.tier(), candidate.latencyMillis(), true);
    }

    private static String reason(Candidate candidate) {
        ServiceExporter exporter = candidate.exporter();
        boolean chosen = candidate.chosen();
        return switch (candidate.tier()) {
            case HEALTHY ->
                    (chosen ? "" : "left out: others are nearer, ")
                            + describeLatency(candidate)
                            + ", "
                            + describeReadiness(exporter);
            case STARTING ->
                    (chosen ? "" : "left out: ")
                            + "in slow start, included in "
                            + exporter.shareTenths()
                            + " of 10 answers, "
                            + describeLatency(candidate);
            case OVERLOADED ->
                    (chosen ? "" : "left out: ")
                            + "overloaded at "
                            + exporter.availability().loadPercent()
                            + "% utilization, "
                            + describeLatency(candidate);
            case DRAINING ->
                    (chosen ? "" : "left out: ")
                            + (exporter.availability().drained()
                                    ? "the member"
                                    : "the service there")
                            + " is drained, "
                            + describeLatency(candidate);
            case LAST_KNOWN ->
                    chosen
                            ? "not Ready, but no other member is healthy; last reported "
                                    + describeReadiness(exporter)
                            : "left out: the member is not Ready";
            case UNREACHABLE ->
                    chosen
                            ? "its gateway cannot be reached from here, but no other member can"
                                    + " take over"
                            : "left out: its gateway cannot be reached from here";
            case UNUSABLE -> "left out: it has no ready endpoint";
        };
    }

    private static String describeLatency(Candidate candidate) {
        return candidate.latencyMillis().isPresent()
                ? Math.round(candidate.latencyMillis().getAsDouble()) + " ms away"
                : "latency unknown";
    }

    private static String describeReadiness(ServiceExporter exporter) {
        return exporter.readyEndpointCount()
                + " of "
                + MessageText.count(exporter.endpoints().size(), "endpoint")
                + " ready";
    }

    private static long roundedLatencyMillis(Candidate candidate) {
        return candidate.latencyMillis().isPresent()
                ? Math.round(candidate.latencyMillis().getAsDouble())
                : Long.MAX_VALUE;
    }
}
