package dev.portolan.api.grpc;

import static dev.portolan.api.grpc.ShopDeployments.deployment;
import static dev.portolan.api.grpc.ShopDeployments.reference;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.api.grpc.v1.ExplainRequest;
import dev.portolan.api.grpc.v1.ExplainResponse;
import dev.portolan.api.grpc.v1.PlaceBatchRequest;
import dev.portolan.api.grpc.v1.PlaceBatchResponse;
import dev.portolan.api.grpc.v1.PlaceRequest;
import dev.portolan.api.grpc.v1.PlaceResponse;
import dev.portolan.api.grpc.v1.PlacementServiceGrpcClient;
import dev.portolan.api.grpc.v1.ReleaseRequest;
import dev.portolan.api.grpc.v1.ReserveRequest;
import dev.portolan.api.grpc.v1.ReserveResponse;
import dev.portolan.api.grpc.v1.WatchPlacementsRequest;
import dev.portolan.api.grpc.v1.WatchPlacementsResponse;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.StoredObject;

import io.vertx.grpc.client.GrpcClientRequest;
import io.vertx.grpc.client.GrpcClientResponse;
import io.vertx.grpc.common.GrpcStatus;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Tests the responses of {@code PlacementService} and the objects that its calls store, on a real control node.
 */
final class PlacementApiIT {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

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
    void leavesNothingOfADryRun() throws Exception {
        PlaceResponse response = place(deployment("dry", 3), true);

        assertThat(response.getCommitted()).isFalse();
        assertThat(response.getDecision().getClusters(0).getReplicas()).isEqualTo(3);
        assertThat(federation.deployment("dry")).isEmpty();
        assertThat(federation.placement("dry")).isEmpty();
    }

    @Test
    void placesSeveralTogetherOrSaysWhereTheyWouldGo() throws Exception {
        PlaceBatchRequest request =
                PlaceBatchRequest.newBuilder()
                        .addManifests(deployment("one", 1))
                        .addManifests(deployment("two", 2))
                        .setDryRun(true)
                        .build();
        PlaceBatchResponse would = batch(request);
        assertThat(would.getCommitted()).isFalse();
        assertThat(replicas(would)).containsExactly(1, 2);
        assertThat(federation.deployment("one")).isEmpty();

        PlaceBatchResponse placed = batch(request.toBuilder().setDryRun(false).build());
        assertThat(placed.getCommitted()).isTrue();
        assertThat(replicas(placed)).containsExactly(1, 2);
        assertThat(federation.placement("two")).isPresent();
    }

    private static PlaceBatchResponse batch(PlaceBatchRequest request) throws Exception {
        return calls.call(PlacementServiceGrpcClient.PlaceBatch, request, RunningPlacements.TOKEN);
    }

    private static List<Integer> replicas(PlaceBatchResponse response) {
        return response.getDecisionsList().stream()
                .map(decision -> decision.getClusters(0).getReplicas())
                .toList();
    }

    @Test
    void holdsRoomUntilItIsUsedGivenBackOrOver() throws Exception {
        ReserveResponse reserved = reserve("kept", 0);
        assertThat(reserved.getDecision().getClusters(0).getReplicas()).isEqualTo(2);
        assertThat(reserved.getUntilMillis()).isGreaterThan(System.currentTimeMillis());
        assertThat(annotations("kept")).containsKey("portolan.dev/reserved-until");
        place(deployment("kept", 2), false);
        assertThat(annotations("kept")).doesNotContainKey("portolan.dev/reserved-until");
        ReleaseRequest kept = ReleaseRequest.newBuilder().setWorkload(reference("kept")).build();
        assertThat(calls.status(PlacementServiceGrpcClient.Release, kept, RunningPlacements.TOKEN))
                .isEqualTo(GrpcStatus.NOT_FOUND);

        reserve("dropped", 60);
        calls.call(
                PlacementServiceGrpcClient.Release,
                ReleaseRequest.newBuilder().setWorkload(reference("dropped")).build(),
                RunningPlacements.TOKEN);
        await().atMost(PATIENCE).until(() -> federation.placement("dropped").isEmpty());

        reserve("over", 1);
        await().atMost(PATIENCE).until(() -> federation.deployment("over").isEmpty());
        await().atMost(PATIENCE).until(() -> federation.placement("over").isEmpty());
    }

    private static ReserveResponse reserve(String name, int seconds) throws Exception {
        return calls.call(
                PlacementServiceGrpcClient.Reserve,
                ReserveRequest.newBuilder()
                        .setManifest(deployment(name, 2))
                        .setSeconds(seconds)
                        .build(),
                RunningPlacements.TOKEN);
    }

