package dev.portolan.daemon.node;

import dev.portolan.api.access.RbacAuthorizer;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.FailureStatus;
import dev.portolan.api.protocol.NonResourceRoute;
import dev.portolan.model.access.AccessRequest;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.object.ObjectFields;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.imports.CallTarget;
import dev.portolan.propagation.imports.MergedExport;

import java.util.Map;
import java.util.stream.Collectors;

/**
 * {@code GET /portolan/v1/routes?from=MEMBER&to=SERVICE.NAMESPACE[:PORT]}: the {@link
 * CallTarget.Routes}, from this node's state.
 */
record ServiceRoutesQuery(ResourceStore store, RbacAuthorizer rbac) {
    static NonResourceRoute of(ResourceStore store) {
        return NonResourceRoute.query(
                "/portolan/v1/routes",
                new ServiceRoutesQuery(store, RbacAuthorizer.backedBy(store))::answer);
    }

    private ApiResponse answer(ApiRequest request) {
        CallTarget target;
        try {
            target = CallTarget.parse(request.requiredParameter("to"));
        } catch (IllegalArgumentException e) {
            throw ApiErrors.badRequest(String.valueOf(e.getMessage()));
        }
        rbac.require(
                request.caller(),
                AccessRequest.Resource.of(
                        "get", ResourceType.SERVICE_EXPORTS, target.service().namespace()));
        Map<ClusterName, MemberCluster> members =
                ObjectFields.readable(
                                store.localContents(ResourceType.MEMBER_CLUSTERS, Namespace.NONE),
                                MemberCluster::read)
                        .collect(Collectors.toMap(MemberCluster::name, member -> member));
        String from = request.requiredParameter("from");
        MemberCluster caller =
                ClusterName.tryParse(from)
                        .map(members::get)
                        .orElseThrow(() -> notFound("there is no member " + from));
        MergedExport export =
                FederationSnapshot.Services.read(store, target.service(), members.keySet())
                        .orElseThrow(() ->
                                notFound("no member exports the service " + target.service()));
        return ApiResponse.json(
                200,
                Json.tree(
                        target.routesFrom(caller, export, members)
                                .orElseThrow(() ->
                                        notFound(
                                                target
                                                        + " is no exported TCP port; the service"
                                                        + " has "
                                                        + export.resolution().ports().stream()
                                                                .map(port ->
                                                                        port.port()
                                                                                + "/"
                                                                                + port.protocol())
                                                                .toList()))));
    }

    private static ApiException notFound(String message) {
        return new ApiException(new FailureStatus(404, "NotFound", message));
    }
}
