package dev.portolan.api.grpc;

import static dev.portolan.api.grpc.ShopDeployments.reference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.portolan.api.Endpoint;
import dev.portolan.api.flow.FlowControl;
import dev.portolan.api.flow.RequestCost;
import dev.portolan.api.flow.RequestPermit;
import dev.portolan.api.flow.ThrottledException;
import dev.portolan.api.flow.UserLimits;
import dev.portolan.api.grpc.v1.ClusterVerdict;
import dev.portolan.api.grpc.v1.ExplainRequest;
import dev.portolan.api.grpc.v1.PlaceRequest;
import dev.portolan.api.grpc.v1.PlaceResponse;
import dev.portolan.api.grpc.v1.PlacementServiceGrpcClient;
import dev.portolan.api.grpc.v1.WatchPlacementsRequest;
import dev.portolan.api.grpc.v1.WatchPlacementsResponse;
import dev.portolan.api.security.BearerTokens;
import dev.portolan.api.security.CertificateAuthority;
import dev.portolan.api.security.Identity;
import dev.portolan.control.MemoryStore;
import dev.portolan.model.fixture.FakeControlCluster;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;

import io.vertx.core.Vertx;
import io.vertx.grpc.client.GrpcClientResponse;
import io.vertx.grpc.common.GrpcStatus;
import io.vertx.grpc.common.ServiceMethod;
import io.vertx.grpc.health.v1.HealthCheckRequest;
import io.vertx.grpc.health.v1.HealthCheckResponse;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

/**
 * Tests the gRPC server's transport, authentication and flow control, with fake placement operations.
 */
final class PlacementServerIT {
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private final Vertx vertx = Vertx.vertx();
    private final CertificateAuthority authority =
            CertificateAuthority.inMemory("test", InstantSource.system());
    private final FakePlacements answers = new FakePlacements();
    private final FlowControl flow =
            new FlowControl(
                    new UserLimits(
                            Duration.ofMillis(100),
                            Duration.ofMinutes(1),
                            1,
                            Duration.ofSeconds(10)));
    private final PlacementServer server;
    private final GrpcCalls calls;

    PlacementServerIT() {
        server = start();
        calls = new GrpcCalls(vertx, authority, server.port());
    }

    private PlacementServer start() {
        return PlacementServer.start(
                vertx,
                Endpoint.of("127.0.0.1", 0, authority)
                        .withFlowControl(flow)
                        .withTokens(
                                new BearerTokens(
                                        Map.of("secret", new Identity("alice", List.of())))),
                new MemoryStore(),
                answers,
                new FakeControlCluster(),
                target -> target.write(0),
                () -> true);
    }

    @AfterEach
    void close() throws Exception {
        calls.close();
        server.close();
        vertx.close().toCompletionStage().toCompletableFuture().get(10, TimeUnit.SECONDS);
    }

    @Test
    void placesADryRunAndTellsWhatEveryClusterSaidWhereThatIsAskedFor() throws Exception {
        PlaceRequest request =
                PlaceRequest.newBuilder()
                        .setManifest("kind: Deployment")
                        .setDryRun(true)
                        .setAllVerdicts(true)
                        .build();
        PlaceResponse response = calls.call(PlacementServiceGrpcClient.Place, request, "secret");

        assertThat(response.getCommitted()).isFalse();
        assertThat(response.getDecision().getClusters(0).getCluster()).isEqualTo("fra");
        assertThat(response.getDecision().getVerdicts(0).getScores(0).getDetail())
                .isEqualTo("11.3 ms to 1 declared clients");
        assertThat(response.getDecision().getVerdictsList())
                .extracting(ClusterVerdict::getCluster)
                .containsExactly("fra", "tyo");
        assertThat(answers.asked()).containsExactly("preview kind: Deployment by alice");

        PlaceResponse brief =
                calls.call(
                        PlacementServiceGrpcClient.Place,
                        request.toBuilder().setAllVerdicts(false).build(),
                        "secret");
        assertThat(brief.getDecision().getVerdictsList())
                .extracting(ClusterVerdict::getCluster)
                .containsExactly("fra");
        assertThat(brief.getDecision().getRefusalsMap()).isEqualTo(Map.of("affinity", 1));
    }

