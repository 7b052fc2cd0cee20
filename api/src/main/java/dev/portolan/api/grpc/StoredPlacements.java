package dev.portolan.api.grpc;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.flow.RequestCost;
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
import dev.portolan.api.kube.verb.ObjectVerbs;
import dev.portolan.api.schema.KindRegistry;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.security.Identity;
import dev.portolan.model.access.Attempt;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.PlacementPreview;
import dev.portolan.model.placement.PlacementReview;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.placement.WhatIf;
import dev.portolan.model.rebalance.RebalanceAdvice;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadLevel;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceStore.Subscription;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.workload.WorkloadRef;

import java.time.InstantSource;
import java.util.Optional;

/**
 * The production implementation of {@link PlacementQueries}. Reads placements from the store and asks the scheduler for dry runs. Manifests are written by server-side apply as the field manager {@value Manifests#MANAGER}, so they pass the same checks as with kubectl.
 */
public final class StoredPlacements implements PlacementQueries {
    private static final int MAX_BATCH = 500;

    private final ResourceStore store;
    private final PlacementPreview preview;
    private final PlacementReview review;
    private final Manifests manifests;
    private final StoredDecisions decisions;
    private final Reservations reservations;
    private final Suppositions suppositions;
    private final Rescheduling rescheduling;

    public StoredPlacements(
            ResourceStore store,
            PlacementPreview preview,
            PlacementReview review,
            WhatIf whatIf,
            RebalanceAdvice moves,
            ObjectVerbs verbs,
            KindRegistry kinds,
            InstantSource clock) {
        this.store = store;
        this.preview = preview;
        this.review = review;
        this.manifests = new Manifests(store, verbs, kinds);
        this.decisions = new StoredDecisions(store);
        this.reservations = new Reservations(store, manifests, clock);
        this.suppositions = new Suppositions(whatIf, manifests);
        this.rescheduling = new Rescheduling(store, moves, manifests);
    }

    @Override
    public Plan preview(String manifest, Identity caller) {
        return decide(manifests.rehearse(Manifests.parse(manifest), caller));
    }

    @Override
    public Plan preview(WorkloadRef workload, Identity caller) {
        ServedKind kind = manifests.kind(workload.apiVersion(), workload.kind());
        ResourceKey key = new ResourceKey(kind.type(), workload.namespace(), workload.name());
        manifests.require(caller, "get", key);
        return decide(
                store.get(key, ReadLevel.LINEARIZABLE)
                        .orElseThrow(() ->
                                new QueryException(
                                        QueryException.Reason.NOT_FOUND, key + " does not exist"))
                        .content());
    }

    @Override
    public Placement place(String manifest, boolean whole, Identity caller) {
        ObjectNode object = Manifests.parse(manifest);
        Plan planned = decide(manifests.rehearse(object.deepCopy(), caller));
        if (whole && planned.unplaced() > 0) {
            throw new NoRoomException(planned);
        }
        Document stored =
                manifests.apply(manifests.target(object, caller, Manifests.MANAGER, false));
        ResourceKey key = Placement.key(planned.workload().ref());
        return decisions
                .current(key)
                .filter(current -> isSameDecision(current, planned))
                .orElseGet(() ->
                        decisions.await(
                                key, Revision.parse(stored.text("metadata", "resourceVersion"))));
    }

    @Override
    public PlaceBatchResponse placeBatch(PlaceBatchRequest request, Identity caller) {
        requireBatchSize(request.getManifestsCount(), "manifests");
        // Authorization is per manifest, so an empty batch would run without any check.
        if (request.getManifestsCount() == 0) {
            throw new QueryException(QueryException.Reason.INVALID, "manifests must contain at least one entry");
        }
        if (request.getDryRun()) {
            return suppositions.suppose(request, caller);
        }
        // Validate all manifests before storing any, and store all before waiting for decisions.
        request.getManifestsList()
                .forEach(manifest -> manifests.rehearse(Manifests.parse(manifest), caller));
        request.getManifestsList()
                .forEach(manifest ->
                        manifests.apply(
                                manifests.target(
                                        Manifests.parse(manifest),
                                        caller,
                                        Manifests.MANAGER,
                                        false)));
        PlaceBatchResponse.Builder response = PlaceBatchResponse.newBuilder().setCommitted(true);
        request.getManifestsList()
                .forEach(manifest ->
                        response.addDecisions(Messages.decision(place(manifest, false, caller))));
        return response.build();
    }

    @Override
    public ReserveResponse reserve(ReserveRequest request, Identity caller) {
        return reservations.reserve(request, caller, this::place);
    }

    @Override
    public ReleaseResponse release(ReleaseRequest request, Identity caller) {
        return reservations.release(request, caller);
    }

    @Override
    public Placement find(WorkloadRef workload, Identity caller) {
        mayRead("get", workload.namespace(), caller);
        return decisions.find(workload);
    }

    private void mayRead(String verb, Namespace namespace, Identity caller) {
        manifests.require(caller, Attempt.OnResource.of(verb, ResourceType.PLACEMENTS, namespace));
    }

    @Override
    public Explanation explain(WorkloadRef workload, Optional<Revision> at, Identity caller) {
        mayRead("get", workload.namespace(), caller);
        Placement placement =
                at.map(revision -> decisions.find(workload, revision))
                        .orElseGet(() -> decisions.find(workload));
        return review.review(placement)
                .map(plan ->
                        new Explanation(
                                new Placement(
                                        placement.namespace(),
                                        placement.name(),
                                        placement.spec(),
                                        placement.status().with(plan.verdicts())),
                                false))
                .orElseGet(() -> new Explanation(placement, true));
    }

    @Override
    public WhatIfResponse suppose(WhatIfRequest request, Identity caller) {
        requireBatchSize(request.getSuppositionsCount(), "suppositions");
        mayRead("list", Namespace.NONE, caller);
        return suppositions.suppose(request, caller);
    }

    @Override
    public Revision drain(ClusterName cluster, boolean undo, Identity caller) {
        return rescheduling.drain(cluster, undo, caller);
    }

    @Override
    public RebalanceResponse rebalance(RebalanceRequest request, Identity caller) {
        if (!request.getDryRun()) {
            return rescheduling.rebalance(request, caller);
        }
        mayRead("list", Namespace.NONE, caller);
        return rescheduling.propose(request);
    }

    @Override
    public Subscription watch(
            Namespace namespace, Optional<Revision> from, Watcher watcher, Identity caller) {
        mayRead("watch", namespace, caller);
        return decisions.watch(namespace, from, watcher);
    }

    private static void requireBatchSize(int count, String items) {
        if (count > MAX_BATCH) {
            throw new QueryException(
                    QueryException.Reason.INVALID,
                    "a call takes at most " + MAX_BATCH + " " + items + ", not " + count);
        }
    }

    private Plan decide(Document manifest) {
        return switch (ask(manifest)) {
            case PlacementPreview.Planned planned -> planned.plan();
            case PlacementPreview.NotSelected none ->
                    throw new QueryException(QueryException.Reason.NOT_SELECTED, none.message());
        };
    }

    private PlacementPreview.Answer ask(Document manifest) {
        try {
            return RequestCost.delegated(() -> preview.preview(manifest));
        } catch (DocumentException e) {
            throw new QueryException(QueryException.Reason.INVALID, String.valueOf(e.getMessage()));
        }
    }

    private static boolean isSameDecision(Placement current, Plan planned) {
        return current.spec().clusters().equals(planned.clusters())
                && current.spec().replicas() == planned.workload().replicas()
                && current.spec().request().equals(planned.workload().request())
                && current.spec().policy().equals(planned.policy().display());
    }
}
