package dev.portolan.propagation.copies;

import dev.portolan.members.ManagedMetadata;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.apply.DesiredObject;
import dev.portolan.propagation.desired.FederationSnapshot;
import dev.portolan.propagation.observe.MemberView;

import java.util.Set;

/**
 * Finds the writes that a new leader holds back until it has listed a member's pods, which takes a
 * minute in a large cluster. Edits and failovers of stateless workloads go ahead. Pure.
 */
final class PodListRule {
    private static final Set<ResourceType> WITHOUT_PODS =
            Set.of(
                    ResourceType.NAMESPACES,
                    ResourceType.CONFIG_MAPS,
                    ResourceType.SECRETS,
                    ResourceType.SERVICE_ACCOUNTS,
                    ResourceType.SERVICES);

    private PodListRule() {}

    /** Returns true if the plan of an object that the member should have may depend on its pods. */
    static boolean needsPods(ResourceKey key, FederationSnapshot snapshot, MemberView view) {
        if (!key.type().equals(ResourceType.DEPLOYMENTS)) {
            return !WITHOUT_PODS.contains(key.type());
        }
        DesiredObject desired = snapshot.desired(key).orElseThrow();
        Document copy = view.managedObjects().getOrDefault(key, Document.empty());
        int replicas =
                Math.max(
                        copy.at("spec", "replicas").asInt(), ManagedMetadata.share(copy).orElse(0));
        return desired.isProtected()
                || desired.in(view.member()).hasSingleWriter()
                || replicas > desired.shares().getOrDefault(view.member(), 0);
    }
}
