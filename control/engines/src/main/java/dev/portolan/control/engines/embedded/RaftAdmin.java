package dev.portolan.control.engines.embedded;

import dev.portolan.control.raft.RaftMembership;
import dev.portolan.control.raft.RaftStatus;
import dev.portolan.model.control.NodeName;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * The administrative operations of a Raft node: status, membership changes and leadership transfer.
 * Calls block with a timeout. Thread-safe.
 */
public interface RaftAdmin {
    /** Returns this node's current view of the cluster. */
    RaftStatus status();

    /**
     * Proposes a membership change and waits until it is committed.
     *
     * @param update computes the new membership from the leader's status; its exceptions propagate
     *     to the caller
     * @return false if nothing changed, for example because this node is not the leader or another
     *     change is in progress
     * @throws dev.portolan.model.resource.StoreException {@code AMBIGUOUS} if the change may still
     *     take effect
     */
    boolean changeMembership(Function<RaftStatus, RaftMembership> update, Duration timeout);

    /**
     * Starts a leadership transfer, which succeeds only if the target catches up in time. Returns
     * false if this node is not the leader or the target is not another voter.
     */
    boolean transferLeadership(NodeName to);

    /**
     * Sends an administrative request to the leader.
     *
     * @return the response, or empty if no other node is known to lead or it does not respond
     */
    Optional<byte[]> forwardToLeader(byte[] request, Duration timeout);

    /**
     * Sets the handler for requests that peers send with {@link #forwardToLeader}. The handler may
     * block.
     */
    void setRequestHandler(Function<byte[], byte[]> handler);
}
