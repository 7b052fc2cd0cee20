package dev.portolan.api.grpc;

import com.google.protobuf.Descriptors;

import dev.portolan.api.grpc.v1.AddNodeRequest;
import dev.portolan.api.grpc.v1.AddNodeResponse;
import dev.portolan.api.grpc.v1.ListNodesResponse;
import dev.portolan.api.grpc.v1.NodeServiceGrpcService;
import dev.portolan.api.grpc.v1.RemoveNodeRequest;
import dev.portolan.api.grpc.v1.RemoveNodeResponse;
import dev.portolan.api.grpc.v1.TransferLeadershipRequest;
import dev.portolan.api.grpc.v1.TransferLeadershipResponse;
import dev.portolan.api.security.Identity;
import dev.portolan.model.control.ControlCluster;
import dev.portolan.model.control.ControlCluster.Done;
import dev.portolan.model.control.ControlCluster.Outcome;
import dev.portolan.model.control.ControlCluster.Refused;
import dev.portolan.model.control.NodeName;

import io.vertx.grpc.common.ServiceName;
import io.vertx.grpc.server.GrpcServer;
import io.vertx.grpc.server.Service;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Optional;
import java.util.function.Supplier;

/**
 * The gRPC {@code NodeService}, which lists control nodes, changes membership and transfers leadership. Every call requires {@code system:masters}, because a membership change can take down the control cluster.
 */
final class NodeGrpcService implements Service {
    private static final Logger LOG = LoggerFactory.getLogger(NodeGrpcService.class);

    private final ControlCluster cluster;
    private final CallThreads calls;

    NodeGrpcService(ControlCluster cluster, CallThreads calls) {
        this.cluster = cluster;
        this.calls = calls;
    }

    @Override
    public ServiceName name() {
        return NodeServiceGrpcService.SERVICE_NAME;
    }

    @Override
    public Descriptors.ServiceDescriptor descriptor() {
        return NodeServiceGrpcService.SERVICE_DESCRIPTOR;
    }

    @Override
    public void bind(GrpcServer server) {
        server.callHandler(
                NodeServiceGrpcService.ListNodes,
                call -> calls.unary(call, (request, identity) -> list(identity)));
        server.callHandler(NodeServiceGrpcService.AddNode, call -> calls.unary(call, this::add));
        server.callHandler(
                NodeServiceGrpcService.RemoveNode, call -> calls.unary(call, this::remove));
        server.callHandler(
                NodeServiceGrpcService.TransferLeadership,
                call -> calls.unary(call, this::transfer));
    }

    private ListNodesResponse list(Identity caller) {
        requireAdministrator(caller, "list");
        ControlCluster.View view = cluster.nodes();
        return ListNodesResponse.newBuilder()
                .setSeenBy(view.seenBy().value())
                .addAllNodes(view.nodes().stream().map(NodeMessages::node).toList())
                .build();
    }

    private AddNodeResponse add(AddNodeRequest request, Identity caller) {
        change("add", caller, () -> cluster.add(NodeMessages.address(request)));
        return AddNodeResponse.getDefaultInstance();
    }

    private RemoveNodeResponse remove(RemoveNodeRequest request, Identity caller) {
        change(
                "remove",
                caller,
                () -> cluster.remove(NodeMessages.name(request.getName()), request.getForce()));
        return RemoveNodeResponse.getDefaultInstance();
    }

    private TransferLeadershipResponse transfer(
            TransferLeadershipRequest request, Identity caller) {
        Optional<String> to = Optional.of(request.getTo()).filter(name -> !name.isEmpty());
        NodeName leader =
                change("transfer", caller, () -> cluster.transfer(to.map(NodeMessages::name)));
        return TransferLeadershipResponse.newBuilder().setLeader(leader.value()).build();
    }

    private static void requireAdministrator(Identity caller, String verb) {
        if (!caller.inAdministratorsGroup()) {
            throw new QueryException(
                    QueryException.Reason.FORBIDDEN,
                    caller.user()
                            + " may not "
                            + verb
                            + " the control cluster's nodes: that needs the group "
                            + Identity.ADMINISTRATORS);
        }
    }

    private static NodeName change(String what, Identity caller, Supplier<Outcome> change) {
        requireAdministrator(caller, "change");
        return switch (change.get()) {
            case Done done -> {
                LOG.info(
                        "event=nodes_changed change={} node={} user=\"{}\"",
                        what,
                        done.node(),
                        caller.user());
                yield done.node();
            }
            case Refused refused -> throw NodeMessages.refusal(refused);
        };
    }
}
