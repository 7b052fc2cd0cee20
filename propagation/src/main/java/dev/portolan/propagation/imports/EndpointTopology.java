package dev.portolan.propagation.imports;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.service.ServiceEndpoint;

import java.util.Map;
import java.util.Set;

/**
 * Writes the node, zone and hints of imported endpoints. kube-proxy needs them to carry out {@code
 * internalTrafficPolicy} and {@code trafficDistribution}. Pure.
 */
final class EndpointTopology {
    private static final String SAME_NODE = "PreferSameNode";
    static final Set<String> ZONE_AWARE = Set.of("PreferClose", "PreferSameZone", SAME_NODE);

    /** A hint that matches no client. kube-proxy ignores all hints if one endpoint has none. */
    private static final String REMOTE_HINT = "remote.portolan.dev";

    private final MemberCluster importer;
    private final Map<ClusterName, MemberCluster> members;
    private final boolean zoneHints;
    private final boolean nodeHints;

    EndpointTopology(
            MergedExport service, MemberCluster importer, Map<ClusterName, MemberCluster> members) {
        this.importer = importer;
        this.members = members;
        String distribution = service.resolution().traffic().trafficDistribution();
        zoneHints = ZONE_AWARE.contains(distribution);
        // Older API servers reject node hints. The importer's own export proves that it has them.
        nodeHints =
                distribution.equals(SAME_NODE)
                        && service.exporters().stream()
                                .filter(exporter -> exporter.cluster().equals(importer.name()))
                                .map(localExport -> localExport.traffic().trafficDistribution())
                                .anyMatch(SAME_NODE::equals);
    }

    /**
     * Adds the topology fields to an EndpointSlice entry. Node names are unique only within a
     * cluster and zone names only within a region, so endpoints from elsewhere get {@link
     * #REMOTE_HINT}.
     */
    void addTopology(ObjectNode entry, ClusterName source, ServiceEndpoint endpoint) {
        boolean onLocalNode = source.equals(importer.name()) && !endpoint.nodeName().isEmpty();
        if (onLocalNode) {
            entry.put("nodeName", endpoint.nodeName());
        }
        if (!endpoint.zone().isEmpty()) {
            entry.put("zone", endpoint.zone());
        }
        if (zoneHints) {
            boolean comparable = !endpoint.zone().isEmpty() && sharesRegion(source);
            entry.withArray("/hints/forZones")
                    .addObject()
                    .put("name", comparable ? endpoint.zone() : REMOTE_HINT);
        }
        if (nodeHints) {
            entry.withArray("/hints/forNodes")
                    .addObject()
                    .put("name", onLocalNode ? endpoint.nodeName() : REMOTE_HINT);
        }
    }

    private boolean sharesRegion(ClusterName source) {
        MemberCluster exporter = members.get(source);
        return exporter != null
                && exporter.spec().provider().equals(importer.spec().provider())
                && exporter.spec().region().equals(importer.spec().region());
    }
}
