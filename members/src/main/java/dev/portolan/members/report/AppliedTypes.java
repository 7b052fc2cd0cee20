package dev.portolan.members.report;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.members.apply.Intent;
import dev.portolan.members.apply.Intents;
import dev.portolan.members.observe.MemberObserver;
import dev.portolan.members.observe.MemberView;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Maintains {@code MemberCluster.status.appliedTypes}: the types, beyond those that are always
 * watched, of which a member may hold copies. A new session watches them, and so finds the copies
 * of templates that were deleted in the meantime. Pure.
 */
public final class AppliedTypes {
    private static final String FIELD = "appliedTypes";

    private AppliedTypes() {}

    /** Returns the types that a MemberCluster lists. */
    public static Set<ResourceType> read(Document member) {
        Set<ResourceType> types = new TreeSet<>();
        for (JsonNode item : member.items("status", FIELD)) {
            String[] parts = item.asText().split("\\.", 2);
            types.add(new ResourceType(parts.length == 2 ? parts[1] : "", parts[0]));
        }
        return types;
    }

    /** Returns the types to list for each member because of the current placements. */
    static Map<ClusterName, Set<ResourceType>> placed(Intents intents) {
        Map<ClusterName, Set<ResourceType>> types = new HashMap<>();
        for (Intent intent : intents.byKey().values()) {
            if (!MemberObserver.alwaysWatches(intent.key().type())) {
                for (ClusterName member : intent.shares().keySet()) {
                    types.computeIfAbsent(member, _ -> new TreeSet<>()).add(intent.key().type());
                }
            }
        }
        return types;
    }

    /**
     * Returns the MemberCluster to write, or empty if nothing changes. A type leaves the list only
     * when a Ready member shows no copy of it.
     *
     * @param changed the object with the rest of its new status, if that has changed
     */
    static Optional<Document> next(
            Document stored,
            Optional<Document> changed,
            MemberView view,
            Set<ResourceType> placed) {
        Set<ResourceType> before = read(stored);
        Set<ResourceType> types = new TreeSet<>(before);
        if (view.isReady()) {
            types.removeAll(view.facts().synced());
        }
        types.addAll(placed);
        view.carried().keySet().stream()
                .map(ResourceKey::type)
                .filter(type -> !MemberObserver.alwaysWatches(type))
                .forEach(types::add);
        if (changed.isEmpty() && types.equals(before)) {
            return Optional.empty();
        }
        return Optional.of(
                changed.orElse(stored)
                        .edit(root -> {
                            ObjectNode status = root.withObject("/status");
                            status.remove(FIELD);
                            types.forEach(
                                    type -> status.withArrayProperty(FIELD).add(type.toString()));
                        }));
    }
}
