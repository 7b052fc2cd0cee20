package dev.portolan.replication.recovery;

import dev.portolan.model.volume.Epoch;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides when a volume group's new primary, its only permitted writer, may start writing. Applies
 * after the Lease was sealed: overwritten with the new fencing token (epoch), so that the old
 * primary cannot renew it. The VolumeGroup spec that promotes the new primary is withheld until the
 * last renewal must have expired. Pure.
 */
final class PromotionDecider {
    private final Duration maxClockDrift;

    /**
     * @param maxClockDrift the time by which a lease may appear to last longer on another machine
     */
    PromotionDecider(Duration maxClockDrift) {
        this.maxClockDrift = maxClockDrift;
    }

    GroupDecision decide(GroupState state, VolumeGroupSpecs specs) {
        Duration remaining = remainingLeaseTime(state);
        String cause = state.grant().reason();
        if (remaining.isPositive()) {
            return state.unfenced(
                            state.transitionPhase(),
                            cause
                                    + "; waiting "
                                    + remaining.toMillis()
                                    + " ms for older leases to expire")
                    .prependEffects(specs.updateSecondaries());
        }
        Optional<GroupDecision> failover = FailoverDecider.decideIfPrimaryLost(state);
        if (failover.isPresent()) {
            return failover.get();
        }
        List<ReplicationEffect> effects = new ArrayList<>();
        // Skip an unreachable primary: its current spec is unknown.
        if (state.group().reachable().contains(state.grant().primary())) {
            effects.add(specs.promotePrimary());
        }
        effects.addAll(specs.updateSecondaries());
        return state.fenced(state.transitionPhase(), cause).prependEffects(effects);
    }

    /**
     * Returns the time for which the primary of an older epoch may still write. There is no wait in
     * the first epoch, or if the previous primary has confirmed that it stopped writing.
     */
    private Duration remainingLeaseTime(GroupState state) {
        Epoch epoch = state.grant().epoch();
        boolean isFirstEpoch = epoch.equals(Epoch.NONE.next());
        boolean steppedDown =
                state.group().volumeGroups().values().stream()
                        .flatMap(volumeGroup -> volumeGroup.status().stepDown().stream())
                        .anyMatch(stepDown -> stepDown.epoch().next().equals(epoch));
        if (isFirstEpoch || steppedDown) {
            return Duration.ZERO;
        }
        Duration now = state.context().now().uptime();
        Duration leaseDuration = state.group().lease().orElseThrow().lease().duration();
        return state.timers()
                .sealedSince()
                .orElse(now)
                .plus(leaseDuration)
                .plus(maxClockDrift)
                .minus(now);
    }
}
