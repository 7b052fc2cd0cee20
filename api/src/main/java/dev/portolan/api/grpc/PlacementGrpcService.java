package dev.portolan.api.grpc;

import com.google.protobuf.Descriptors;

import dev.portolan.api.grpc.v1.DrainRequest;
import dev.portolan.api.grpc.v1.DrainResponse;
import dev.portolan.api.grpc.v1.ExplainRequest;
import dev.portolan.api.grpc.v1.ExplainResponse;
import dev.portolan.api.grpc.v1.PlaceRequest;
import dev.portolan.api.grpc.v1.PlaceResponse;
import dev.portolan.api.grpc.v1.PlacementDecision;
import dev.portolan.api.grpc.v1.PlacementServiceGrpcService;
import dev.portolan.api.grpc.v1.WatchPlacementsRequest;
import dev.portolan.api.grpc.v1.WatchPlacementsResponse;
import dev.portolan.api.security.Identity;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.placement.Plan;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.workload.WorkloadRef;

import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.grpc.common.ServiceName;
import io.vertx.grpc.server.GrpcServer;
import io.vertx.grpc.server.GrpcServerRequest;
import io.vertx.grpc.server.Service;

import java.util.Optional;

/**
 * The gRPC {@code PlacementService}. Binds each method to {@link PlacementQueries} and converts the messages.
 */
final class PlacementGrpcService implements Service {
    private final Vertx vertx;
    private final PlacementQueries queries;
    private final CallThreads calls;

    PlacementGrpcService(Vertx vertx, PlacementQueries queries, CallThreads calls) {
        this.vertx = vertx;
        this.queries = queries;
        this.calls = calls;
    }

    @Override
    public ServiceName name() {
        return PlacementServiceGrpcService.SERVICE_NAME;
    }

    @Override
    public Descriptors.ServiceDescriptor descriptor() {
        return PlacementServiceGrpcService.SERVICE_DESCRIPTOR;
    }

    @Override
    public void bind(GrpcServer server) {
        server.callHandler(
                PlacementServiceGrpcService.Place, call -> calls.unary(call, this::place));
        server.callHandler(
                PlacementServiceGrpcService.Explain, call -> calls.unary(call, this::explain));
        server.callHandler(
                PlacementServiceGrpcService.WhatIf, call -> calls.unary(call, queries::suppose));
        server.callHandler(
                PlacementServiceGrpcService.PlaceBatch,
                call -> calls.unary(call, queries::placeBatch));
        server.callHandler(
                PlacementServiceGrpcService.Reserve, call -> calls.unary(call, queries::reserve));
        server.callHandler(
                PlacementServiceGrpcService.Release, call -> calls.unary(call, queries::release));
        server.callHandler(
                PlacementServiceGrpcService.Rebalance,
                call -> calls.unary(call, queries::rebalance));
        server.callHandler(
                PlacementServiceGrpcService.Drain, call -> calls.unary(call, this::drain));
        server.callHandler(PlacementServiceGrpcService.WatchPlacements, this::watch);
    }

    private PlaceResponse place(PlaceRequest request, Identity identity) {
        PlacementDecision decision =
                switch (request.getWhatCase()) {
                    case MANIFEST ->
                            request.getDryRun()
                                    ? planned(
                                            request,
                                            queries.preview(request.getManifest(), identity))
                                    : Messages.decision(
                                            queries.place(
                                                    request.getManifest(),
                                                    request.getAllOrNothing(),
                                                    identity));
                    case WORKLOAD -> {
                        WorkloadRef workload = Messages.reference(request.getWorkload());
                        yield request.getDryRun()
                                ? planned(request, queries.preview(workload, identity))
                                : Messages.decision(queries.find(workload, identity));
                    }
                    case WHAT_NOT_SET ->
                            throw new QueryException(
                                    QueryException.Reason.INVALID,
                                    "set either manifest or workload");
                };
        return PlaceResponse.newBuilder()
                .setDecision(decision)
                .setCommitted(!request.getDryRun())
                .build();
    }

    private static PlacementDecision planned(PlaceRequest request, Plan plan) {
        if (request.getAllOrNothing() && plan.unplaced() > 0) {
            throw new NoRoomException(plan);
        }
        return Messages.decision(
                plan, request.getAllVerdicts() ? plan.verdicts() : plan.foremost());
    }

    private ExplainResponse explain(ExplainRequest request, Identity identity) {
        PlacementQueries.Explanation explanation =
                queries.explain(
                        Messages.reference(request.getWorkload()),
                        Optional.of(new Revision(request.getRevision()))
                                .filter(revision -> revision.isAfter(Revision.ZERO)),
                        identity);
        Placement placement = explanation.placement();
        ExplainResponse.Builder response =
                ExplainResponse.newBuilder()
                        .setDecision(Messages.decision(placement))
                        .setExpired(explanation.expired());
        placement.status().history().forEach(past -> response.addHistory(Messages.past(past)));
        return response.build();
    }

    private DrainResponse drain(DrainRequest request, Identity identity) {
        Revision revision =
                queries.drain(Messages.cluster(request.getCluster()), request.getUndo(), identity);
        return DrainResponse.newBuilder().setRevision(revision.value()).build();
    }

    private void watch(GrpcServerRequest<WatchPlacementsRequest, WatchPlacementsResponse> call) {
        Context context = vertx.getOrCreateContext();
        Identity identity = calls.caller(call);
        call.handler(request ->
                calls.watch(
                        context,
                        call,
                        identity,
                        answers -> {
                            Optional<Revision> from =
                                    request.getFromRevision() == 0
                                            ? Optional.empty()
                                            : Optional.of(new Revision(request.getFromRevision()));
                            answers.open(
                                    queries.watch(
                                            Namespace.of(request.getNamespace()),
                                            from,
                                            new PlacementStream(answers),
                                            identity));
                        }));
    }
}
