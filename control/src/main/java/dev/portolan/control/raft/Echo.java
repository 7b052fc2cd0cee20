package dev.portolan.control.raft;

import dev.portolan.model.control.NodeName;

import java.util.Optional;

/**
 * An immutable copy of a follower's state that lets any thread respond to heartbeats. A ReadIndex round then does not wait for the follower's {@link Raft} thread.
 * 
 * <p>This is safe because the driver discards the responder before the node sends any message that contradicts it, such as a vote in a later term.
 * @param last the last log entry, which must be durable
 * @param committed this node's commit index
 * @param disk this node's disk ID
 */
public record Echo(NodeName leader, long term, Position last, long committed, long disk) {
    /**
 * Returns the response to a heartbeat that changes nothing, or empty if Raft must process the message.
 */
    public Optional<Message> answer(NodeName from, Message message) {
        return message instanceof Message.Append append
                        && append.entries().isEmpty()
                        && append.term() == term
                        && append.before().equals(last)
                        && append.committed() <= committed
                        && from.equals(leader)
                ? Optional.of(new Message.Appended(term, append.number(), true, last.index(), disk))
                : Optional.empty();
    }

    /**
 * Returns true if this responder is still valid, given the one that Raft would create now.
 */
    public boolean agreesWith(Optional<Echo> now) {
        return now.filter(other -> other.term == term && other.leader.equals(leader)).isPresent();
    }
}
