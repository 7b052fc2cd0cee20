package dev.portolan.control.engines.embedded;

import dev.portolan.control.raft.RaftMembership;
import dev.portolan.control.raft.RaftMessage;
import dev.portolan.control.raft.RaftSnapshot;
import dev.portolan.control.raft.RaftStatus;
import dev.portolan.model.control.NodeName;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** An event queued for the {@link RaftLoop}. The futures complete on the Raft thread. */
sealed interface RaftLoopEvent {
    record MessageReceived(NodeName from, RaftMessage message) implements RaftLoopEvent {}

    /** Part of a large message has arrived, which shows that the sender is alive. */
    record PartialMessage(NodeName from) implements RaftLoopEvent {}

    /**
     * A command to append.
     *
     * @param index completes with the entry's index once it is committed
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Propose(byte[] command, CompletableFuture<Long> index) implements RaftLoopEvent {}

    /**
     * A linearizable read.
     *
     * @param index completes with the commit index at the time of the request, once a quorum has
     *     confirmed this node's leadership
     */
    record ReadIndex(CompletableFuture<Long> index) implements RaftLoopEvent {}

    /**
     * A membership change.
     *
     * @param update computes the new membership from the current status
     * @param index completes with the configuration entry's index once it is committed
     */
    record ChangeMembership(
            Function<RaftStatus, RaftMembership> update, CompletableFuture<Long> index)
            implements RaftLoopEvent {}

    /**
     * A leadership transfer.
     *
     * @param started completes with true if this node is the leader and has started the transfer
     */
    record TransferLeadership(NodeName to, CompletableFuture<Boolean> started)
            implements RaftLoopEvent {}

    record GetStatus(CompletableFuture<RaftStatus> status) implements RaftLoopEvent {}

    /** The state machine has been restored from the leader's snapshot. */
    record SnapshotInstalled() implements RaftLoopEvent {}

    /** No peer has supplied the leader's snapshot. The state is unchanged. */
    record SnapshotUnavailable(String reason) implements RaftLoopEvent {}

    /** A snapshot taken on this node is durable. */
    record SnapshotSaved(RaftSnapshot snapshot) implements RaftLoopEvent {}

    /** Wakes the loop so that it rechecks its state. */
    record WakeUp() implements RaftLoopEvent {}
}
