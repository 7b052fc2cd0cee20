package dev.portolan.chaos.federation;

import dev.portolan.members.MembersOptions;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.WatchEvent;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/** The times in which production has let its leader's lease in a member expire. */
final class LeaseLapses {
    private static final Duration LEASE = MembersOptions.DEFAULTS.heartbeatTimeout();

    private final Map<VirtualMember, Instant> renewals = new HashMap<>();
    private final Map<VirtualMember, Instant> ends = new HashMap<>();
    private final FederationClock clock;

    LeaseLapses(FederationClock clock) {
        this.clock = clock;
    }

    void observe(VirtualMember member, WatchEvent write) {
        if (write.object().key().type().equals(ResourceType.LEASES)) {
            if (!isRecent(renewals, member)) {
                ends.put(member, clock.instant());
            }
            renewals.put(member, clock.instant());
        }
    }

    /** Returns true during a lapse, and for the time that a reader may take to see its end. */
    boolean isRecentIn(VirtualMember member) {
        return !isRecent(renewals, member) || isRecent(ends, member);
    }

    private boolean isRecent(Map<VirtualMember, Instant> times, VirtualMember member) {
        return times.getOrDefault(member, Instant.MIN).plus(LEASE).isAfter(clock.instant());
    }
}
