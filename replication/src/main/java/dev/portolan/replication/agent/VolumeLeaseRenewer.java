package dev.portolan.replication.agent;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.GroupName;
import dev.portolan.model.volume.VolumeGroup.Role;
import dev.portolan.replication.lease.VolumeLease;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Renews the lease of one volume group while this member is its primary, the only member that may
 * write it. Each renewal extends the time for which the gate permits writes. The control cluster
 * deposes a primary by overwriting the Lease with a higher fencing token (epoch). Not thread-safe.
 */
final class VolumeLeaseRenewer {
    private final ClusterName self;
    private final GroupName group;
    private final LeaseApi api;
    private final AgentClock clock;
    private final GroupWriteGate gate;
    private Optional<LeaseApi.VersionedLease> cached = Optional.empty();

    VolumeLeaseRenewer(
            ClusterName self,
            GroupName group,
            LeaseApi api,
            AgentClock clock,
            GroupWriteGate gate) {
        this.self = self;
        this.group = group;
        this.api = api;
        this.clock = clock;
        this.gate = gate;
    }

    /**
     * Renews the lease if this member holds it, with one retry after a conflict.
     *
     * @return the lease's epoch if it is newer than any this member has seen, which means that the
     *     member was deposed
     */
    Optional<Epoch> renew(Duration duration) {
        EpochLedger ledger = gate.fence().ledger();
        if (!ledger.role().equals(Optional.of(Role.Primary))) {
            cached = Optional.empty();
            return Optional.empty();
        }
        for (int attempt = 0; attempt < 2; attempt++) {
            if (cached.isEmpty()) {
                cached = api.find(group);
            }
            if (cached.isEmpty()) {
                return Optional.empty();
            }
            VolumeLease lease = cached.get().lease();
            if (lease.epoch().compareTo(ledger.epochSeen()) > 0) {
                return Optional.of(lease.epoch());
            }
            if (!lease.epoch().equals(ledger.epochSeen())
                    || !lease.holder().equals(self)
                    || !lease.group().equals(group)) {
                cached = Optional.empty();
                return Optional.empty();
            }
            if (tryRenew(cached.get(), ledger.epochSeen(), duration)) {
                return Optional.empty();
            }
        }
        return Optional.empty();
    }

    private boolean tryRenew(LeaseApi.VersionedLease current, Epoch epoch, Duration duration) {
        gate.update(fence -> fence.limitLeaseTo(duration));
        // Read the clocks before sending, so the lease expires here no later than the leader
        // assumes.
        long nanos = clock.nanos().getAsLong();
        Instant wall = clock.wall().instant();
        cached = Optional.empty();
        cached = api.renew(current, new VolumeLease(group, epoch, self, duration));
        if (cached.isPresent()) {
            gate.update(
                    fence -> fence.withRenewal(new WriteFence.Lease(epoch, nanos, wall, duration)));
        }
        return cached.isPresent();
    }
}
