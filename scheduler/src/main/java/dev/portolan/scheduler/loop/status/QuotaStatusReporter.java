package dev.portolan.scheduler.loop.status;

import dev.portolan.model.policy.PlacementQuota;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.scheduler.loop.cache.ClusterCache;
import dev.portolan.scheduler.loop.step.SchedulingEffect;
import dev.portolan.scheduler.loop.view.QuotaUsageTracker;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Writes the current usage to the status of each PlacementQuota. Updates are coalesced to at most
 * one per second for each quota. Not thread-safe.
 */
public final class QuotaStatusReporter {
    static final Duration INTERVAL = Duration.ofSeconds(1);

    private Optional<Instant> nextReportAt = Optional.empty();
    private boolean dirty = true;

    /** Requests a report if objects of this type affect quota usage. */
    public void onObjectChanged(ResourceType type) {
        dirty |=
                type.equals(ResourceType.PLACEMENTS)
                        || type.equals(ResourceType.PLACEMENT_QUOTAS)
                        || type.equals(ResourceType.MEMBER_CLUSTERS);
    }

    /** Requests a report unconditionally. */
    public void markDirty() {
        dirty = true;
    }

    public Optional<Instant> nextDeadline() {
        return nextReportAt;
    }

    public List<SchedulingEffect> dueEffects(ClusterCache cache, Instant now) {
        if (dirty && nextReportAt.isEmpty() && !cache.quotas().isEmpty()) {
            nextReportAt = Optional.of(now.plus(INTERVAL));
        }
        dirty = false;
        if (nextReportAt.isEmpty() || nextReportAt.get().isAfter(now)) {
            return List.of();
        }
        nextReportAt = Optional.empty();
        QuotaUsageTracker usage = new QuotaUsageTracker(cache);
        List<SchedulingEffect> effects = new ArrayList<>();
        cache.quotas()
                .forEach((key, quota) ->
                        cache.get(key)
                                .flatMap(stored -> statusUpdate(key, stored, usage.status(quota)))
                                .ifPresent(effects::add));
        return List.copyOf(effects);
    }

    private static Optional<SchedulingEffect> statusUpdate(
            ResourceKey key, StoredObject stored, PlacementQuota.Status status) {
        return status.equals(storedStatus(stored))
                ? Optional.empty()
                : Optional.of(
                        new SchedulingEffect.WriteStatus(
                                key,
                                stored.content()
                                        .edit(root -> root.set("status", Json.tree(status))),
                                stored.revision()));
    }

    private static PlacementQuota.Status storedStatus(StoredObject stored) {
        try {
            return stored.content().read(PlacementQuota.Status.class, "status");
        } catch (DocumentException e) {
            return PlacementQuota.Status.EMPTY;
        }
    }
}
