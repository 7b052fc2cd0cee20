package dev.portolan.api.grpc;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.api.grpc.v1.RebalanceRequest;
import dev.portolan.api.grpc.v1.RebalanceResponse;
import dev.portolan.api.security.Identity;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.cluster.Taint;
import dev.portolan.model.rebalance.Budget;
import dev.portolan.model.rebalance.Rebalance;
import dev.portolan.model.rebalance.RebalanceAdvice;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ReadLevel;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.Revision;

import java.util.Optional;

/**
 * The Drain and Rebalance calls, which move placed workloads on request. Both only write an object; the leader's controllers carry out the moves. Thread-safe.
 */
final class Rescheduling {
    /**
 * The server-side apply field manager that owns only the drain taint.
 */
    private static final String DRAINING = "portolan-drain";

    private final ResourceStore store;
    private final RebalanceAdvice moves;
    private final Manifests manifests;

    Rescheduling(ResourceStore store, RebalanceAdvice moves, Manifests manifests) {
        this.store = store;
        this.moves = moves;
        this.manifests = manifests;
    }

    /**
 * Adds the drain taint to a member cluster, or removes it if {@code undo} is set.
 * @return the revision from which scheduling takes the change into account
 */
    Revision drain(ClusterName cluster, boolean undo, Identity caller) {
        ResourceKey key = MemberCluster.key(cluster);
        manifests.require(caller, "patch", key);
        if (store.get(key, ReadLevel.LINEARIZABLE).isEmpty()) {
            throw new QueryException(
                    QueryException.Reason.NOT_FOUND,
                    "there is no member "
                            + cluster
                            + "; there are "
                            + store
                                    .list(key.type(), Namespace.NONE, ReadLevel.LOCAL)
                                    .items()
                                    .stream()
                                    .map(member -> member.key().name())
                                    .toList());
        }
        ObjectNode object = object(MemberCluster.KIND, cluster.value());
        if (!undo) {
            object.putObject("spec")
                    .putArray("taints")
                    .add(Json.tree(new Taint(Taint.DRAINED, "", Taint.Effect.NoExecute)));
        }
        // For an undo, server-side apply removes the taint because its field manager now omits it.
        Document applied = manifests.apply(manifests.target(object, caller, DRAINING, false));
        return Revision.parse(applied.text("metadata", "resourceVersion"));
    }

    /**
 * Returns the proposed moves without writing. The user must already be authorized to list all placements.
 */
    RebalanceResponse propose(RebalanceRequest request) {
        Rebalance.Spec spec =
                new Rebalance.Spec(request.getReplicas(), request.getWaves(), Optional.empty());
        return Messages.proposal(moves.propose(new Budget(spec.replicas(), spec.waves())));
    }

    /**
 * Creates a Rebalance object and returns its name.
 */
    RebalanceResponse rebalance(RebalanceRequest request, Identity caller) {
        ObjectNode object = object(Rebalance.KIND, "by-hand-" + store.revision());
        ObjectNode spec = object.putObject("spec");
        if (request.getReplicas() > 0) {
            spec.put("replicas", request.getReplicas());
        }
        if (request.getWaves() > 0) {
            spec.put("waves", request.getWaves());
        }
        Document made = manifests.apply(manifests.target(object, caller, Manifests.MANAGER, false));
        return RebalanceResponse.newBuilder().setName(made.name()).build();
    }

    private static ObjectNode object(String kind, String name) {
        ObjectNode object = Json.mapper().createObjectNode();
        object.put("apiVersion", "portolan.dev/v1alpha1").put("kind", kind);
        object.putObject("metadata").put("name", name);
        return object;
    }
}
