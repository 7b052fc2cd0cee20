package dev.portolan.discovery;

import dev.portolan.model.cluster.ClusterName;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;

/**
 * Orders the member clusters that export a service, and selects the ones for a DNS answer.
 * 
 * <p>The order is by health tier, then lowest latency, then most ready endpoints, then name. Latency is rounded to milliseconds so that jitter does not reorder members. Stateless.
 */
public final class EndpointPicker {
    private EndpointPicker() {}

    /**
 * The health of an exporter, best first. An answer uses only the best tier that has an exporter.
 */
    public enum Standing {
        /**
 * The member is serving and has ready endpoints.
 */
        HEALTHY,
        /**
 * The member is healthy, but {@link SlowStart} excludes it from this query's slot.
 */
        STARTING,
        /**
 * The member's load has reached the spillover threshold.
 */
        OVERLOADED,
        /**
 * The member, or this service in it, is being drained.
 */
        DRAINING,
        /**
 * The member is not serving, but its last report had ready endpoints.
 */
        LAST_KNOWN,
        /**
 * The member's gateway fails the probes from the client's cluster.
 */
        UNREACHABLE,
        /**
 * The member has no ready endpoint and is never selected.
 */
        UNUSABLE
    }

    /**
 * An exporter as evaluated for one query.
 * @param distanceMillis the round-trip time from the client's location, if measured
 * @param chosen whether the answer includes this exporter
 */
    public record Candidate(
            Exporter exporter, Standing standing, OptionalDouble distanceMillis, boolean chosen) {
        public ClusterName cluster() {
            return exporter.cluster();
        }

        /**
 * Returns a human-readable explanation of this candidate's rank.
 */
        public String reason() {
            return EndpointPicker.reason(this);
        }
    }

    /**
 * Coprime with the number of slots, so multiplying by it permutes them.
 */
    private static final int SPREADING = 7;

    private static final Comparator<Candidate> ORDER =
            Comparator.comparing(Candidate::standing)
                    .thenComparingLong(EndpointPicker::wholeMillis)
                    .thenComparingInt(candidate -> -candidate.exporter().readyEndpoints())
                    .thenComparing(Candidate::cluster);

    /**
 * Returns all exporters, best first, with the selected ones marked. Falls back to unhealthy tiers, because a possibly stale answer is better than none.
 * @param origin the member from which latency is measured; if empty, latency is ignored
 */
    public static List<Candidate> order(
            ImportedService service,
            Optional<ClusterName> origin,
            Paths paths,
            Preference preference) {
        if (service.exporters().size() == 1) { // Fast path for the common case.
            Candidate only = judge(service.exporters().getFirst(), origin, paths, preference);
            return List.of(only.standing() == Standing.UNUSABLE ? only : chosen(only));
        }
        List<Candidate> candidates = new ArrayList<>();
        for (Exporter exporter : service.exporters()) {
            candidates.add(judge(exporter, origin, paths, preference));
        }
        candidates.sort(ORDER);
        Standing best = candidates.isEmpty() ? Standing.UNUSABLE : candidates.getFirst().standing();
        if (best != Standing.UNUSABLE) {
            double farthest = farthest(candidates.getFirst(), preference.policy());
            candidates.replaceAll(candidate ->
                    candidate.standing() == best && distanceOf(candidate) <= farthest
                            ? chosen(candidate)
                            : candidate);
            if (preference.policy() instanceof Preference.Room) {
                candidates.addFirst(candidates.remove(whoseTurn(candidates, preference.turn())));
            }
        }
        return List.copyOf(candidates);
    }

    private static double farthest(Candidate nearest, Preference.Policy policy) {
        return policy instanceof Preference.Nearest(double margin)
                ? distanceOf(nearest) + margin
                : Double.POSITIVE_INFINITY;
    }

    private static double distanceOf(Candidate candidate) {
        return candidate.distanceMillis().orElse(Double.POSITIVE_INFINITY);
    }

