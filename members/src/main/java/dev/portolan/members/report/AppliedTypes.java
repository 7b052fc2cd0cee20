package dev.portolan.members.report;

import dev.portolan.members.apply.DesiredObject;
import dev.portolan.members.apply.DesiredState;
import dev.portolan.members.observe.MemberObserver;
import dev.portolan.members.observe.MemberView;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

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
        for (String item : status.appliedTypes()) {
            String[] parts = item.split("\\.", 2);
            types.add(new ResourceType(parts.length == 2 ? parts[1] : "", parts[0]));
        }
        return types;
    }

    /** Returns the types to list for each member because of the current placements. */
    static Map<ClusterName, Set<ResourceType>> placedTypesByMember(DesiredState desiredState) {
        Map<ClusterName, Set<ResourceType>> types = new HashMap<>();
        for (DesiredObject desired : desiredState.byKey().values()) {
            if (!MemberObserver.alwaysWatches(desired.key().type())) {
                for (ClusterName member : desired.shares().keySet()) {
                    types.computeIfAbsent(member, _ -> new TreeSet<>()).add(desired.key().type());
                }
            }
        }
        return types;
    }

    /** Returns the new list. A type leaves it only when a Ready member shows no copy of it. */
    static List<String> next(
            MemberCluster.Status before, MemberView view, Set<ResourceType> placed) {
        Set<ResourceType> types = read(before);
        if (view.isReady()) {
            types.removeAll(view.facts().syncedTypes());
        }
        types.addAll(placed);
        view.managedObjects().keySet().stream()
                .map(ResourceKey::type)
                .filter(type -> !MemberObserver.alwaysWatches(type))
                .forEach(types::add);
        return types.stream().map(ResourceType::toString).toList();
    }
}
