package dev.portolan.control.placement;

import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Dirty flags that let the {@code SchedulingView} update its indexes incrementally. The scheduling loop's caches set them, and the view drains them before each decision. Not thread-safe.
 */
final class Changes {
    /**
 * Bounds memory on a follower node, which does not schedule and so does not drain the changes.
 */
    private static final int MAX_PLACEMENTS = 50_000;

    private final Set<ResourceKey> placements = new HashSet<>();
    private boolean members;
    private boolean services;
    private boolean everything = true;

    /**
 * Records that an object was created, updated or deleted.
 */
    void stored(ResourceKey key) {
        ResourceType type = key.type();
        if (type.equals(ResourceType.PLACEMENTS)) {
            placement(key);
        } else if (type.equals(ResourceType.MEMBER_CLUSTERS)) {
            members = true;
        } else if (type.equals(ResourceType.MEMBER_SERVICES)) {
            services = true;
        }
    }

    /**
 * Records a change of a placement, of its in-flight state or of its workload.
 */
    void placement(ResourceKey key) {
        if (placements.size() >= MAX_PLACEMENTS) {
            placements.clear();
            everything();
        }
        placements.add(key);
    }

    /**
 * Forces a full rebuild, for a change that affects all placements or whose extent is unknown.
 */
    void everything() {
        everything = true;
    }

    boolean isEverything() {
        return everything;
    }

    boolean hasMembers() {
        return members;
    }

    boolean hasServices() {
        return services;
    }

    /**
 * Resets all flags, and returns the keys of the changed placements.
 */
    List<ResourceKey> followed() {
        List<ResourceKey> changed = new ArrayList<>(placements);
        placements.clear();
        members = false;
        services = false;
        everything = false;
        return changed;
    }
}
