package dev.portolan.control.engines;

import dev.portolan.model.control.ControlCluster;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;

import java.util.Optional;

/**
 * A read-only view of the control nodes, for the Atomix engine, whose membership is fixed by
 * configuration. Refuses all changes.
 */
record StaticControlCluster(ControlOptions options, Leadership leadership)
        implements ControlCluster {
    private static final Refused REFUSED =
            new Refused(
                    Refused.Reason.UNSAFE,
                    "the atomix engine cannot add or remove nodes: they are fixed by control.peers."
                            + " To change them, restore a backup on all nodes");

    @Override
    public String engine() {
        return "atomix";
    }

    @Override
    public View nodes() {
        return new View(options.nodeId(), options.peers().stream().map(this::node).toList());
    }

    @Override
    public Outcome add(NodeAddress node) {
        return REFUSED;
    }

    @Override
    public Outcome remove(NodeName node, boolean force) {
        return REFUSED;
    }

    @Override
    public Outcome transferLeadership(Optional<NodeName> target) {
        return new Refused(
                Refused.Reason.UNSAFE,
                "the atomix engine cannot transfer leadership: stop the leader, and the others"
                        + " elect a new one");
    }

    private Node node(NodeAddress peer) {
        boolean isLeader =
                peer.node().equals(options.nodeId()) && leadership.leaderTerm().isPresent();
        return new Node(peer, isLeader ? Role.LEADER : Role.VOTER, Optional.empty());
    }
}
