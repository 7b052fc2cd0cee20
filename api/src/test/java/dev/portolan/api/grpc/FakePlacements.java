package dev.portolan.api.grpc;

import static dev.portolan.model.fixture.PolicyFixture.aPolicy;
import static dev.portolan.model.fixture.WorkloadFixture.aDeployment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.api.grpc.v1.PlaceBatchRequest;
import dev.portolan.api.grpc.v1.PlaceBatchResponse;
import dev.portolan.api.grpc.v1.RebalanceRequest;
import dev.portolan.api.grpc.v1.RebalanceResponse;
import dev.portolan.api.grpc.v1.ReleaseRequest;
import dev.portolan.api.grpc.v1.ReleaseResponse;
import dev.portolan.api.grpc.v1.ReserveRequest;
import dev.portolan.api.grpc.v1.ReserveResponse;
import dev.portolan.api.grpc.v1.WhatIfRequest;
import dev.portolan.api.grpc.v1.WhatIfResponse;
import dev.portolan.api.security.Identity;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.ClusterReplicas;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.placement.Verdict;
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
 * A fake {@link PlacementQueries} with one placement, for the Deployment {@code shop/web}. Records its calls, and blocks lookups of a workload named {@code slow}.
 */
final class FakePlacements implements PlacementQueries {
    /**
 * The longest time that a lookup of {@code slow} waits for {@link #hurry}.
 */
    static final Duration SLOW = Duration.ofSeconds(15);

    private static final Verdict CHOSEN =
            new Verdict(
                    new ClusterName("fra"),
                    2,
                    9,
                    81.5,
                    List.of(
                            new Verdict.Score(
                                    "latency-to-clients",
                                    81.5,
                                    2,
                                    "11.3 ms to 1 declared clients")),
                    "",
                    "gets 2 of 2");
    private static final Verdict REFUSED =
            new Verdict(new ClusterName("tyo"), 0, -1, 0, List.of(), "affinity", "area is apac");

    private final CountDownLatch hurried = new CountDownLatch(1);
    private final List<String> asked = new CopyOnWriteArrayList<>();
    private volatile Optional<Watcher> watcher = Optional.empty();
    private volatile boolean closed;

    /**
 * Returns a description of each call so far, such as {@code find deployment/web}.
 */
    List<String> asked() {
        return List.copyOf(asked);
    }

    void hurry() {
        hurried.countDown();
    }

    /**
 * Returns the most recently registered watcher.
 */
    Optional<Watcher> watcher() {
        return watcher;
    }

    boolean isClosed() {
        return closed;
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
                List.of(CHOSEN, REFUSED),
                List.of(CHOSEN),
                Map.of("affinity", 1),
                "2 replicas, packed: fra 2");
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
                new Placement.Status(
                        List.of(),
                        0,
                        "2 replicas, packed: fra 2",
                        List.of(CHOSEN),
                        Map.of(),
                        List.of(),
                        List.of(new Placement.Decision(Instant.EPOCH, List.of(), "first"))));
    }

    /**
 * Returns the placement as the document that a watcher receives.
 */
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
    public WhatIfResponse suppose(WhatIfRequest request, Identity caller) {
        asked.add("suppose " + request.getSuppositionsCount());
        return WhatIfResponse.getDefaultInstance();
    }

    @Override
    public PlaceBatchResponse placeBatch(PlaceBatchRequest request, Identity caller) {
        return PlaceBatchResponse.getDefaultInstance();
    }

    @Override
    public ReserveResponse reserve(ReserveRequest request, Identity caller) {
        return ReserveResponse.getDefaultInstance();
    }

    @Override
    public ReleaseResponse release(ReleaseRequest request, Identity caller) {
        return ReleaseResponse.getDefaultInstance();
    }

    @Override
    public RebalanceResponse rebalance(RebalanceRequest request, Identity caller) {
        asked.add("rebalance");
        return RebalanceResponse.getDefaultInstance();
    }

    @Override
    public Plan preview(String manifest, Identity caller) {
        asked.add("preview " + manifest + " by " + caller.user());
        return plan();
    }

    @Override
    public Plan preview(WorkloadRef workload, Identity caller) {
        return plan();
    }

    @Override
    public Placement place(String manifest, boolean whole, Identity caller) {
        asked.add("place " + manifest);
        return placement();
    }

    @Override
    public Placement find(WorkloadRef workload, Identity caller) {
        asked.add("find " + workload);
        if (workload.name().equals("slow")) {
            try {
                assertThat(hurried.await(SLOW.toMillis(), TimeUnit.MILLISECONDS)).isTrue();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            return placement();
        }
        if (!workload.name().equals("web")) {
            throw new QueryException(
                    QueryException.Reason.NOT_FOUND, workload + " has no placement");
        }
        return placement();
    }

    @Override
    public Revision drain(ClusterName cluster, boolean undo, Identity caller) {
        throw new QueryException(QueryException.Reason.NOT_FOUND, "there is no " + cluster);
    }

    @Override
    public Explanation explain(WorkloadRef workload, Optional<Revision> at, Identity caller) {
        return new Explanation(find(workload, caller), false);
    }

    @Override
    public Subscription watch(
            Namespace namespace, Optional<Revision> from, Watcher newWatcher, Identity caller) {
        asked.add("watch " + namespace + " from " + from);
        watcher = Optional.of(newWatcher);
        return () -> closed = true;
    }
}
