package dev.portolan.daemon.diff;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.access.RbacAuthorizer;
import dev.portolan.api.body.RequestBodyParser;
import dev.portolan.api.grpc.PlacementJsonRoutes;
import dev.portolan.api.grpc.RpcException;
import dev.portolan.api.kube.verb.DryRunApplier;
import dev.portolan.api.kube.verb.ScratchStore;
import dev.portolan.api.kube.verb.VerbDispatcher;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.ApiRequest;
import dev.portolan.api.protocol.ApiResponse;
import dev.portolan.api.protocol.NonResourceRoute;
import dev.portolan.api.schema.KindLookup;
import dev.portolan.compat.kubefed.KubeFedTranslator;
import dev.portolan.model.access.AccessRequest;
import dev.portolan.model.placement.StoreState;
import dev.portolan.model.placement.WhatIf;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.diff.CopyComparison;
import dev.portolan.propagation.diff.FleetDiff;
import dev.portolan.scheduler.loop.whatif.SimulatedWhatIf;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * {@code POST /portolan/v1/diff}: the {@link FleetDiff} of the manifests in a List. The manifests
 * pass a dry run, the scheduling loop runs on a copy of the state, and propagation's own code
 * renders the copies before and after. Stores nothing. Thread-safe.
 *
 * <p>The caller needs the permissions for the dry run, as with {@code kubectl diff}, and sees only
 * the objects that it may get.
 *
 * @param decrypt returns an object of {@code state}, which holds Secrets encrypted, as plaintext
 * @param verbs creates the API's handlers over another store
 * @param slots runs a computation within the node's limit on concurrent simulations
 */
public record DiffRoute(
        ResourceStore store,
        Supplier<StoreState> state,
        UnaryOperator<StoredObject> decrypt,
        KindLookup kinds,
        Function<ResourceStore, VerbDispatcher> verbs,
        SimulatedWhatIf whatIf,
        Function<Supplier<FleetDiff>, FleetDiff> slots) {

    private static final int MAX_MANIFESTS = 500;

    public NonResourceRoute route() {
        return NonResourceRoute.of("POST", FleetDiff.PATH, this::handle);
    }

    private ApiResponse handle(ApiRequest request) {
        List<WhatIf.Hypothesis> changes = dryRun(request);
        if (changes.isEmpty()) {
            return ApiResponse.json(200, Json.tree(new FleetDiff(List.of(), List.of(), List.of())));
        }
        try {
            return ApiResponse.json(200, Json.tree(slots.apply(() -> compare(changes, request))));
        } catch (CopyComparison.TooLargeException e) {
            throw ApiErrors.tooLarge(String.valueOf(e.getMessage()));
        } catch (RpcException e) {
            throw new ApiException(PlacementJsonRoutes.toStatus(e));
        }
    }

    private List<WhatIf.Hypothesis> dryRun(ApiRequest request) {
        JsonNode manifests = RequestBodyParser.parseObject(request).path("items");
        if (!manifests.isArray() || manifests.size() > MAX_MANIFESTS) {
            throw ApiErrors.badRequest(
                    "items must be a list of at most " + MAX_MANIFESTS + " manifests");
        }
        // A linearizable read makes this node's state include every acknowledged write.
        var _ =
                store.get(
                        ResourceKey.of(ResourceType.NAMESPACES, "default"),
                        ReadConsistency.LINEARIZABLE);
        var scratch = new ScratchStore(state.get(), decrypt);
        var applier = new DryRunApplier(scratch, verbs.apply(scratch), kinds, request);
        List<WhatIf.Hypothesis> changes = new ArrayList<>();
        for (JsonNode manifest : manifests) {
            if (!(manifest instanceof ObjectNode object) || !object.path("metadata").isObject()) {
                throw ApiErrors.badRequest("each manifest must be an object with metadata");
            }
            Optional<WhatIf.ObjectApplied> change = applier.apply(Document.wrap(object));
            if (change.isPresent() && KubeFedTranslator.isKubeFed(Document.wrap(object))) {
                // No translator runs on the copy of the state, so the answer would be "no changes".
                throw ApiErrors.badRequest(
                        "cannot predict the effect of a changed "
                                + object.path("kind").asText()
                                + "; compare the output of portolan migrate kubefed instead");
            }
            change.ifPresent(changes::add);
        }
        return changes;
    }

    private FleetDiff compare(List<WhatIf.Hypothesis> changes, ApiRequest request) {
        SimulatedWhatIf.Run run = whatIf.run(changes);
        RbacAuthorizer rbac = RbacAuthorizer.backedBy(store);
        var after = new ScratchStore(run.after(), decrypt);
        return new CopyComparison(
                        FederationSnapshot.read(new ScratchStore(run.before(), decrypt)),
                        FederationSnapshot.read(after),
                        after,
                        key ->
                                rbac.allows(
                                        request.caller(),
                                        AccessRequest.Resource.of(
                                                        "get", key.type(), key.namespace())
                                                .withName(key.name())))
                .compare(run.outcome().changes());
    }
}
