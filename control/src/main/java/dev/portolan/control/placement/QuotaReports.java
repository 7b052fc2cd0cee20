package dev.portolan.control.placement;

import dev.portolan.model.policy.PlacementQuota;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.Json;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.StoredObject;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Writes the current usage to the status of each PlacementQuota. Updates are coalesced to at most one per second for each quota. Not thread-safe.
 */
final class QuotaReports {
    static final Duration INTERVAL = Duration.ofSeconds(1);

    private Optional<Instant> nextAt = Optional.empty();
    private boolean wanted = true;

    /**
 * Requests a report if objects of this type affect quota usage.
 */
    void note(ResourceType type) {
        wanted |=
                type.equals(ResourceType.PLACEMENTS)
                        || type.equals(ResourceType.PLACEMENT_QUOTAS)
                        || type.equals(ResourceType.MEMBER_CLUSTERS);
    }

    /**
 * Requests a report unconditionally.
 */
    void everything() {
        wanted = true;
    }

    Optional<Instant> next() {
        return nextAt;
    }

    List<Effect> due(Mirror mirror, Instant now) {
        if (wanted && nextAt.isEmpty() && !mirror.quotas().isEmpty()) {
            nextAt = Optional.of(now.plus(INTERVAL));
        }
        wanted = false;
        if (nextAt.isEmpty() || nextAt.get().isAfter(now)) {
            return List.of();
        }
        nextAt = Optional.empty();
        QuotaUse use = new QuotaUse(mirror);
        List<Effect> effects = new ArrayList<>();
        mirror.quotas()
                .forEach((key, quota) ->
                        mirror.get(key)
                                .flatMap(stored -> report(key, stored, use.status(quota)))
                                .ifPresent(effects::add));
        return effects;
    }

    private static Optional<Effect> report(
            ResourceKey key, StoredObject stored, PlacementQuota.Status status) {
        return status.equals(written(stored))
                ? Optional.empty()
                : Optional.of(
                        new Effect.WriteStatus(
                                key,
                                stored.content()
                                        .edit(root -> root.set("status", Json.tree(status))),
                                stored.revision()));
    }

    private static PlacementQuota.Status written(StoredObject stored) {
        try {
            return stored.content().read(PlacementQuota.Status.class, "status");
        } catch (DocumentException e) {
            return PlacementQuota.Status.EMPTY;
        }
    }
}
