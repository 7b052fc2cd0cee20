package dev.portolan.propagation.report;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.ResourceRanges;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.propagation.observe.MemberObserver;
import dev.portolan.propagation.observe.MemberView;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Maintains {@code MemberCluster.status.appliedTypes}: the resource types, beyond those that are
 * always watched, of which a member may hold propagated objects. After a leader change or a new
 * connection, these types are watched again, so that copies are cleaned up even if their originals
 * were deleted in the meantime. Pure.
 */
public final class AppliedTypes {

    private AppliedTypes() {}

    /** Returns the types that a MemberCluster lists. */
    public static Set<ResourceType> read(MemberCluster.Status status) {
        Set<ResourceType> types = new TreeSet<>();
        status.appliedTypes().forEach(name -> types.add(ResourceType.parse(name)));
        return types;
    }

    /**
     * Returns the new list. A type leaves it only when a Ready member shows no copy of it.
     *
     * @param placed the types of the objects that go to the member
     */
    static List<String> next(
            MemberCluster.Status before, MemberView view, Set<ResourceType> placed) {
        Set<ResourceType> types = read(before);
        if (view.isReady()) {
            types.removeAll(view.facts().syncedTypes());
        }
        Stream.concat(
                        placed.stream(),
                        ResourceRanges.types(view.managedObjects().keySet()).stream())
                .filter(type -> !MemberObserver.alwaysWatches(type))
                .forEach(types::add);
        return types.stream().map(ResourceType::toString).toList();
    }
}
