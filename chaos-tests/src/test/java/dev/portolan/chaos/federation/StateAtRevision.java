package dev.portolan.chaos.federation;

import dev.portolan.control.store.state.FederationState;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;

import java.util.List;
import java.util.Optional;

/** The objects of the control cluster as they were at a recent revision. */
record StateAtRevision(FederationState state, Revision revision) {
    static StateAtRevision latest(FederationState state) {
        return new StateAtRevision(state, state.revision());
    }

    List<StoredObject> list(ResourceType type, Namespace namespace) {
        return state.listAt(type, namespace, revision).orElseThrow();
    }

    Optional<StoredObject> get(ResourceKey key) {
        return list(key.type(), key.namespace()).stream()
                .filter(object -> object.key().equals(key))
                .findFirst();
    }

    Optional<MemberCluster> member(ClusterName name) {
        return get(MemberCluster.key(name))
                .map(object ->
                        object.content().decodeCached(MemberCluster.class, MemberCluster::read));
    }

    List<Placement> placements() {
        return list(ResourceType.PLACEMENTS, Namespace.NONE).stream()
                .map(StateAtRevision::placement)
                .toList();
    }

    static Placement placement(StoredObject object) {
        return object.content().decodeCached(Placement.class, Placement::read);
    }
}
