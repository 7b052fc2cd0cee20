package dev.portolan.members.summary;

import dev.portolan.members.informer.PodGroup;
import dev.portolan.model.collection.PersistentMap;
import dev.portolan.model.resource.ImmutableCopy;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;

import java.util.Map;
import java.util.Set;

/**
 * All that the leader knows of a member's nodes and pods. Its size follows the number of workloads.
 * Immutable.
 *
 * @param truncatedNamespaces the namespaces of which pods were dropped for lack of memory
 */
public record MemberSummary(
        NodeSummary nodes, Map<ResourceKey, PodGroup> groups, Set<Namespace> truncatedNamespaces) {
    public static final MemberSummary EMPTY =
            new MemberSummary(NodeSummary.EMPTY, Map.of(), Set.of());

    public MemberSummary {
        groups = PersistentMap.copyOf(groups);
        truncatedNamespaces = ImmutableCopy.of(truncatedNamespaces);
    }
}
