package dev.portolan.api.grpc;

import dev.portolan.api.grpc.v1.AddNodeRequest;
import dev.portolan.api.grpc.v1.ControlNode;
import dev.portolan.api.grpc.v1.NodeProgress;
import dev.portolan.model.control.ControlCluster.Node;
import dev.portolan.model.control.ControlCluster.Refused;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;

import java.util.function.Supplier;

/**
 * Conversions between the control cluster model and the protobuf messages of {@code NodeService}.
 */
final class NodeMessages {
    private NodeMessages() {}

    /**
 * Parses a node name.
 * @throws QueryException if the name is invalid
 */
    static NodeName name(String text) {
        return valid(() -> new NodeName(text));
    }

    /**
 * Returns the address of the node to add.
 * @throws QueryException if the name, host or port is missing or invalid
 */
    static NodeAddress address(AddNodeRequest request) {
        NodeName name = name(request.getName());
        return valid(() -> new NodeAddress(name, request.getHost(), request.getPort()));
    }

    static ControlNode node(Node node) {
        ControlNode.Builder message =
                ControlNode.newBuilder()
                        .setName(node.address().node().value())
                        .setHost(node.address().host())
                        .setPort(node.address().port())
                        .setRole(
                                switch (node.role()) {
                                    case LEADER -> ControlNode.Role.ROLE_LEADER;
                                    case VOTER -> ControlNode.Role.ROLE_VOTER;
                                    case JOINING -> ControlNode.Role.ROLE_JOINING;
                                });
        node.progress()
                .ifPresent(progress ->
                        message.setProgress(
                                NodeProgress.newBuilder()
                                        .setEntriesBehind(progress.behind())
                                        .setSilentMillis(progress.silent().toMillis())));
        return message.build();
    }

    static QueryException refusal(Refused refused) {
        QueryException.Reason reason =
                switch (refused.reason()) {
                    case EXISTS -> QueryException.Reason.EXISTS;
                    case UNKNOWN -> QueryException.Reason.NOT_FOUND;
                    case BUSY -> QueryException.Reason.CONFLICT;
                    case UNSAFE -> QueryException.Reason.UNSAFE;
                };
        return new QueryException(reason, refused.why());
    }

    private static <T> T valid(Supplier<T> made) {
        try {
            return made.get();
        } catch (IllegalArgumentException e) {
            throw new QueryException(QueryException.Reason.INVALID, String.valueOf(e.getMessage()));
        }
    }
}
