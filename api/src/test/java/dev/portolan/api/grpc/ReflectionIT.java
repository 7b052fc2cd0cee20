package dev.portolan.api.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;

import dev.portolan.model.fixture.FakeControlCluster;

import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.common.ServiceMethod;
import io.vertx.grpc.reflection.v1.ServerReflectionRequest;
import io.vertx.grpc.reflection.v1.ServerReflectionResponse;
import io.vertx.grpc.reflection.v1.ServiceResponse;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the gRPC server reflection service.
 */
final class ReflectionIT {
    private static final String PLACEMENT_SERVICE = "portolan.placement.v1.PlacementService";
    private static final ServiceMethod<ServerReflectionResponse, ServerReflectionRequest> REFLECT =
            GrpcCalls.method(
                    "grpc.reflection.v1.ServerReflection",
                    "ServerReflectionInfo",
                    ServerReflectionResponse.newBuilder());

    private final AdministeredServer server =
            new AdministeredServer(new FakeControlCluster(), target -> target.write(0));
    private final GrpcCalls calls = server.calls();

    @AfterEach
    void close() throws Exception {
        server.close();
    }

    @Test
    void listsItsServicesByReflection() throws Exception {
        ServerReflectionResponse answer =
                reflect(ServerReflectionRequest.newBuilder().setListServices("*").build());

        assertThat(answer.getListServicesResponse().getServiceList())
                .extracting(ServiceResponse::getName)
                .contains(
                        PLACEMENT_SERVICE,
                        "grpc.health.v1.Health",
                        "grpc.reflection.v1.ServerReflection");
    }

    @Test
    void describesItsMessagesByReflection() throws Exception {
        ServerReflectionResponse answer =
                reflect(
                        ServerReflectionRequest.newBuilder()
                                .setFileContainingSymbol(PLACEMENT_SERVICE)
                                .build());

        ByteString file = answer.getFileDescriptorResponse().getFileDescriptorProto(0);
        ServiceDescriptor service =
                FileDescriptor.buildFrom(FileDescriptorProto.parseFrom(file), new FileDescriptor[0])
                        .findServiceByName("PlacementService");
        assertThat(service.findMethodByName("WatchPlacements").isServerStreaming()).isTrue();
        assertThat(
                        service.findMethodByName("Place")
                                .getInputType()
                                .findFieldByName("dry_run")
                                .getNumber())
                .isEqualTo(3);
    }

    @Test
    void saysThatASymbolIsNotItsOwn() throws Exception {
        ServerReflectionResponse answer =
                reflect(
                        ServerReflectionRequest.newBuilder()
                                .setFileContainingSymbol("portolan.placement.v1.Nothing")
                                .build());

        assertThat(answer.getErrorResponse().getErrorCode()).isEqualTo(GrpcStatus.NOT_FOUND.code);
    }

    @Test
    void reflectsToKnownCallersOnly() throws Exception {
        assertThat(
                        calls.status(
                                REFLECT,
                                ServerReflectionRequest.newBuilder().setListServices("*").build(),
                                ""))
                .isEqualTo(GrpcStatus.UNAUTHENTICATED);
    }

    private ServerReflectionResponse reflect(ServerReflectionRequest request) throws Exception {
        return calls.call(REFLECT, request, AdministeredServer.ALICE);
    }
}