    /**
 * Returns the index of the candidate that comes first in a slot. Chosen candidates get slots in proportion to their free capacity. The stride spreads the low slots, which include members in slow start, over all candidates.
 */
    private static int whoseTurn(List<Candidate> candidates, int turn) {
        double all = candidates.stream().mapToDouble(EndpointPicker::room).sum();
        double at = (turn * SPREADING % SlowStart.FULL + 0.5) / SlowStart.FULL * all;
        int place = 0;
        for (double passed = room(candidates.getFirst()); passed < at; place++) {
            passed += room(candidates.get(place + 1));
        }
        return place;
    }

    private static double room(Candidate candidate) {
        Exporter exporter = candidate.exporter();
        int free = Math.max(1, 100 - exporter.member().load());
        return candidate.chosen() ? (double) exporter.readyEndpoints() * free : 0;
    }

    private static Candidate judge(
            Exporter exporter, Optional<ClusterName> origin, Paths paths, Preference preference) {
        OptionalDouble distance =
                origin.map(from -> paths.latency().between(from, exporter.cluster()))
                        .orElse(OptionalDouble.empty());
        boolean broken = origin.isPresent() && paths.isBroken(origin.get(), exporter.cluster());
        return new Candidate(exporter, standing(exporter, broken, preference), distance, false);
    }

    private static Standing standing(Exporter exporter, boolean broken, Preference preference) {
        Availability member = exporter.member();
        if (exporter.readyEndpoints() == 0) {
            return Standing.UNUSABLE;
        }
        if (broken) {
            return Standing.UNREACHABLE;
        }
        if (!member.ready()) {
            return Standing.LAST_KNOWN;
        }
        if (member.drained() || exporter.drained()) {
            return Standing.DRAINING;
        }
        if (member.load() >= preference.spill()) {
            return Standing.OVERLOADED;
        }
        return preference.turn() < exporter.share() ? Standing.HEALTHY : Standing.STARTING;
    }

    private static Candidate chosen(Candidate candidate) {
        return new Candidate(
                candidate.exporter(), candidate.standing(), candidate.distanceMillis(), true);
    }

    private static String reason(Candidate candidate) {
        Exporter exporter = candidate.exporter();
        boolean chosen = candidate.chosen();
        return switch (candidate.standing()) {
            case HEALTHY ->
                    (chosen ? "" : "left out: others are nearer, ")
                            + distance(candidate)
                            + ", "
                            + ready(exporter);
            case STARTING ->
                    (chosen ? "" : "left out: ") + "in slow start, included in " + exporter.share() + " of 10 answers, " + distance(candidate);
            case OVERLOADED ->
                    (chosen ? "" : "left out: ") + "overloaded at " + exporter.member().load() + "% utilization, " + distance(candidate);
            case DRAINING ->
                    (chosen ? "" : "left out: ")
                            + (exporter.member().drained() ? "the member" : "the service there")
                            + " is drained, "
                            + distance(candidate);
            case LAST_KNOWN ->
                    chosen
                            ? "not Ready, but no other member is healthy; last reported " + ready(exporter)
                            : "left out: the member is not Ready";
            case UNREACHABLE ->
                    chosen
                            ? "its gateway cannot be reached from here, but no other member can"
                                    + " take over"
                            : "left out: its gateway cannot be reached from here";
            case UNUSABLE ->
                    "left out: none of its " + exporter.endpoints().size() + " endpoints is ready";
        };
    }

    private static String distance(Candidate candidate) {
        return candidate.distanceMillis().isPresent()
                ? Math.round(candidate.distanceMillis().getAsDouble()) + " ms away"
                : "latency unknown";
    }

    private static String ready(Exporter exporter) {
        return exporter.readyEndpoints()
                + " of "
                + exporter.endpoints().size()
                + " endpoints ready";
    }

    private static long wholeMillis(Candidate candidate) {
        return candidate.distanceMillis().isPresent()
                ? Math.round(candidate.distanceMillis().getAsDouble())
                : Long.MAX_VALUE;
    }
}