    private static Map<String, String> annotations(String name) {
        return federation.deployment(name).orElseThrow().content().annotations();
    }

    @Test
    void putsADecisionInForce() throws Exception {
        PlaceResponse response = place(deployment("stored", 2), false);

        assertThat(response.getCommitted()).isTrue();
        assertThat(response.getDecision().getClusters(0).getCluster()).isEqualTo("fra");
        assertThat(response.getDecision().getPolicy()).isEqualTo("PlacementPolicy shop/all");
        assertThat(federation.deployment("stored")).isPresent();
        Placement stored = Placement.read(federation.placement("stored").orElseThrow().content());
        assertThat(stored.spec().clusters().getFirst().replicas()).isEqualTo(2);
        assertThat(stored.status().history()).hasSize(1);
    }

    @Test
    void doesARepeatedCallOnce() throws Exception {
        PlaceResponse first = place(deployment("again", 2), false);
        StoredObject deployment = federation.deployment("again").orElseThrow();
        StoredObject placement = federation.placement("again").orElseThrow();

        PlaceResponse second = place(deployment("again", 2), false);

        assertThat(second.getDecision().getClustersList())
                .isEqualTo(first.getDecision().getClustersList());
        assertThat(federation.deployment("again").orElseThrow().revision())
                .isEqualTo(deployment.revision());
        assertThat(federation.placement("again").orElseThrow().revision())
                .isEqualTo(placement.revision());
    }

    @Test
    void putsAChangedNumberInForce() throws Exception {
        place(deployment("grows", 1), false);

        assertThat(place(deployment("grows", 4), false).getDecision().getClusters(0).getReplicas())
                .isEqualTo(4);
    }

    @Test
    void explainsADecisionInForce() throws Exception {
        place(deployment("why", 2), false);

        ExplainResponse response =
                calls.call(
                        PlacementServiceGrpcClient.Explain,
                        ExplainRequest.newBuilder().setWorkload(reference("why")).build(),
                        RunningPlacements.TOKEN);

        assertThat(response.getDecision().getReason()).isEqualTo("all to fra");
        assertThat(response.getDecision().getVerdicts(0).getReason())
                .isEqualTo("there is no other");
        assertThat(response.getHistoryCount()).isEqualTo(1);
    }

    @Test
    void refusesAManifestThatTheSchemaRefuses() throws Exception {
        assertThat(
                        calls.status(
                                PlacementServiceGrpcClient.Place,
                                PlaceRequest.newBuilder()
                                        .setManifest(
                                                deployment("wrong", 1)
                                                        .replace("replicas: 1", "replicas: many"))
                                        .build(),
                                RunningPlacements.TOKEN))
                .isEqualTo(GrpcStatus.INVALID_ARGUMENT);
        assertThat(federation.deployment("wrong")).isEmpty();
    }

    @Test
    void tellsAWatcherOfADecisionUntilItCancels() throws Exception {
        int before = federation.store().watches();
        List<WatchPlacementsResponse> seen = new CopyOnWriteArrayList<>();
        GrpcClientRequest<WatchPlacementsRequest, WatchPlacementsResponse> call =
                calls.open(PlacementServiceGrpcClient.WatchPlacements, RunningPlacements.TOKEN);
        GrpcClientResponse<WatchPlacementsRequest, WatchPlacementsResponse> response =
                GrpcCalls.get(
                        call.send(
                                WatchPlacementsRequest.newBuilder()
                                        .setNamespace(RunningPlacements.SHOP.name())
                                        .build()));
        response.exceptionHandler(cancelled -> {});
        response.handler(seen::add);
        await().atMost(PATIENCE).until(() -> federation.store().watches() == before + 1);

        place(deployment("seen", 2), false);
        await().atMost(PATIENCE)
                .until(() ->
                        seen.stream()
                                .anyMatch(change ->
                                        change.getDecision().getWorkload().getName().equals("seen")
                                                && change.getChange()
                                                        == WatchPlacementsResponse.Change
                                                                .CHANGE_PUT));

        call.cancel();
        await().atMost(PATIENCE).until(() -> federation.store().watches() == before);
    }

    private static PlaceResponse place(String manifest, boolean dryRun) throws Exception {
        return calls.call(
                PlacementServiceGrpcClient.Place,
                PlaceRequest.newBuilder().setManifest(manifest).setDryRun(dryRun).build(),
                RunningPlacements.TOKEN);
    }
}
