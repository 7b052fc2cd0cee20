package dev.portolan.replication.view;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.placement.StoreState;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The decoded MemberClusters. A read first applies the store's history since the previous one, so
 * it costs only the changes and is as current as a list. A watch would lag, and could hide a new
 * member from a fencing decision. Thread-safe.
 */
final class MemberClusterCache {
    private final Supplier<StoreState> states;

    // Guarded by this.
    private Optional<Revision> revision = Optional.empty();
    private PersistentMap<ClusterName, MemberCluster> members = PersistentMap.empty();

    MemberClusterCache(Supplier<StoreState> states) {
        this.states = states;
    }

    /** Returns the members. Lists them the first time, and if the history has a gap. */
    synchronized PersistentMap<ClusterName, MemberCluster> current() {
        StoreState state = states.get();
        Optional<List<WatchEvent>> changes =
                revision.filter(last -> !last.isAfter(state.revision()))
                        .flatMap(state::changesAfter);
        Stream<StoredObject> changed =
                changes.isPresent()
                        ? changes.get().stream().map(WatchEvent::object)
                        : state.list(ResourceType.MEMBER_CLUSTERS, Namespace.NONE).stream();
        List<ResourceKey> keys =
                changed.map(StoredObject::key)
                        .filter(key -> key.type().equals(ResourceType.MEMBER_CLUSTERS))
                        .distinct()
                        .toList();
        PersistentMap<ClusterName, MemberCluster> next =
                changes.isPresent() ? members : PersistentMap.empty();
        for (ResourceKey key : keys) {
            Optional<MemberCluster> member =
                    state.get(key)
                            .flatMap(stored ->
                                    ApplicationViewReader.parse(stored, MemberCluster::read));
            next = next.updated(new ClusterName(key.name()), member);
        }
        members = next;
        revision = Optional.of(state.revision());
        return next;
    }
}
