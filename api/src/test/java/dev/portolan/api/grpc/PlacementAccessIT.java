package dev.portolan.api.grpc;

import static dev.portolan.api.grpc.ShopDeployments.deployment;
import static dev.portolan.api.grpc.ShopDeployments.reference;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Empty;
import com.google.protobuf.Message;

import dev.portolan.api.grpc.v1.DrainRequest;
import dev.portolan.api.grpc.v1.ExplainRequest;
import dev.portolan.api.grpc.v1.FollowRequest;
import dev.portolan.api.grpc.v1.ObjectType;
import dev.portolan.api.grpc.v1.PlaceBatchRequest;
import dev.portolan.api.grpc.v1.PlaceRequest;
import dev.portolan.api.grpc.v1.PlacementServiceGrpcClient;
import dev.portolan.api.grpc.v1.RebalanceRequest;
import dev.portolan.api.grpc.v1.ReleaseRequest;
import dev.portolan.api.grpc.v1.ReserveRequest;
import dev.portolan.api.grpc.v1.WatchPlacementsRequest;
import dev.portolan.api.grpc.v1.WhatIfRequest;

import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.common.ServiceMethod;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Tests authentication and authorization of the gRPC APIs.
 */
final class PlacementAccessIT {
    private static RunningPlacements federation;
    private static GrpcCalls calls;

    @BeforeAll
    static void start(@TempDir Path folder) {
        federation = new RunningPlacements(folder);
        calls = federation.calls();
    }

    @AfterAll
    static void stop() throws Exception {
        federation.close();
    }

    @Test
    void callersMayDoWhatKubectlWouldLetThemDo() throws Exception {
        PlaceRequest inShop =
                PlaceRequest.newBuilder().setManifest(deployment("edited", 1)).build();
        assertThat(
                        calls.call(
                                        PlacementServiceGrpcClient.Place,
                                        inShop,
                                        RunningPlacements.EDITOR)
                                .getCommitted())
                .isTrue();
        assertThat(
                        calls.status(
                                PlacementServiceGrpcClient.Place,
                                PlaceRequest.newBuilder()
                                        .setManifest(
                                                deployment("edited", 1).replace("shop", "default"))
                                        .setDryRun(true)
                                        .build(),
                                RunningPlacements.EDITOR))
                .isEqualTo(GrpcStatus.PERMISSION_DENIED);
        assertThat(
                        calls.status(
                                PlacementServiceGrpcClient.WhatIf,
                                WhatIfRequest.getDefaultInstance(),
                                RunningPlacements.EDITOR))
                .isEqualTo(GrpcStatus.PERMISSION_DENIED);
        assertThat(
                        calls.status(
                                PlacementServiceGrpcClient.WatchPlacements,
                                WatchPlacementsRequest.getDefaultInstance(),
                                RunningPlacements.EDITOR))
                .isEqualTo(GrpcStatus.PERMISSION_DENIED);
    }

    @Test
    void saysNothingOfWhatACallerMayNotSee() throws Exception {
        String elsewhere = deployment("secret", 1).replace("shop", "default");
        assertThat(refusal(PlacementServiceGrpcClient.Drain, drain("lon")))
                .isEqualTo(refusal(PlacementServiceGrpcClient.Drain, drain("fra")))
                .isEqualTo(GrpcStatus.PERMISSION_DENIED);
        assertThat(
                        refusal(
                                PlacementServiceGrpcClient.Reserve,
                                ReserveRequest.newBuilder().setManifest(elsewhere).build()))
                .isEqualTo(GrpcStatus.PERMISSION_DENIED);
        assertThat(
                        refusal(
                                PlacementServiceGrpcClient.Release,
                                ReleaseRequest.newBuilder()
                                        .setWorkload(
                                                reference("secret").toBuilder()
                                                        .setNamespace("default"))
                                        .build()))
                .isEqualTo(GrpcStatus.PERMISSION_DENIED);
    }

    @Test
    void refusesAnOversizedBatch() throws Exception {
        PlaceBatchRequest batch =
                PlaceBatchRequest.newBuilder()
                        .setDryRun(true)
                        .addAllManifests(Collections.nCopies(501, "{}"))
                        .build();
        var response =
                calls.respond(
                        PlacementServiceGrpcClient.PlaceBatch, batch, RunningPlacements.EDITOR);
        assertThat(GrpcCalls.end(response)).isEqualTo(GrpcStatus.INVALID_ARGUMENT);
        assertThat(response.statusMessage()).contains("at most 500 manifests");
    }

