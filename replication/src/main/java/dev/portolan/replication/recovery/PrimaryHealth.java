package dev.portolan.replication.recovery;

import dev.portolan.model.cluster.MemberCluster;

import java.time.Duration;

/**
 * Decides whether a volume group's primary is lost, which starts the countdown to a failover. Pure.
 */
final class PrimaryHealth {
    private PrimaryHealth() {}

    /**
     * Follows the member's {@code Serving} condition, not {@code Ready}: a primary whose API server
     * is unreachable renews its lease through its witnesses, and a failover would only lose writes.
     * Such a member must prove its health by delivering snapshots, which it takes only under a
     * lease.
     */
    static boolean isLost(GroupState state) {
        MemberCluster member = state.view().members().get(state.grant().primary());
        if (member == null) {
            return true;
        }
        if (member.isReady()) {
            return false;
        }
        if (member.isServing()) {
            return !deliversSnapshots(state);
        }
        return isGone(member);
    }

    /** A MemberCluster that was created again counts as gone until its member answers. */
    static boolean isGone(MemberCluster member) {
        return member.lostSince().isPresent() || !(member.wasEverReady() || member.isListing());
    }

    private static boolean deliversSnapshots(GroupState state) {
        RecoveryContext context = state.context();
        Duration maxAge = context.policy().rpoDuration().plus(context.leaseTtl());
        return state.group().volumeGroups().values().stream()
                .anyMatch(replica ->
                        GroupState.lagAt(replica, context.now().wall()).compareTo(maxAge) <= 0);
    }
}
