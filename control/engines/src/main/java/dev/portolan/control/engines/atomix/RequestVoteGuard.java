package dev.portolan.control.engines.atomix;

import io.atomix.protocols.raft.protocol.RaftResponse;
import io.atomix.protocols.raft.protocol.VoteRequest;
import io.atomix.protocols.raft.protocol.VoteResponse;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Intercepts Atomix's RequestVote traffic, and persists every vote before it is granted, including
 * a candidate's vote for itself.
 */
final class RequestVoteGuard {
    private final AtomixVoteFile voteFile;

    RequestVoteGuard(AtomixVoteFile voteFile) {
        this.voteFile = voteFile;
    }

    /**
     * Persists this node's vote for itself before it requests votes.
     *
     * @return false if it has already voted for another candidate
     */
    boolean tryVoteForSelf(VoteRequest request) {
        return voteFile.tryVote(request.term(), request.candidate().id());
    }

    /**
     * Wraps the server's RequestVote handler, and turns a second vote in the same term into a
     * denial.
     */
    Function<VoteRequest, CompletableFuture<VoteResponse>> wrap(
            Function<VoteRequest, CompletableFuture<VoteResponse>> handler) {
        return request ->
                handler.apply(request)
                        .thenApply(response ->
                                !response.voted()
                                                || voteFile.tryVote(
                                                        request.term(), request.candidate().id())
                                        ? response
                                        : denyVote(response));
    }

    private static VoteResponse denyVote(VoteResponse response) {
        return VoteResponse.builder()
                .withStatus(RaftResponse.Status.OK)
                .withTerm(response.term())
                .withVoted(false)
                .build();
    }
}
