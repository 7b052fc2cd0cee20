package dev.portolan.replication.view;

import com.google.common.base.Ticker;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.placement.PlacementPreview;
import dev.portolan.model.placement.PlacementVerdict;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.DocumentException;
import dev.portolan.model.resource.ResourceKey;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * A cache of the scheduler's per-cluster verdicts for protected workloads. A volume replica is
 * useful only in a cluster where the workload could run. Entries expire after {@link #TTL}.
 * Thread-safe.
 */
public final class PlacementVerdictCache {
    private static final Logger LOG = LoggerFactory.getLogger(PlacementVerdictCache.class);
    private static final Duration TTL = Duration.ofSeconds(10);

    private final PlacementPreview preview;
    private final Cache<ResourceKey, Map<ClusterName, PlacementVerdict>> entries;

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
    Map<ClusterName, PlacementVerdict> get(ResourceKey key, Document workload, boolean fresh) {
        Map<ClusterName, PlacementVerdict> verdicts = fresh ? null : entries.getIfPresent(key);
        if (verdicts == null) {
            verdicts = load(key, workload);
            entries.put(key, verdicts);
        }
        return verdicts;
    }

    private Map<ClusterName, PlacementVerdict> load(ResourceKey key, Document workload) {
        try {
            return switch (preview.preview(workload)) {
                // Verdicts are rendered lazily. Copy them so that this happens only once.
                case PlacementPreview.Planned planned ->
                        planned.plan().verdicts().stream()
                                .collect(
                                        Collectors.toUnmodifiableMap(
                                                PlacementVerdict::cluster, verdict -> verdict));
                case PlacementPreview.NotSelected none -> Map.of();
            };
        } catch (DocumentException e) {
            LOG.warn("event=unreadable object=\"{}\" reason=\"{}\"", key, e.getMessage());
            return Map.of();
        }
    }
}
