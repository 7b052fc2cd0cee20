package dev.portolan.control.log;

import dev.portolan.control.raft.Members;
import dev.portolan.control.raft.Status;
import dev.portolan.model.control.NodeName;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * The administrative operations of a Raft node: status, membership changes and leadership transfer. Calls block with a timeout. Thread-safe.
 */
public interface Steering {
    /**
 * Returns this node's current view of the cluster.
 */
    Status status();

    /**
 * Proposes a membership change and waits until it is committed.
 * @param next computes the new membership from the leader's status; its exceptions propagate to the caller
 * @return false if nothing changed, for example because this node is not the leader or another change is in progress
 * @throws dev.portolan.model.resource.StoreException {@code AMBIGUOUS} if the change may still take effect
 */
    boolean change(Function<Status, Members> next, Duration patience);

    /**
 * Starts a leadership transfer, which succeeds only if the target catches up in time. Returns false if this node is not the leader or the target is not another voter.
 */
    boolean handOver(NodeName to);

    /**
 * Sends an administrative request to the leader.
 * @return the response, or empty if no other node is known to lead or it does not respond
 */
    Optional<byte[]> askLeader(byte[] question, Duration patience);

    /**
 * Sets the handler for requests that peers send with {@link #askLeader}. The handler may block.
 */
    void answer(Function<byte[], byte[]> answers);
}
