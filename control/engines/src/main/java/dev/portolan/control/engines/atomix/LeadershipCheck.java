package dev.portolan.control.engines.atomix;

import dev.portolan.control.engines.leader.NotLeaderException;

import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.protocols.raft.protocol.AppendRequest;
import io.atomix.protocols.raft.protocol.RaftResponse;

import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Confirms that this node still leads by sending an empty AppendEntries, which also carries the
 * commit index (Raft paper, section 5.2; dissertation, section 6.4).
 *
 * <p>Replaces Atomix's heartbeat round, which compares millisecond timestamps and resends until the
 * clock advances. Confined to the Raft thread.
 */
final class LeadershipCheck {
    private final RaftContext raft;
    private final long term;

    /**
     * @param term the leader's term; its log must already contain an entry of that term
     */
    LeadershipCheck(RaftContext raft, long term) {
        this.raft = raft;
        this.term = term;
    }

    /**
     * Sends one heartbeat round. The future completes, on any thread, once a quorum has responded
     * in this term, which proves that this node led at the time of the call. Fails without a
     * quorum.
     */
    CompletableFuture<Void> confirm() {
        if (raft.getTerm() != term || !raft.isLeader()) {
            return CompletableFuture.failedFuture(new NotLeaderException());
        }
        var followers = raft.getCluster().getActiveMemberStates();
        QuorumCounter acks = new QuorumCounter(raft.getCluster().getQuorum() - 1, followers.size());
        AppendRequest request =
                AppendRequest.builder()
                        .withTerm(term)
                        .withLeader(raft.getCluster().getMember().memberId())
                        .withPrevLogIndex(raft.getLogWriter().getLastIndex())
                        .withPrevLogTerm(term)
                        .withEntries(List.of())
                        .withCommitIndex(raft.getCommitIndex())
                        .build();
        followers.forEach(follower -> {
            var _ =
                    raft.getProtocol()
                            .append(follower.getMember().memberId(), request)
                            .whenComplete((response, error) ->
                                    // A lagging follower rejects the append, but its response still
                                    // confirms the term.
                                    acks.onResponse(
                                            error == null
                                                    && response.status() == RaftResponse.Status.OK
                                                    && response.term() == term));
        });
        return acks.quorum();
    }
}
