package dev.portolan.control.atomix;

import io.atomix.protocols.raft.protocol.RaftResponse;
import io.atomix.protocols.raft.protocol.VoteRequest;
import io.atomix.protocols.raft.protocol.VoteResponse;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Intercepts Atomix's RequestVote traffic, and persists every vote before it is granted, including a candidate's vote for itself.
 */
final class GuardedVotes {
    private final Ballot ballot;

    GuardedVotes(Ballot ballot) {
        this.ballot = ballot;
    }

    /**
 * Persists this node's vote for itself before it requests votes.
 * @return false if it has already voted for another candidate
 */
    boolean mayAsk(VoteRequest request) {
        return ballot.cast(request.term(), request.candidate().id());
    }

    /**
 * Wraps the server's RequestVote handler, and turns a second vote in the same term into a denial.
 */
    Function<VoteRequest, CompletableFuture<VoteResponse>> around(
            Function<VoteRequest, CompletableFuture<VoteResponse>> handler) {
        return request ->
                handler.apply(request)
                        .thenApply(response ->
                                !response.voted()
                                                || ballot.cast(
                                                        request.term(), request.candidate().id())
                                        ? response
                                        : refusal(response));
    }

    private static VoteResponse refusal(VoteResponse response) {
        return VoteResponse.builder()
                .withStatus(RaftResponse.Status.OK)
                .withTerm(response.term())
                .withVoted(false)
                .build();
    }
}
