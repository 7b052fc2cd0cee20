package dev.portolan.api.grpc;

import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.model.fixture.WorkloadFixture.aDeployment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.api.security.UserIdentity;
import dev.portolan.grpc.placement.v1.PlaceBatchRequest;
import dev.portolan.grpc.placement.v1.PlaceBatchResponse;
import dev.portolan.grpc.placement.v1.RebalanceRequest;
import dev.portolan.grpc.placement.v1.RebalanceResponse;
import dev.portolan.grpc.placement.v1.ReleaseRequest;
import dev.portolan.grpc.placement.v1.ReleaseResponse;
import dev.portolan.grpc.placement.v1.ReserveRequest;
import dev.portolan.grpc.placement.v1.ReserveResponse;
import dev.portolan.grpc.placement.v1.WhatIfRequest;
import dev.portolan.grpc.placement.v1.WhatIfResponse;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.quantity.ResourceVector;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceStore.Subscription;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.workload.WorkloadRef;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * A fake {@link PlacementOperations} with one placement, for the Deployment {@code shop/web}.
 * Records its calls, and blocks lookups of a workload named {@code slow}.
 */
final class FakePlacementOperations implements PlacementOperations {
    /** The longest time that a lookup of {@code slow} waits for {@link #releaseSlowCall}. */
    static final Duration SLOW_CALL_TIMEOUT = Duration.ofSeconds(15);

    private static final PlacementVerdict CHOSEN =
            new PlacementVerdict(
                    new ClusterName("fra"),
                    2,
                    Optional.of(9),
                    81.5,
                    List.of(
                            new PlacementVerdict.Score(
                                    "latency-to-clients", 81.5, 2, "11.3 ms to 1 declared client")),
                    "",
                    "gets 2 of 2");
    private static final PlacementVerdict REJECTED =
            new PlacementVerdict(
                    new ClusterName("tyo"),
                    0,
                    Optional.empty(),
                    0,
                    List.of(),
                    "affinity",
                    "area is apac");

    private final CountDownLatch slowCallReleased = new CountDownLatch(1);
    private final List<String> recordedCalls = new CopyOnWriteArrayList<>();
    private volatile Optional<Watcher> watcher = Optional.empty();
    private volatile boolean watchClosed;

    /** Returns a description of each call so far, such as {@code find deployment/web}. */
    List<String> recordedCalls() {
        return List.copyOf(recordedCalls);
    }

    void releaseSlowCall() {
        slowCallReleased.countDown();
    }

    /** Returns the most recently registered watcher. */
    Optional<Watcher> watcher() {
        return watcher;
    }

    boolean isWatchClosed() {
        return watchClosed;
    }

    private static Plan plan() {
        return new Plan(
                aDeployment("web").withReplicas(2).build(),
                aPolicy("all").build(),
                new Revision(6),
                List.of(new ClusterReplicas(new ClusterName("fra"), 2)),
                0,
                0,
                false,
                List.of(),
                List.of(CHOSEN, REJECTED),
                List.of(CHOSEN),
                Map.of("affinity", 1),
                "2 replicas on fra",
                "",
                Map.of(),
                false,
                List.of(),
                List.of());
    }

    private static Placement placement() {
        ClusterName fra = new ClusterName("fra");
        return new Placement(
                new Namespace("shop"),
                "web-deployment",
                new Placement.Spec(
                        new Placement.Target("apps/v1", "Deployment", "web"),
                        "PlacementPolicy shop/all",
                        2,
                        ResourceVector.ZERO,
                        List.of(new ClusterReplicas(fra, 2)),
                        List.of(),
                        new Revision(6),
                        Instant.EPOCH,
                        0),
                Placement.Status.EMPTY
                        .withReason("2 replicas on fra")
                        .withVerdicts(List.of(CHOSEN))
                        .withHistory(
                                List.of(
                                        new Placement.Decision(
                                                Instant.EPOCH, List.of(), "first"))));
    }

    /** Returns the placement as the document that a watcher receives. */
    static Document document() {
        Placement placement = placement();
        return Document.empty()
                .edit(root -> {
                    root.withObject("/metadata")
                            .put("name", placement.name())
                            .put("namespace", "shop");
                    root.set("spec", Json.tree(placement.spec()));
                    root.set("status", Json.tree(placement.status()));
                });
    }

    @Override
    public WhatIfResponse whatIf(WhatIfRequest request, UserIdentity caller) {
        recordedCalls.add("suppose " + request.getHypothesesCount());
        return WhatIfResponse.getDefaultInstance();
    }

    @Override
    public PlaceBatchResponse placeBatch(PlaceBatchRequest request, UserIdentity caller) {
        return PlaceBatchResponse.getDefaultInstance();
    }

    @Override
    public ReserveResponse reserve(ReserveRequest request, UserIdentity caller) {
        return ReserveResponse.getDefaultInstance();
    }

    @Override
    public ReleaseResponse release(ReleaseRequest request, UserIdentity caller) {
        return ReleaseResponse.getDefaultInstance();
    }

    @Override
    public RebalanceResponse rebalance(RebalanceRequest request, UserIdentity caller) {
        recordedCalls.add("rebalance");
        return RebalanceResponse.getDefaultInstance();
    }

    @Override
    public Plan preview(String manifest, UserIdentity caller) {
        recordedCalls.add("preview " + manifest + " by " + caller.user());
        return plan();
    }

    @Override
    public Plan preview(WorkloadRef workload, UserIdentity caller) {
        return plan();
    }

    @Override
    public Placement place(String manifest, UserIdentity caller) {
        recordedCalls.add("place " + manifest);
        return placement();
    }

    @Override
    public Placement find(WorkloadRef workload, UserIdentity caller) {
        recordedCalls.add("find " + workload);
        if (workload.name().equals("slow")) {
            try {
                assertThat(
                                slowCallReleased.await(
                                        SLOW_CALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS))
                        .isTrue();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return placement();
        }
        if (!workload.name().equals("web")) {
            throw new RpcException(RpcException.Reason.NOT_FOUND, workload + " has no placement");
        }
        return placement();
    }

    @Override
    public Revision drain(ClusterName cluster, boolean undo, UserIdentity caller) {
        throw new RpcException(RpcException.Reason.NOT_FOUND, "there is no " + cluster);
    }

    @Override
    public Explanation explain(
            WorkloadRef workload, Optional<Revision> atRevision, UserIdentity caller) {
        return new Explanation(find(workload, caller), false);
    }

    @Override
    public void authorizeWatch(Namespace namespace, UserIdentity caller) {}

    @Override
    public Subscription watch(
            Namespace namespace, Optional<Revision> from, Watcher newWatcher, UserIdentity caller) {
        recordedCalls.add("watch " + namespace + " from " + from);
        watcher = Optional.of(newWatcher);
        return () -> watchClosed = true;
    }
}
