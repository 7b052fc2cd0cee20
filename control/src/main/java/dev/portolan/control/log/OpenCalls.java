package dev.portolan.control.log;

import dev.portolan.control.raft.Position;
import dev.portolan.control.raft.Raft;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The proposals and ReadIndex requests that the leader has accepted but not yet completed. Confined to the Raft thread.
 */
final class OpenCalls {
    private final Raft raft;
    private final List<Input.Propose> proposals = new ArrayList<>();
    private final Deque<Proposed> proposed = new ArrayDeque<>();
    private final Deque<Reading> reading = new ArrayDeque<>();

    /**
 * An entry that this node appended as leader and that awaits commitment.
 */
    private record Proposed(Position position, CompletableFuture<Long> index) {}

    private record Reading(Raft.Ticket ticket, CompletableFuture<Long> index) {}

    OpenCalls(Raft raft) {
        this.raft = raft;
    }

    /**
 * Buffers a proposal until the next {@link #append}.
 */
    void propose(Input.Propose proposal) {
        proposals.add(proposal);
    }

    void read(CompletableFuture<Long> index, long now) {
        raft.read(now)
                .ifPresentOrElse(
                        ticket -> reading.add(new Reading(ticket, index)), () -> refuse(index));
    }

    /**
 * Completes {@code index} once an already appended entry is committed.
 * @param position empty if Raft rejected the entry, which fails the future
 */
    void await(Optional<Position> position, CompletableFuture<Long> index) {
        position.ifPresentOrElse(
                there -> proposed.add(new Proposed(there, index)), () -> refuse(index));
    }

    /**
 * Appends all buffered proposals as one batch.
 */
    void append() {
        if (proposals.isEmpty()) {
            return;
        }
        Optional<Position> first =
                raft.propose(proposals.stream().map(Input.Propose::command).toList());
        for (int i = 0; i < proposals.size(); i++) {
            int after = i;
            await(
                    first.map(position -> new Position(position.index() + after, position.term())),
                    proposals.get(i).index());
        }
        proposals.clear();
    }

    /**
 * Completes committed proposals and confirmed reads, and fails the requests of a lost leadership.
 * @param leads true if this node is the leader of {@code term}
 */
    void answer(long term, boolean leads) {
        while (!proposed.isEmpty()
                && proposed.element().position().term() == term
                && proposed.element().position().index() <= raft.committed()) {
            Proposed done = proposed.remove();
            done.index().complete(done.position().index());
        }
        while (!reading.isEmpty() && raft.isConfirmed(reading.element().ticket())) {
            Reading done = reading.remove();
            done.index().complete(done.ticket().committed().index());
        }
        while (!proposed.isEmpty() && proposed.element().position().term() != term) {
            proposed.remove().index().completeExceptionally(new LostException("a new term has started"));
        }
        while (!reading.isEmpty() && reading.element().ticket().term() != term) {
            refuse(reading.remove().index());
        }
        if (!leads) {
            lose();
        }
    }

    /**
 * Fails every uncommitted proposal and unconfirmed read.
 */
    void lose() {
        while (!proposed.isEmpty()) {
            proposed.remove()
                    .index()
                    .completeExceptionally(new LostException("this node stepped down"));
        }
        while (!reading.isEmpty()) {
            refuse(reading.remove().index());
        }
    }

    private static void refuse(CompletableFuture<Long> index) {
        index.completeExceptionally(new NotLeaderException());
    }
}
