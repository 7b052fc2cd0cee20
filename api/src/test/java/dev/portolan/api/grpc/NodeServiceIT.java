package dev.portolan.api.grpc;

import static dev.portolan.api.grpc.AdministeredServer.ADMIN;
import static dev.portolan.api.grpc.AdministeredServer.ALICE;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.api.grpc.v1.AddNodeRequest;
import dev.portolan.api.grpc.v1.ControlNode;
import dev.portolan.api.grpc.v1.ListNodesRequest;
import dev.portolan.api.grpc.v1.ListNodesResponse;
import dev.portolan.api.grpc.v1.NodeServiceGrpcClient;
import dev.portolan.api.grpc.v1.RemoveNodeRequest;
import dev.portolan.api.grpc.v1.TransferLeadershipRequest;
import dev.portolan.model.control.ControlCluster.Refused.Reason;
import dev.portolan.model.fixture.FakeControlCluster;

import io.vertx.grpc.client.GrpcClientResponse;
import io.vertx.grpc.common.GrpcStatus;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests {@code NodeService} over TLS against a fake control cluster.
 */
final class NodeServiceIT {

    private final FakeControlCluster cluster = new FakeControlCluster();
    private final AdministeredServer server =
            new AdministeredServer(cluster, target -> target.write(0));
    private final GrpcCalls calls = server.calls();

    @AfterEach
    void close() throws Exception {
        server.close();
    }

    @Test
    void listsTheNodesAndHowTheyAreDoing() throws Exception {
        ListNodesResponse response =
                calls.call(
                        NodeServiceGrpcClient.ListNodes,
                        ListNodesRequest.getDefaultInstance(),
                        ADMIN);

        assertThat(response.getSeenBy()).isEqualTo("a");
        assertThat(response.getNodesList())
                .extracting(ControlNode::getRole)
                .containsExactly(
                        ControlNode.Role.ROLE_LEADER,
                        ControlNode.Role.ROLE_VOTER,
                        ControlNode.Role.ROLE_JOINING);
        assertThat(response.getNodes(1).getHost()).isEqualTo("10.0.0.2");
        assertThat(response.getNodes(1).getProgress().getEntriesBehind()).isEqualTo(42);
        assertThat(response.getNodes(1).getProgress().getSilentMillis()).isEqualTo(12_000);
    }

    @Test
    void saysNothingOfProgressThatIsNotKnown() throws Exception {
        cluster.loseLeader();

        ListNodesResponse response =
                calls.call(
                        NodeServiceGrpcClient.ListNodes,
                        ListNodesRequest.getDefaultInstance(),
                        ADMIN);

        assertThat(response.getSeenBy()).isEqualTo("b");
        assertThat(response.getNodesList()).noneMatch(ControlNode::hasProgress);
    }

    @Test
    void changesTheClusterForAdministrators() throws Exception {
        calls.call(NodeServiceGrpcClient.AddNode, add("d", "10.0.0.4", 7443), ADMIN);
        calls.call(
                NodeServiceGrpcClient.RemoveNode,
                RemoveNodeRequest.newBuilder().setName("b").setForce(true).build(),
                ADMIN);
        String leader =
                calls.call(
                                NodeServiceGrpcClient.TransferLeadership,
                                TransferLeadershipRequest.getDefaultInstance(),
                                ADMIN)
                        .getLeader();

        assertThat(leader).isEqualTo("b");
        assertThat(cluster.asked())
                .containsExactly("add d at 10.0.0.4:7443", "remove b by force", "transfer to any");
    }

    @Test
    void changesNothingForOthers() throws Exception {
        AddNodeRequest request = add("d", "10.0.0.4", 7443);

        assertThat(calls.status(NodeServiceGrpcClient.AddNode, request, ALICE))
                .isEqualTo(GrpcStatus.PERMISSION_DENIED);
        assertThat(calls.status(NodeServiceGrpcClient.AddNode, request, ""))
                .isEqualTo(GrpcStatus.UNAUTHENTICATED);
        assertThat(cluster.asked()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "EXISTS, ALREADY_EXISTS",
        "UNKNOWN, NOT_FOUND",
        "BUSY, ABORTED",
        "UNSAFE, FAILED_PRECONDITION"
    })
    void passesOnWhyAChangeIsRefused(Reason reason, GrpcStatus status) throws Exception {
        cluster.refuse(reason, "because");

        GrpcClientResponse<?, ?> response =
                calls.respond(NodeServiceGrpcClient.AddNode, add("d", "10.0.0.4", 7443), ADMIN);

        assertThat(GrpcCalls.end(response)).isEqualTo(status);
        assertThat(response.statusMessage()).isEqualTo("because");
    }

    @ParameterizedTest
    @CsvSource({"'', 10.0.0.4, 7443", "D!, 10.0.0.4, 7443", "d, '', 7443", "d, 10.0.0.4, 0"})
    void refusesWhatIsNoNodeOrAddress(String name, String host, int port) throws Exception {
        assertThat(calls.status(NodeServiceGrpcClient.AddNode, add(name, host, port), ADMIN))
                .isEqualTo(GrpcStatus.INVALID_ARGUMENT);
        assertThat(cluster.asked()).isEmpty();
    }

    private static AddNodeRequest add(String name, String host, int port) {
        return AddNodeRequest.newBuilder().setName(name).setHost(host).setPort(port).build();
    }
}
