package dev.portolan.replication.agent;

import com.google.common.collect.Comparators;

import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.HostRequest;
import dev.portolan.model.volume.VolumeGroupHost;
import dev.portolan.model.volume.VolumeGroupStatus;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The rules by which the nodes of a member agree on the host of a volume group: the one node that
 * keeps its ledger and generations, and writes its status. The host follows the group's pods. Each
 * change is a compare-and-swap on the status. Pure.
 */
final class HostElection {
    /** The outage after which a host is replaced although its generations are lost with it. */
    static final Duration ABANDON_AFTER = Duration.ofMinutes(5);

    private HostElection() {}

    /**
     * Returns the status that a node other than the host should write, or empty if there is nothing
     * to do.
     *
     * @param self the node, as a request for the group
     * @param hasPods whether pods on this node use the group's claims
     * @param hostDownSince the time since which the host's node has not been Ready
     */
    static Optional<VolumeGroupStatus> decide(
            VolumeGroupStatus status,
            HostRequest self,
            boolean hasPods,
            Optional<Instant> hostDownSince,
            Instant now) {
        VolumeGroupHost host = status.host();
        if (host.node().isEmpty()) {
            return Optional.of(moved(status, self, Generation.NONE));
        }
        if (hostDownSince.filter(since -> mayTakeOver(host, since, now)).isPresent()) {
            return Optional.of(
                    moved(status, self, highestPossibleGeneration(status, now))
                            .withGeneration(Epoch.NONE, Generation.NONE, Optional.empty(), false));
        }
        Optional<HostRequest> request =
                hasPods
                        ? Optional.of(self)
                        : host.request().filter(other -> !other.node().equals(self.node()));
        return request.equals(host.request())
                ? Optional.empty()
                : Optional.of(status.withHost(host.withRequest(request)));
    }

    /**
     * A writer's node may still run its pods and renew the lease, so it is replaced only when an
     * administrator has given it up. Any other host gets time to return, because it may hold the
     * only replica.
     */
    private static boolean mayTakeOver(VolumeGroupHost host, Instant downSince, Instant now) {
        return host.writer().equals(Epoch.NONE)
                ? downSince.plus(ABANDON_AFTER).isBefore(now)
                : downSince.equals(MemberVolumeApi.NODE_GONE);
    }

    /**
     * Returns the status that makes another node the host.
     *
     * @param usedGenerations the highest number that the old host may have given to a snapshot
     */
    static VolumeGroupStatus moved(
            VolumeGroupStatus status, HostRequest to, Generation usedGenerations) {
        VolumeGroupHost host = status.host();
        Generation used = Comparators.max(usedGenerations, host.usedGenerations());
        VolumeGroupHost next =
                host.with()
                        .node(to.node())
                        .address(to.address())
                        .unguarded(to.unguarded())
                        .usedGenerations(used)
                        .request(Optional.empty())
                        .snapshots(Optional.empty())
                        .build();
        return status.withWritable(false).withHost(next);
    }

    /** A lost writer may have sent snapshots that it never reported, at most one per second. */
    private static Generation highestPossibleGeneration(VolumeGroupStatus status, Instant now) {
        if (status.host().writer().equals(Epoch.NONE)) {
            return Generation.NONE;
        }
        long unreported =
                status.cutTime()
                        .map(time -> Duration.between(time, now).abs())
                        .orElse(Duration.ZERO)
                        .plus(ABANDON_AFTER)
                        .toSeconds();
        return new Generation(
                Math.max(status.generation().value(), status.host().usedGenerations().value())
                        + unreported);
    }
}
