package dev.portolan.control.raft;

import dev.portolan.model.control.NodeName;

import java.util.Optional;

/**
 * An event in a Raft simulation. Each {@link Check} receives all events in order.
 */
sealed interface Fact {
    /**
 * A node persisted its term and vote.
 */
    record Voted(NodeName node, long disk, long term, Optional<NodeName> vote) implements Fact {}

    /**
 * A node won an election.
 */
    record Leads(NodeName node, long term, Log log) implements Fact {}

    /**
 * A node appended an entry to its log.
 */
    record Appended(NodeName node, Position before, Entry entry) implements Fact {}

    /**
 * A node learned that an entry is committed.
 * @param term the node's term at that time
 */
    record Committed(NodeName node, long term, Entry entry) implements Fact {}

    /**
 * A node applied the log up to an index.
 * @param state a hash of the resulting state
 */
    record Applied(NodeName node, long index, long state) implements Fact {}

    /**
 * A client's command was acknowledged.
 */
    record Acknowledged(Position command) implements Fact {}

    record ReadBegun(long read) implements Fact {}

    /**
 * A read returned the state at an index.
 */
    record ReadAnswered(long read, long index) implements Fact {}

    /**
 * A node sent a message.
 */
    record Said(NodeName node, boolean isExcluded, Message message) implements Fact {}

    /**
 * All members have applied the log up to an index.
 */
    record Settled(long index) implements Fact {}
}
