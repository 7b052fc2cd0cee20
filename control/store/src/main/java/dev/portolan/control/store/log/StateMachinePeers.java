package dev.portolan.control.store.log;

import dev.portolan.model.control.NodeName;

import java.util.List;

/**
 * A side channel from this node's state machine to those of its peers, for example to fetch
 * snapshot data. It bypasses consensus, so a response reflects only that peer's local data. Calls
 * block with a timeout. Thread-safe.
 */
public interface StateMachinePeers {
    /** No peers, for a single node or a state machine without a network. */
    StateMachinePeers NONE =
            new StateMachinePeers() {
                @Override
                public List<NodeName> nodes() {
                    return List.of();
                }

                @Override
                public byte[] query(NodeName node, byte[] request) {
                    throw new IllegalArgumentException("there is no node " + node);
                }
            };

    List<NodeName> nodes();

    /**
     * Calls {@link StateMachine#handleQuery} on another node.
     *
     * @param request at most 1 KiB
     * @return the response, at most 2 MiB
     * @throws dev.portolan.model.resource.StoreException {@code UNAVAILABLE} if the node does not
     *     respond in time
     */
    byte[] query(NodeName node, byte[] request);
}