    @Test
    void refusesACallWithoutATokenAndOneWithAnother() throws Exception {
        ExplainRequest request = explain("web");

        assertThat(calls.status(PlacementServiceGrpcClient.Explain, request, ""))
                .isEqualTo(GrpcStatus.UNAUTHENTICATED);
        assertThat(calls.status(PlacementServiceGrpcClient.Explain, request, "guess"))
                .isEqualTo(GrpcStatus.UNAUTHENTICATED);
        assertThat(answers.asked()).isEmpty();
    }

    @Test
    void tellsWhyTheAnswerIsNo() throws Exception {
        GrpcClientResponse<?, ?> response =
                calls.respond(PlacementServiceGrpcClient.Explain, explain("nobody"), "secret");

        assertThat(GrpcCalls.end(response)).isEqualTo(GrpcStatus.NOT_FOUND);
        assertThat(response.statusMessage()).isEqualTo("deployment/nobody has no placement");
        assertThat(
                        calls.status(
                                PlacementServiceGrpcClient.Place,
                                PlaceRequest.getDefaultInstance(),
                                "secret"))
                .isEqualTo(GrpcStatus.INVALID_ARGUMENT);
        assertThat(
                        calls.status(
                                PlacementServiceGrpcClient.Explain,
                                ExplainRequest.getDefaultInstance(),
                                "secret"))
                .isEqualTo(GrpcStatus.INVALID_ARGUMENT);
    }

    @Test
    void streamsDecisionsUntilTheWatchEndsAndSaysWhy() throws Exception {
        List<WatchPlacementsResponse> seen = new CopyOnWriteArrayList<>();
        List<GrpcStatus> ends = new CopyOnWriteArrayList<>();
        GrpcClientResponse<WatchPlacementsRequest, WatchPlacementsResponse> response =
                calls.respond(
                        PlacementServiceGrpcClient.WatchPlacements,
                        WatchPlacementsRequest.newBuilder()
                                .setNamespace("shop")
                                .setFromRevision(7)
                                .build(),
                        "secret");
        response.handler(seen::add);
        response.endHandler(end -> ends.add(response.status()));
        await().atMost(PATIENCE).until(() -> answers.watcher().isPresent());
        assertThat(answers.asked()).containsExactly("watch shop from Optional[7]");

        answers.watcher()
                .orElseThrow()
                .onDecision(FakePlacements.document(), false, new Revision(8));
        answers.watcher()
                .orElseThrow()
                .onDecision(FakePlacements.document(), true, new Revision(9));
        await().atMost(PATIENCE).until(() -> seen.size() == 2);
        assertThat(seen)
                .extracting(
                        WatchPlacementsResponse::getChange, WatchPlacementsResponse::getRevision)
                .containsExactly(
                        org.assertj.core.groups.Tuple.tuple(
                                WatchPlacementsResponse.Change.CHANGE_PUT, 8L),
                        org.assertj.core.groups.Tuple.tuple(
                                WatchPlacementsResponse.Change.CHANGE_REMOVED, 9L));

        answers.watcher()
                .orElseThrow()
                .onEnd(new StoreException(StoreException.Reason.EXPIRED, "gone"));
        await().atMost(PATIENCE).until(() -> ends.equals(List.of(GrpcStatus.OUT_OF_RANGE)));
        assertThat(answers.isClosed()).isTrue();
    }

    @Test
    void keepsTheCallersDeadline() throws Exception {
        long start = System.nanoTime();
        assertThat(
                        calls.statusWithin(
                                Duration.ofMillis(300),
                                PlacementServiceGrpcClient.Explain,
                                explain("slow"),
                                "secret"))
                .isEqualTo(GrpcStatus.DEADLINE_EXCEEDED);
        assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(FakePlacements.SLOW);

        answers.hurry();
        assertThat(calls.call(PlacementServiceGrpcClient.Explain, explain("web"), "secret"))
                .isNotNull();
    }

