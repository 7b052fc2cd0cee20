package dev.portolan.scheduler.loop.cache;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Dirty flags that let the {@code SchedulingView} update its indexes incrementally. The scheduling
 * loop's caches set them, and the view drains them before each decision. Not thread-safe.
 */
public final class ChangeTracker {
    /**
     * Bounds memory on a follower node, which does not schedule and so does not drain the changes.
     */
    private static final int MAX_PLACEMENTS = 50_000;

    private final Set<ResourceKey> changedPlacements = new HashSet<>();
    private final Set<Namespace> changedNamespaces = new HashSet<>();
    private boolean membersChanged;
    private boolean servicesChanged;
    private boolean rebuildNeeded = true;

    /** Records that an object was created, updated or deleted. */
    void onObjectChanged(ResourceKey key) {
        ResourceType type = key.type();
        if (type.equals(ResourceType.PLACEMENTS)) {
            invalidatePlacement(key);
        } else if (type.equals(ResourceType.MEMBER_CLUSTERS)) {
            membersChanged = true;
        } else if (type.equals(ResourceType.MEMBER_SERVICES)) {
            servicesChanged = true;
        }
    }

    /** Records a change of a placement, of its in-flight state or of its workload. */
    void invalidatePlacement(ResourceKey key) {
        if (changedPlacements.size() >= MAX_PLACEMENTS) {
            changedPlacements.clear();
            invalidateAll();
        }
        changedPlacements.add(key);
    }

    /** Records a change of a quota or of a policy with workload affinity. */
    void invalidateNamespace(Namespace namespace) {
        if (namespace.isNone() || changedNamespaces.size() >= MAX_PLACEMENTS) {
            invalidateAll();
        } else {
            changedNamespaces.add(namespace);
        }
    }

    public List<Namespace> changedNamespaces() {
        return List.copyOf(changedNamespaces);
    }

    /**
     * Forces a full rebuild, for a change that affects all placements or whose extent is unknown.
     */
    public void invalidateAll() {
        rebuildNeeded = true;
    }

    public boolean needsRebuild() {
        return rebuildNeeded;
    }

    public boolean hasMemberChanges() {
        return membersChanged;
    }

    public boolean hasServiceChanges() {
        return servicesChanged;
    }

    /** Resets all flags, and returns the keys of the changed placements. */
    public List<ResourceKey> drain() {
        List<ResourceKey> changed = new ArrayList<>(changedPlacements);
        changedPlacements.clear();
        changedNamespaces.clear();
        membersChanged = false;
        servicesChanged = false;
        rebuildNeeded = false;
        return changed;
    }
}
