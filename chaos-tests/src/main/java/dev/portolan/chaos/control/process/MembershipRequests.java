package dev.portolan.chaos.control.process;

import dev.portolan.model.control.ControlCluster;
import dev.portolan.model.control.ControlCluster.Done;
import dev.portolan.model.control.ControlCluster.Outcome;
import dev.portolan.model.control.ControlCluster.Refused;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;

import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Handlers for the membership requests of the {@link LineProtocolServer}. Each returns the response
 * line.
 */
record MembershipRequests(ControlCluster cluster) {
    /**
     * Returns {@code NAME:ROLE} for each node as the leader sees it, or {@code unknown} if the
     * leader's view is unavailable.
     */
    String nodes() {
        ControlCluster.View view = cluster.nodes();
        return view.isFromLeader()
                ? view.nodes().stream()
                        .map(node -> node.address().node() + ":" + node.role())
                        .collect(Collectors.joining(" "))
                : "unknown";
    }

    String add(String name, String host, String port) {
        return format(
                cluster.add(new NodeAddress(new NodeName(name), host, Integer.parseInt(port))));
    }

    String remove(String name) {
        return format(cluster.remove(new NodeName(name), false));
    }

    String transfer(String name) {
        return format(cluster.transferLeadership(Optional.of(new NodeName(name))));
    }

    private static String format(Outcome outcome) {
        return switch (outcome) {
            case Done done -> "done " + done.node();
            case Refused refused -> "refused " + refused.reason() + " " + refused.message();
        };
    }
}
