package dev.portolan.control.raft;

import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;

/**
 * One control node in the Raft membership.
 * @param peer the node's name and peer address
 * @param votes true for a voter; false for a learner, which is promoted once it has caught up
 * @param disk the ID of the node's data directory, or {@link #UNKNOWN} if it is not recorded yet. A node that returns with another ID has lost its log and vote, so its votes and acknowledgements do not count
 */
public record Member(NodeAddress peer, boolean votes, long disk) {
    public static final long UNKNOWN = 0;

    /**
 * Returns a member of a cluster that is being bootstrapped.
 */
    public static Member founding(NodeAddress peer) {
        return new Member(peer, true, UNKNOWN);
    }

    /**
 * Returns a non-voting member to add to a running cluster.
 */
    public static Member joining(NodeAddress peer) {
        return new Member(peer, false, UNKNOWN);
    }

    public NodeName id() {
        return peer.node();
    }

    /**
 * Returns true if the reported disk ID is this member's, or none is recorded yet.
 */
    boolean isKnownBy(long other) {
        return disk == UNKNOWN || disk == other;
    }
}
