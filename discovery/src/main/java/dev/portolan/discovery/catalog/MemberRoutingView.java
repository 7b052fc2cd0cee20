package dev.portolan.discovery.catalog;

import dev.portolan.discovery.client.ClientNetworks;
import dev.portolan.discovery.member.MemberAvailability;
import dev.portolan.discovery.member.NetworkPaths;
import dev.portolan.discovery.member.SlowStart;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.ImmutableCopy;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The state of all member clusters that DNS answers depend on, apart from their services.
 *
 * @param networks maps client addresses to members
 * @param paths latency and reachability between members
 * @param slowStart the traffic ramp for members that start serving
 * @param evaluatedAt the time for which slow-start shares are computed; {@link Instant#MAX} if no
 *     member is in slow start
 */
record MemberRoutingView(
        Map<ClusterName, MemberAvailability> availability,
        ClientNetworks networks,
        NetworkPaths paths,
        SlowStart slowStart,
        Instant evaluatedAt) {
    static final MemberRoutingView NONE =
            new MemberRoutingView(
                    Map.of(), ClientNetworks.NONE, NetworkPaths.NONE, SlowStart.NONE, Instant.MAX);

    MemberRoutingView {
        availability = ImmutableCopy.of(availability);
    }

    /** Returns a member's availability. An unknown member counts as lost. */
    MemberAvailability availability(ClusterName member) {
        return availability.getOrDefault(member, MemberAvailability.LOST);
    }

    /** Returns true if any member may be in slow start. */
    boolean isSlowStartActive() {
        return !evaluatedAt.equals(Instant.MAX);
    }

    MemberRoutingView withTime(Instant time) {
        return time.equals(evaluatedAt)
                ? this
                : new MemberRoutingView(availability, networks, paths, slowStart, time);
    }

    /**
     * Returns the number of answers out of ten that may include the report's member.
     *
     * @param reports the reports of all exporters of the service, including this one
     */
    int shareTenths(MemberServiceReport report, List<MemberServiceReport> reports) {
        if (!isSlowStartActive() || !isServing(report)) {
            return SlowStart.FULL_SHARE;
        }
        List<Optional<Instant>> startTimes = new ArrayList<>();
        for (MemberServiceReport other : reports) {
            if (isServing(other)) {
                startTimes.add(servingSince(other));
            }
        }
        return slowStart.shareTenths(servingSince(report), startTimes, evaluatedAt);
    }

    private boolean isServing(MemberServiceReport report) {
        return availability(report.cluster()).ready()
                && report.endpoints().stream().anyMatch(endpoint -> endpoint.ready());
    }

    private Optional<Instant> servingSince(MemberServiceReport report) {
        return Stream.concat(
                        availability(report.cluster()).servingSince().stream(),
                        report.servingSince().stream())
                .max(Comparator.naturalOrder());
    }
}
