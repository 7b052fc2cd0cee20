package dev.portolan.model.placement;

import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.resource.Document;

import java.time.Instant;
import java.util.List;

/**
 * The client for external placement plugins. A call blocks for at most the plugin's timeout and
 * never throws: failures are reported in the response. Thread-safe.
 */
@FunctionalInterface
public interface PlacementPluginClient {
    PluginResponse call(
            PlacementPlugin plugin, Document manifest, List<MemberCluster> clusters, Instant now);

    /** Returns a client that reports every plugin as unavailable. */
    static PlacementPluginClient none() {
        return (plugin, manifest, clusters, now) ->
                PluginResponse.failed(
                        plugin.name(), now, "placement plugins are not available here");
    }
}
