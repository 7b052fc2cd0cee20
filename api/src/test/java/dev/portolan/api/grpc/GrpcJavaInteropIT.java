package dev.portolan.api.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.InvalidProtocolBufferException;

import dev.portolan.api.grpc.v1.ClusterVerdict;
import dev.portolan.api.grpc.v1.PlaceRequest;
import dev.portolan.api.grpc.v1.PlaceResponse;
import dev.portolan.api.grpc.v1.PlacementDecision;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Tests that the Vert.x-based placement API interoperates with the grpc-java client. */
final class GrpcJavaInteropIT {
    private static final MethodDescriptor<PlaceRequest, PlaceResponse> PLACE =
            MethodDescriptor.<PlaceRequest, PlaceResponse>newBuilder()
                    .setType(MethodDescriptor.MethodType.UNARY)
                    .setFullMethodName("portolan.placement.v1.PlacementService/Place")
                    .setRequestMarshaller(ProtoUtils.marshaller(PlaceRequest.getDefaultInstance()))
                    .setResponseMarshaller(
                            ProtoUtils.marshaller(PlaceResponse.getDefaultInstance()))
                    .build();

    @TempDir private Path directory;

    @Test
    void placesValidManifestAndRejectsInvalidOne() throws Exception {
        try (PlacementApiFixture federation = new PlacementApiFixture(directory)) {
            ManagedChannel channel = channel(federation);
            try {
                PlaceRequest request =
                        PlaceRequest.newBuilder().setManifest(manifest("plain", 2)).build();
                assertThat(place(channel, request).getDecision().getClusters(0).getReplicas())
                        .isEqualTo(2);
                assertThat(place(channel, request).getCommitted()).isTrue();

                assertThatThrownBy(() ->
                                place(
                                        channel,
                                        PlaceRequest.newBuilder()
                                                .setManifest("kind: Nothing")
                                                .build()))
                        .isInstanceOfSatisfying(
                                StatusRuntimeException.class,
                                e ->
                                        assertThat(e.getStatus().getCode())
                                                .isEqualTo(Status.Code.INVALID_ARGUMENT));
            } finally {
                channel.shutdownNow();
                assertThat(channel.awaitTermination(10, TimeUnit.SECONDS)).isTrue();
            }
        }
    }

    @Test
    void capacityErrorCarriesVerdictsInStatusDetails() throws Exception {
        try (PlacementApiFixture federation = new PlacementApiFixture(directory)) {
            ManagedChannel channel = channel(federation);
            try {
                PlaceRequest request =
                        PlaceRequest.newBuilder()
                                .setManifest(manifest("huge", 120))
                                .setAllOrNothing(true)
                                .build();
                assertThatThrownBy(() -> place(channel, request))
                        .isInstanceOfSatisfying(
                                StatusRuntimeException.class, GrpcJavaInteropIT::assertVerdicts);
                assertThat(federation.deployment("huge")).isEmpty();
            } finally {
                channel.shutdownNow();
                assertThat(channel.awaitTermination(10, TimeUnit.SECONDS)).isTrue();
            }
        }
    }

    private static void assertVerdicts(StatusRuntimeException e) {
        assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.RESOURCE_EXHAUSTED);
        com.google.rpc.Status status = StatusProto.fromThrowable(e);
        assertThat(status.getMessage())
                .startsWith("20 of 120 replicas of deployment/huge cannot be placed");
        try {
            PlacementDecision decision = status.getDetails(0).unpack(PlacementDecision.class);
            assertThat(decision.getUnplaced()).isEqualTo(20);
            assertThat(decision.getVerdictsList())
                    .extracting(ClusterVerdict::getCluster)
                    .containsExactly("fra");
        } catch (InvalidProtocolBufferException invalid) {
            throw new AssertionError(invalid);
        }
    }

    private static String manifest(String name, int replicas) {
        return """
        {"apiVersion": "apps/v1", "kind": "Deployment",
         "metadata": {"name": "%1$s", "namespace": "shop"},
         "spec": {"replicas": %2$d, "selector": {"matchLabels": {"app": "%1$s"}},
          "template": {"metadata": {"labels": {"app": "%1$s"}},
           "spec": {"containers": [{"name": "main", "image": "nginx:1.27"}]}}}}
        """
                .formatted(name, replicas);
    }

    private static PlaceResponse place(ManagedChannel channel, PlaceRequest request) {
        return ClientCalls.blockingUnaryCall(
                channel,
                PLACE,
                CallOptions.DEFAULT.withDeadlineAfter(20, TimeUnit.SECONDS),
                request);
    }

    private static ManagedChannel channel(PlacementApiFixture federation) throws Exception {
        Metadata headers = new Metadata();
        headers.put(
                Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER),
                "Bearer " + PlacementApiFixture.ADMIN_TOKEN);
        return NettyChannelBuilder.forAddress("127.0.0.1", federation.port())
                .sslContext(
                        GrpcSslContexts.forClient()
                                .trustManager(
                                        new ByteArrayInputStream(
                                                federation
                                                        .caCertificatePem()
                                                        .getBytes(StandardCharsets.UTF_8)))
                                .build())
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .build();
    }
}
