package dev.portolan.control.raft;

import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;

/**
 * One control node in the Raft membership.
 *
 * @param address the node's name and peer address
 * @param isVoter true for a voter; false for a learner, which is promoted once it has caught up
 * @param diskId the ID of the node's data directory, or {@link #UNKNOWN_DISK} if it is not recorded
 *     yet. A node that returns with another ID has lost its log and vote, so its votes and
 *     acknowledgements do not count
 */
public record RaftMember(NodeAddress address, boolean isVoter, long diskId) {
    public static final long UNKNOWN_DISK = 0;

    /** Returns a member of a cluster that is being bootstrapped. */
    public static RaftMember initialVoter(NodeAddress address) {
        return new RaftMember(address, true, UNKNOWN_DISK);
    }

    /** Returns a non-voting member to add to a running cluster. */
    public static RaftMember learner(NodeAddress address) {
        return new RaftMember(address, false, UNKNOWN_DISK);
    }

    public NodeName id() {
        return address.node();
    }

    /** Returns true if the reported disk ID is this member's, or none is recorded yet. */
    boolean matchesDisk(long reportedDiskId) {
        return diskId == UNKNOWN_DISK || diskId == reportedDiskId;
    }
}
