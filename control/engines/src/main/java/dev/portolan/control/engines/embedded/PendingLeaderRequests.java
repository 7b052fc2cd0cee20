package dev.portolan.control.engines.embedded;

import dev.portolan.control.engines.leader.LeadershipLostException;
import dev.portolan.control.engines.leader.NotLeaderException;
import dev.portolan.control.raft.LogPosition;
import dev.portolan.control.raft.Raft;
import dev.portolan.control.raft.ReadState;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The proposals and ReadIndex requests that the leader has accepted but not yet completed. Confined
 * to the Raft thread.
 */
final class PendingLeaderRequests {
    private final Raft raft;
    private final List<RaftLoopEvent.Propose> batch = new ArrayList<>();
    private final Deque<PendingProposal> uncommitted = new ArrayDeque<>();
    private final Deque<PendingRead> unconfirmedReads = new ArrayDeque<>();

    /** An entry that this node appended as leader and that awaits commitment. */
    private record PendingProposal(LogPosition position, CompletableFuture<Long> index) {}

    private record PendingRead(ReadState readState, CompletableFuture<Long> index) {}

    PendingLeaderRequests(Raft raft) {
        this.raft = raft;
    }

    /** Buffers a proposal until the next {@link #appendBatch}. */
    void propose(RaftLoopEvent.Propose proposal) {
        batch.add(proposal);
    }

    void readIndex(CompletableFuture<Long> index, long now) {
        raft.readIndex(now)
                .ifPresentOrElse(
                        readState -> unconfirmedReads.add(new PendingRead(readState, index)),
                        () -> failNotLeader(index));
    }

    /**
     * Completes {@code index} once an already appended entry is committed.
     *
     * @param position empty if Raft rejected the entry, which fails the future
     */
    void trackCommit(Optional<LogPosition> position, CompletableFuture<Long> index) {
        position.ifPresentOrElse(
                appended -> uncommitted.add(new PendingProposal(appended, index)),
                () -> failNotLeader(index));
    }

    /** Appends all buffered proposals as one batch. */
    void appendBatch() {
        if (batch.isEmpty()) {
            return;
        }
        Optional<LogPosition> first =
                raft.propose(batch.stream().map(RaftLoopEvent.Propose::command).toList());
        for (int i = 0; i < batch.size(); i++) {
            int offset = i;
            trackCommit(
                    first.map(position ->
                            new LogPosition(position.index() + offset, position.term())),
                    batch.get(i).index());
        }
        batch.clear();
    }

    /**
     * Completes committed proposals and confirmed reads, and fails the requests of a lost
     * leadership.
     *
     * @param isLeader true if this node is the leader of {@code term}
     */
    void completeReady(long term, boolean isLeader) {
        while (!uncommitted.isEmpty()
                && uncommitted.element().position().term() == term
                && uncommitted.element().position().index() <= raft.commitIndex()) {
            PendingProposal done = uncommitted.remove();
            done.index().complete(done.position().index());
        }
        while (!unconfirmedReads.isEmpty()
                && raft.isReadConfirmed(unconfirmedReads.element().readState())) {
            PendingRead done = unconfirmedReads.remove();
            done.index().complete(done.readState().commitPosition().index());
        }
        while (!uncommitted.isEmpty() && uncommitted.element().position().term() != term) {
            uncommitted
                    .remove()
                    .index()
                    .completeExceptionally(new LeadershipLostException("a new term has started"));
        }
        while (!unconfirmedReads.isEmpty()
                && unconfirmedReads.element().readState().term() != term) {
            failNotLeader(unconfirmedReads.remove().index());
        }
        if (!isLeader) {
            failAll();
        }
    }

    /** Fails every uncommitted proposal and unconfirmed read. */
    void failAll() {
        while (!uncommitted.isEmpty()) {
            uncommitted
                    .remove()
                    .index()
                    .completeExceptionally(new LeadershipLostException("this node stepped down"));
        }
        while (!unconfirmedReads.isEmpty()) {
            failNotLeader(unconfirmedReads.remove().index());
        }
    }

    private static void failNotLeader(CompletableFuture<Long> index) {
        index.completeExceptionally(new NotLeaderException());
    }
}