    @Test
    void answersHealthToEverybody() throws Exception {
        ServiceMethod<HealthCheckResponse, HealthCheckRequest> check =
                GrpcCalls.method(
                        "grpc.health.v1.Health", "Check", HealthCheckResponse.newBuilder());

        assertThat(
                        calls.call(
                                        check,
                                        HealthCheckRequest.newBuilder()
                                                .setService(
                                                        "portolan.placement.v1.PlacementService")
                                                .build(),
                                        "")
                                .getStatus())
                .isEqualTo(HealthCheckResponse.ServingStatus.SERVING);
    }

    @Test
    void refusesACallerBeyondItsShare() throws Exception {
        try (RequestPermit permit = alicesPermit()) {
            permit.execute(() -> {
                RequestCost.chargeWrite(() -> 1L << 30);
                return true;
            });
        }
        GrpcClientResponse<?, ?> response =
                calls.respond(PlacementServiceGrpcClient.Explain, explain("web"), "secret");
        assertThat(GrpcCalls.end(response)).isEqualTo(GrpcStatus.RESOURCE_EXHAUSTED);
        assertThat(response.headers().get("grpc-retry-pushback-ms")).matches("\\d+000");
        assertThat(answers.asked()).isEmpty();
    }

    @Test
    void boundsWatchesAndReleasesEndedCalls() throws Exception {
        var request = WatchPlacementsRequest.getDefaultInstance();
        var first = calls.open(PlacementServiceGrpcClient.WatchPlacements, "secret");
        GrpcCalls.get(first.send(request));
        assertThat(calls.status(PlacementServiceGrpcClient.WatchPlacements, request, "secret"))
                .isEqualTo(GrpcStatus.RESOURCE_EXHAUSTED);
        calls.call(PlacementServiceGrpcClient.Explain, explain("web"), "secret");
        first.connection().close();
        awaitAlicesWholeShare();
    }

    private void awaitAlicesWholeShare() {
        await().atMost(PATIENCE)
                .ignoreException(ThrottledException.class)
                .untilAsserted(() -> {
                    try (RequestPermit permit = alicesPermit()) {
                        permit.startWatch();
                        permit.receive(16 << 20);
                    }
                });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void releasesACancelledOrExpiredWatchWhileItsConnectionStaysOpen(boolean expires)
            throws Exception {
        calls.call(PlacementServiceGrpcClient.Explain, explain("web"), "secret");
        var watch = calls.open(PlacementServiceGrpcClient.WatchPlacements, "secret");
        var request = WatchPlacementsRequest.getDefaultInstance();
        if (expires) {
            watch.timeout(300, TimeUnit.MILLISECONDS);
            GrpcCalls.get(watch.send(request).compose(GrpcClientResponse::end).otherwiseEmpty());
        } else {
            GrpcCalls.get(watch.send(request));
            watch.cancel();
        }
        awaitAlicesWholeShare();
    }

    @Test
    void refusesCompressedAndRepeatedMessages() throws Exception {
        var compressed = calls.open(PlacementServiceGrpcClient.Explain, "secret").encoding("gzip");
        assertThat(GrpcCalls.end(GrpcCalls.get(compressed.send(explain("web")))))
                .isEqualTo(GrpcStatus.UNIMPLEMENTED);

        var repeated = calls.open(PlacementServiceGrpcClient.Explain, "secret");
        repeated.write(explain("slow"));
        repeated.end(explain("web"));
        assertThatThrownBy(() -> GrpcCalls.get(repeated.response()))
                .isInstanceOf(ExecutionException.class);
        answers.hurry();
    }

    private RequestPermit alicesPermit() {
        return flow.open(new Identity("alice", List.of()), "").orElseThrow();
    }

    private static ExplainRequest explain(String name) {
        return ExplainRequest.newBuilder().setWorkload(reference(name)).build();
    }
}
