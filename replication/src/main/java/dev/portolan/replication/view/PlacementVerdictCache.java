package dev.portolan.replication.view;

import com.google.common.base.Ticker;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;

import dev.portolan.model.placement.PlacementPreview;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ResourceKey;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;

/**
 * A cache of the scheduler's per-cluster verdicts for protected workloads. A volume replica is
 * useful only in a cluster where the workload could run. Entries expire after {@link #TTL}.
 * Thread-safe.
 */
public final class PlacementVerdictCache {
    private static final Logger LOG = LoggerFactory.getLogger(PlacementVerdictCache.class);
    private static final Duration TTL = Duration.ofSeconds(10);

    private final PlacementPreview preview;
    private final Cache<ResourceKey, List<PlacementVerdict>> entries;

    public PlacementVerdictCache(PlacementPreview preview, Ticker ticker) {
        this.preview = preview;
        entries = CacheBuilder.newBuilder().ticker(ticker).expireAfterWrite(TTL).build();
    }

    /**
     * Returns one verdict per cluster, or none if no placement policy selects the workload.
     *
     * @param fresh true to bypass the cache, as before a move
     * @throws dev.portolan.model.resource.StoreException if the placement preview is unavailable
     */
    List<PlacementVerdict> get(ResourceKey key, Document workload, boolean fresh) {
        List<PlacementVerdict> verdicts = fresh ? null : entries.getIfPresent(key);
        if (verdicts == null) {
            verdicts = load(key, workload);
            entries.put(key, verdicts);
        }
        return verdicts;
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
