package dev.portolan.discovery;

import dev.portolan.model.cluster.ClusterName;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The state of all member clusters that DNS answers depend on, apart from their services.
 * @param networks maps client addresses to members
 * @param paths latency and reachability between members
 * @param slowStart the traffic ramp for members that start serving
 * @param at the time for which slow-start shares are computed; {@link Instant#MAX} if no member is in slow start
 */
record MemberView(
        Map<ClusterName, Availability> availability,
        ClientNetworks networks,
        Paths paths,
        SlowStart slowStart,
        Instant at) {
    static final MemberView NONE =
            new MemberView(Map.of(), ClientNetworks.NONE, Paths.NONE, SlowStart.NONE, Instant.MAX);

    MemberView {
        availability = Map.copyOf(availability);
    }

    /**
 * Returns a member's availability. An unknown member counts as lost.
 */
    Availability availability(ClusterName member) {
        return availability.getOrDefault(member, Availability.LOST);
    }

    /**
 * Returns true if any member may be in slow start.
 */
    boolean isAnybodyStarting() {
        return !at.equals(Instant.MAX);
    }

    MemberView at(Instant time) {
        return time.equals(at)
                ? this
                : new MemberView(availability, networks, paths, slowStart, time);
    }

    /**
 * Returns the number of answers out of ten that may include the report's member.
 * @param all the reports of all exporters of the service, including this one
 */
    int share(Report report, List<Report> all) {
        if (!isAnybodyStarting() || !serves(report)) {
            return SlowStart.FULL;
        }
        List<Optional<Instant>> began = new ArrayList<>();
        for (Report one : all) {
            if (serves(one)) {
                began.add(began(one));
            }
        }
        return slowStart.share(began(report), began, at);
    }

    private boolean serves(Report report) {
        return availability(report.cluster()).ready()
                && report.endpoints().stream().anyMatch(endpoint -> endpoint.ready());
    }

    private Optional<Instant> began(Report report) {
        return Stream.concat(
                        availability(report.cluster()).since().stream(),
                        report.servingSince().stream())
                .max(Comparator.naturalOrder());
    }
}
