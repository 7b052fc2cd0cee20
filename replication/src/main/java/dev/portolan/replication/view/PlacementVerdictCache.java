package dev.portolan.replication.view;

import dev.portolan.model.placement.PlacementPreview;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ResourceKey;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A cache of the scheduler's per-cluster verdicts for protected workloads. A volume replica is
 * useful only in a cluster where the workload could run. Entries expire after {@link #TTL}.
 * Thread-safe.
 */
public final class PlacementVerdictCache {
    private static final Logger LOG = LoggerFactory.getLogger(PlacementVerdictCache.class);
    private static final Duration TTL = Duration.ofSeconds(10);

    private final PlacementPreview preview;
    private final InstantSource clock;
    private final Map<ResourceKey, CacheEntry> entries = new ConcurrentHashMap<>();

    private record CacheEntry(Instant loadedAt, List<PlacementVerdict> verdicts) {}

    public PlacementVerdictCache(PlacementPreview preview, InstantSource clock) {
        this.preview = preview;
        this.clock = clock;
    }

    /**
     * Returns one verdict per cluster, or none if no placement policy selects the workload.
     *
     * @param fresh true to bypass the cache, as before a move
     * @throws dev.portolan.model.resource.StoreException if the placement preview is unavailable
     */
    List<PlacementVerdict> get(ResourceKey key, Document workload, boolean fresh) {
        Instant now = clock.instant();
        entries.values().removeIf(entry -> !entry.loadedAt().plus(TTL).isAfter(now));
        CacheEntry cached = entries.get(key);
        if (cached == null || fresh) {
            // Not computeIfAbsent: a slow preview must not block other applications.
            cached = new CacheEntry(now, load(key, workload));
            entries.put(key, cached);
        }
        return cached.verdicts();
    }

    private List<PlacementVerdict> load(ResourceKey key, Document workload) {
        try {
            return switch (preview.preview(workload)) {
                // Verdicts are rendered lazily. Copy them so that this happens only once.
                case PlacementPreview.Planned planned -> List.copyOf(planned.plan().verdicts());
                case PlacementPreview.NotSelected none -> List.of();
            };
        } catch (DocumentException e) {
            LOG.warn("event=unreadable object=\"{}\" reason=\"{}\"", key, e.getMessage());
            return List.of();
        }
    }
}
