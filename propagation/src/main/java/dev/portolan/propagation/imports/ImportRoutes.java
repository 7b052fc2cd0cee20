package dev.portolan.propagation.imports;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.service.MemberService;

import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Selects the exporting clusters that receive an importing member's traffic. If no exporter is
 * healthy, the next best are used, so that failed health checks never leave an import without
 * endpoints. Pure.
 */
final class ImportRoutes {
    private ImportRoutes() {}

    /** The suitability of an exporter for one importing member, best first. */
    private enum RouteQuality {
        HEALTHY,
        /** The exporting member, or the service in it, is drained. */
        DRAINED,
        /** The exporting member is unknown, or neither Ready nor Serving. */
        NOT_SERVING,
        /** The importing member's agent cannot reach the exporter. */
        UNREACHABLE
    }

    /**
     * Returns the exporters of the best available quality among those with ready endpoints.
     *
     * @param members all members of the federation
     */
    static Set<ClusterName> selectExporters(
            MemberCluster importer,
            Collection<MemberService.Spec> exporters,
            Map<ClusterName, MemberCluster> members) {
        Map<ClusterName, RouteQuality> routes = new TreeMap<>();
        for (MemberService.Spec exporter : exporters) {
            if (exporter.readyEndpoints() > 0) {
                routes.put(exporter.cluster(), qualityOf(importer, exporter, members));
            }
        }
        return routes.values().stream()
                .min(Comparator.naturalOrder())
                .map(best ->
                        routes.keySet().stream()
                                .filter(cluster -> routes.get(cluster) == best)
                                .collect(Collectors.toUnmodifiableSet()))
                .orElse(Set.of());
    }

    /** Returns the rank of an exporter, from 0 for the best. */
    @SuppressWarnings("EnumOrdinal") // The constants are declared in this order.
    static int priorityOf(
            MemberCluster importer,
            MemberService.Spec exporter,
            Map<ClusterName, MemberCluster> members) {
        return qualityOf(importer, exporter, members).ordinal();
    }

    private static RouteQuality qualityOf(
            MemberCluster importer,
            MemberService.Spec service,
            Map<ClusterName, MemberCluster> members) {
        ClusterName exporter = service.cluster();
        MemberCluster member = members.get(exporter);
        // A managed gateway checks its own path, which the agent's probes do not take.
        boolean isProbed = member == null || !importer.hasGatewayRouteTo(member);
        if (isProbed
                && !exporter.equals(importer.name())
                && importer.status().unreachable().contains(exporter)) {
            return RouteQuality.UNREACHABLE;
        }
        if (member == null || !member.isServing()) {
            return RouteQuality.NOT_SERVING;
        }
        return member.isDrained() || service.drained()
                ? RouteQuality.DRAINED
                : RouteQuality.HEALTHY;
    }
}
