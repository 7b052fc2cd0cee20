package dev.portolan.scheduler.loop.cache;

import dev.portolan.model.placement.Placement;
import dev.portolan.model.resource.ResourceKey;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/**
 * The placements that the scheduling loop has decided but has not yet seen on the watch. Like
 * assumed pods in kube-scheduler, they reserve capacity while their commit is in flight. Not
 * thread-safe.
 */
public final class InFlightPlacements {
    private final Map<ResourceKey, Placement> placements = new TreeMap<>();
    private final ChangeTracker changes;

    public InFlightPlacements(ChangeTracker changes) {
        this.changes = changes;
    }

    public void put(Placement placement) {
        placements.put(placement.key(), placement);
        changes.invalidatePlacement(placement.key());
    }

    public void remove(ResourceKey key) {
        if (placements.remove(key) != null) {
            changes.invalidatePlacement(key);
        }
    }

    public void clear() {
        placements.clear();
        changes.invalidateAll();
    }

    /** Returns a live view of the keys. */
    public Set<ResourceKey> keys() {
        return Collections.unmodifiableSet(placements.keySet());
    }

    public int size() {
        return placements.size();
    }

    public Optional<Placement> get(ResourceKey key) {
        return Optional.ofNullable(placements.get(key));
    }

    public boolean contains(ResourceKey key) {
        return placements.containsKey(key);
    }

    /** Returns true if the key is in flight with the same spec and hold as the stored placement. */
    public boolean matchesStored(ResourceKey key, Optional<Placement> stored) {
        Placement inFlight = placements.get(key);
        return inFlight != null
                && stored.filter(placement ->
                                placement.spec().equals(inFlight.spec())
                                        && placement
                                                .status()
                                                .hold()
                                                .equals(inFlight.status().hold()))
                        .isPresent();
    }

    public void forEach(BiConsumer<ResourceKey, Placement> visitor) {
        placements.forEach(visitor);
    }
}
