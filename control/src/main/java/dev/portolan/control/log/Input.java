package dev.portolan.control.log;

import dev.portolan.control.raft.Members;
import dev.portolan.control.raft.Message;
import dev.portolan.control.raft.Snapshot;
import dev.portolan.control.raft.Status;
import dev.portolan.model.control.NodeName;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * An event queued for the {@link RaftLoop}. The futures complete on the Raft thread.
 */
sealed interface Input {
    record Received(NodeName from, Message message) implements Input {}

    /**
 * Part of a large message has arrived, which shows that the sender is alive.
 */
    record Arriving(NodeName from) implements Input {}

    /**
 * A command to append.
 * @param index completes with the entry's index once it is committed
 */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Propose(byte[] command, CompletableFuture<Long> index) implements Input {}

    /**
 * A linearizable read.
 * @param index completes with the commit index at the time of the request, once a quorum has confirmed this node's leadership
 */
    record Read(CompletableFuture<Long> index) implements Input {}

    /**
 * A membership change.
 * @param next computes the new membership from the current status
 * @param index completes with the configuration entry's index once it is committed
 */
    record Change(Function<Status, Members> next, CompletableFuture<Long> index) implements Input {}

    /**
 * A leadership transfer.
 * @param begun completes with true if this node is the leader and has started the transfer
 */
    record HandOver(NodeName to, CompletableFuture<Boolean> begun) implements Input {}

    record Ask(CompletableFuture<Status> status) implements Input {}

    /**
 * The state machine has been restored from the leader's snapshot.
 */
    record Installed() implements Input {}

    /**
 * A snapshot taken on this node is durable.
 */
    record Taken(Snapshot snapshot) implements Input {}

    /**
 * Wakes the loop so that it rechecks its state.
 */
    record Nudge() implements Input {}
}
