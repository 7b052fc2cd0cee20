package dev.portolan.propagation.runtime;

import dev.portolan.controller.Informer;
import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.members.connect.MemberConnectionRegistry;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.WatchEvent;

import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Maintains a connection to each member on every node, because a new leader needs it at once. */
final class ConnectionReconciler implements Reconciler<ClusterName> {

    private final MemberConnectionRegistry connections;

    /** The name and the Secret of each member. */
    private final Informer<Map.Entry<String, ResourceKey>> members =
            new Informer<>(member ->
                    MemberConnectionRegistry.secretKey(member.content())
                            .map(secret -> Map.entry(member.key().name(), secret)));

    private final Informer<Map.Entry<String, ResourceKey>>.Index<ResourceKey> bySecret =
            members.indexBy(Map.Entry::getValue);

    ConnectionReconciler(MemberConnectionRegistry connections) {

        this.connections = connections;
    }

    @Override
    public List<ResourceType> types() {
        return List.of(ResourceType.SECRETS, ResourceType.MEMBER_CLUSTERS);
    }

    /** Enqueues all known members, because a new list does not report those that were deleted. */
    @Override
    public List<ResourceStore.Subscription> subscribe(Consumer<ClusterName> enqueue) {
        connections.names().forEach(enqueue);
        return List.of();
    }

    @Override
    public void observe(WatchEvent event, Consumer<ClusterName> enqueue) {
        ResourceKey key = event.object().key();

        if (key.type().equals(ResourceType.SECRETS)) {
            bySecret.get(key)
                    .forEach(member -> ClusterName.tryParse(member.getKey()).ifPresent(enqueue));
        } else if (event.changes(member -> member.at("spec"))) {
            members.observe(event);
            ClusterName.tryParse(key.name()).ifPresent(enqueue);
        }
    }

    @Override
    public ReconcileResult reconcile(ClusterName member) {
        return connections.refresh(member).map(ReconcileResult::after).orElse(ReconcileResult.DONE);
    }
}
