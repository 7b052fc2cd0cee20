package dev.portolan.scheduler.loop.queue;

import dev.portolan.model.placement.Plan;
import dev.portolan.model.resource.ResourceKey;

import java.util.List;
import java.util.TreeSet;

/**
 * The placements that have no unplaced replicas but could improve with more capacity. Either some
 * replicas remain on a cluster that they should leave because they fit nowhere else, or a cluster
 * that should get replicas is full. The work queue retries them when capacity is freed. Not
 * thread-safe.
 */
final class CapacityLimitedPlacements {
    private final TreeSet<ResourceKey> placements = new TreeSet<>();

    /**
     * Adds or removes a placement according to its latest plan, whether or not that plan was
     * committed.
     */
    void update(ResourceKey placement, Plan plan) {
        if (plan.capacityLimited()) {
            placements.add(placement);
        } else {
            placements.remove(placement);
        }
    }

    void remove(ResourceKey placement) {
        placements.remove(placement);
    }

    void clear() {
        placements.clear();
    }

    List<ResourceKey> placements() {
        return List.copyOf(placements);
    }
}