    /**
     * The methods come from the proto files, so a new one fails here until it checks its caller.
     */
    @ParameterizedTest
    @MethodSource("servedMethods")
    void everyMethodRefusesAUserWithoutRoles(String service, String method) throws Exception {
        for (Message.Builder request : validRequests(method)) {
            assertThat(
                            calls.status(
                                    GrpcCalls.<Message, Empty>method(
                                            service, method, Empty.newBuilder()),
                                    request.build(),
                                    RunningPlacements.NO_ROLES))
                    .as("%s", request)
                    .isEqualTo(GrpcStatus.PERMISSION_DENIED);
        }
    }

    static List<Arguments> servedMethods() throws IOException {
        List<Arguments> methods = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of("src/main/proto"))) {
            // Portolan is the client of the plugin service.
            for (Path file :
                    files.filter(Files::isRegularFile)
                            .filter(path -> !path.endsWith("plugin.proto"))
                            .toList()) {
                Map<String, String> names = new HashMap<>();
                Matcher declaration =
                        Pattern.compile("(?m)^ *(package|service|rpc) ([\\w.]+)")
                                .matcher(Files.readString(file));
                while (declaration.find()) {
                    names.put(declaration.group(1), declaration.group(2));
                    if (declaration.group(1).equals("rpc")) {
                        methods.add(
                                Arguments.of(
                                        names.get("package") + "." + names.get("service"),
                                        names.get("rpc")));
                    }
                }
            }
        }
        return methods;
    }

    private static List<Message.Builder> validRequests(String method) {
        String manifest = deployment("web", 1);
        var workload = reference("web");
        return switch (method) {
            case "Place" ->
                    andAsDryRuns(
                            PlaceRequest.newBuilder().setManifest(manifest),
                            PlaceRequest.newBuilder().setWorkload(workload));
            case "PlaceBatch" ->
                    andAsDryRuns(PlaceBatchRequest.newBuilder().addManifests(manifest));
            case "Rebalance" -> andAsDryRuns(RebalanceRequest.newBuilder());
            case "Reserve" -> List.of(ReserveRequest.newBuilder().setManifest(manifest));
            case "Release" -> List.of(ReleaseRequest.newBuilder().setWorkload(workload));
            case "Explain" -> List.of(ExplainRequest.newBuilder().setWorkload(workload));
            case "Drain" -> List.of(drain("fra").toBuilder());
            case "Follow" ->
                    List.of(
                            FollowRequest.newBuilder()
                                    .addTypes(ObjectType.newBuilder().setPlural("secrets")));
            default -> List.of(Empty.newBuilder());
        };
    }

    private static List<Message.Builder> andAsDryRuns(Message.Builder... requests) {
        return Stream.of(requests)
                .flatMap(request ->
                        Stream.of(
                                request,
                                request.clone()
                                        .setField(
                                                request.getDescriptorForType()
                                                        .findFieldByName("dry_run"),
                                                true)))
                .toList();
    }

    @Test
    void anEmptyBatchCannotStartADryRunWithoutRoles() throws Exception {
        assertThat(
                        calls.status(
                                PlacementServiceGrpcClient.PlaceBatch,
                                PlaceBatchRequest.newBuilder().setDryRun(true).build(),
                                RunningPlacements.NO_ROLES))
                .isEqualTo(GrpcStatus.INVALID_ARGUMENT);
    }

    @Test
    void aPolicyInABatchIsAuthorizedLikeAnyOther() throws Exception {
        String policy =
                """
                apiVersion: portolan.dev/v1alpha1
                kind: PlacementPolicy
                metadata: {name: bindings, namespace: shop}
                spec: {resourceSelectors: [{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding}]}
                """;
        assertThat(
                        refusal(
                                PlacementServiceGrpcClient.PlaceBatch,
                                PlaceBatchRequest.newBuilder().addManifests(policy).build()))
                .isEqualTo(GrpcStatus.PERMISSION_DENIED);
    }

    private static DrainRequest drain(String cluster) {
        return DrainRequest.newBuilder().setCluster(cluster).build();
    }

    private static <Q, A> GrpcStatus refusal(ServiceMethod<A, Q> method, Q request)
            throws Exception {
        return calls.status(method, request, RunningPlacements.EDITOR);
    }

    @Test
    void storesNothingForAStranger() throws Exception {
        assertThat(
                        calls.status(
                                PlacementServiceGrpcClient.Place,
                                PlaceRequest.newBuilder()
                                        .setManifest(deployment("strange", 1))
                                        .build(),
                                ""))
                .isEqualTo(GrpcStatus.UNAUTHENTICATED);
        assertThat(federation.deployment("strange")).isEmpty();
    }

    @Test
    void knowsACallerByItsCertificate() throws Exception {
        try (GrpcCalls certified = federation.callsWithCertificate("bob")) {
            assertThat(
                            certified.status(
                                    PlacementServiceGrpcClient.Explain,
                                    ExplainRequest.newBuilder()
                                            .setWorkload(reference("nobody"))
                                            .build(),
                                    ""))
                    .isEqualTo(GrpcStatus.NOT_FOUND);
        }
    }
}
