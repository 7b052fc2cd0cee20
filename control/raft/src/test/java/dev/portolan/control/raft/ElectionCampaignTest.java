package dev.portolan.control.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.raft.RaftMessage.RequestVoteResponse;
import dev.portolan.model.control.NodeName;

import org.junit.jupiter.api.Test;

/**
 * Tests the vote tally of an election in term 2. A response holds the term, the PreVote flag, the
 * grant and the voter's disk ID. A vote counts only with the recorded disk ID, because a node that
 * lost its disk could vote twice. At bootstrap no IDs are recorded yet, so all nodes must agree.
 */
class ElectionCampaignTest {
    private static final NodeName A = new NodeName("a");
    private static final NodeName B = new NodeName("b");
    private static final NodeName C = new NodeName("c");

    private final ElectionCampaign campaign = new ElectionCampaign(2, false);

    @Test
    void winsWithQuorumOfValidVotes() {
        RaftMembership membership =
                RaftMembership.NONE.with(voter(A, 1)).with(voter(B, 2)).with(voter(C, 3));
        campaign.recordVote(A, new RequestVoteResponse(2, false, true, 1));
        campaign.recordVote(B, new RequestVoteResponse(2, false, false, 2));
        campaign.recordVote(B, new RequestVoteResponse(2, true, true, 2));
        campaign.recordVote(B, new RequestVoteResponse(1, false, true, 2));
        campaign.recordVote(B, new RequestVoteResponse(2, false, true, 7));
        assertThat(campaign.isWon(membership)).isFalse();
        campaign.recordVote(C, new RequestVoteResponse(2, false, true, 3));
        assertThat(campaign.isWon(membership)).isTrue();
    }

    @Test
    void bootstrapElectionMustBeUnanimous() {
        RaftMembership membership =
                RaftMembership.NONE
                        .with(voter(A, RaftMember.UNKNOWN_DISK))
                        .with(voter(B, RaftMember.UNKNOWN_DISK))
                        .with(voter(C, RaftMember.UNKNOWN_DISK));
        campaign.recordVote(A, new RequestVoteResponse(2, false, true, 1));
        campaign.recordVote(B, new RequestVoteResponse(2, false, true, 2));
        assertThat(campaign.isWon(membership)).isFalse();
        campaign.recordVote(C, new RequestVoteResponse(2, false, true, 3));
        assertThat(campaign.isWon(membership)).isTrue();
    }

    @Test
    void reportsUnresponsiveVoters() {
        RaftMembership membership =
                RaftMembership.NONE.with(voter(A, 1)).with(voter(B, 2)).with(voter(C, 3));
        campaign.recordVote(A, new RequestVoteResponse(2, false, true, 1));
        campaign.recordVote(C, new RequestVoteResponse(2, false, false, 3));
        assertThat(campaign.unresponsiveVoters(membership)).containsExactly(B);
    }

    private static RaftMember voter(NodeName id, long diskId) {
        return new RaftMember(SimulatedRaftCluster.address(id), true, diskId);
    }
}
