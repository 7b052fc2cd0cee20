package dev.portolan.control.raft;

import dev.portolan.model.control.NodeName;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The vote tally of one election or PreVote round in which this node is the candidate. */
final class ElectionCampaign {
    private final long term;
    private final boolean isPreVote;

    /**
     * The disk ID of each node that granted its vote. The ID identifies the node's data directory.
     * A vote with another ID than the membership records does not count, because a node that lost
     * its disk could vote twice.
     */
    private final Map<NodeName, Long> grantedVotes = new HashMap<>();

    /** The nodes that responded, with a grant or a rejection. */
    private final Set<NodeName> responded = new HashSet<>();

    /**
     * Starts a tally.
     *
     * @param term the term in which this node would lead
     */
    ElectionCampaign(long term, boolean isPreVote) {
        this.term = term;
        this.isPreVote = isPreVote;
    }

    long term() {
        return term;
    }

    boolean isPreVote() {
        return isPreVote;
    }

    Map<NodeName, Long> grantedVotes() {
        return grantedVotes;
    }

    List<NodeName> unresponsiveVoters(RaftMembership membership) {
        return membership.voters().stream()
                .map(RaftMember::id)
                .filter(id -> !responded.contains(id))
                .toList();
    }

    void recordVote(NodeName from, RaftMessage.RequestVoteResponse vote) {
        responded.add(from);
        if (vote.voteGranted() && vote.preVote() == isPreVote && vote.term() == term) {
            grantedVotes.put(from, vote.diskId());
        }
    }

    /**
     * Returns true if the response denies a real vote in this term, which suggests a rival
     * candidate.
     */
    boolean isRejectedBy(RaftMessage.RequestVoteResponse vote) {
        return !isPreVote && !vote.preVote() && !vote.voteGranted() && vote.term() == term;
    }

    /**
     * Returns true if a quorum has granted its vote. The bootstrap election must be unanimous: a
     * node that lost its disk looks like a new one, and together with another empty node it could
     * otherwise bootstrap the cluster a second time.
     */
    boolean isWon(RaftMembership membership) {
        return membership.hasAllDiskIds()
                ? membership.hasQuorum(this::hasGrantedVote)
                : membership.voters().stream().allMatch(this::hasGrantedVote);
    }

    private boolean hasGrantedVote(RaftMember member) {
        Long diskId = grantedVotes.get(member.id());
        return diskId != null && member.matchesDisk(diskId);
    }
}
