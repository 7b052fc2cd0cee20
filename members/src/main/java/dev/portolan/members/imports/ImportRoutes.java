package dev.portolan.members.imports;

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
 * Which exporters take the traffic of an importing member: those of the best kind that there is, so
 * that an import is never without endpoints because somebody does not answer. Pure.
 */
final class ImportRoutes {
    private ImportRoutes() {}

    /** How good an exporter is for an importing member, the best first. */
    private enum Route {
        OPEN,
        /** All work is to leave it, or all clients of the service. */
        DRAINED,
        /** It does not answer the federation. */
        SILENT,
        /** Its gateway does not answer the importing member. */
        BROKEN
    }

    /**
     * @param members all that there are
     */
    static Set<ClusterName> open(
            MemberCluster importer,
            Collection<MemberService.Spec> exporters,
            Map<ClusterName, MemberCluster> members) {
        Map<ClusterName, Route> routes = new TreeMap<>();
        for (MemberService.Spec exporter : exporters) {
            if (exporter.readyEndpoints() > 0) {
                routes.put(exporter.cluster(), route(importer, exporter, members));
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

    private static Route route(
            MemberCluster importer,
            MemberService.Spec service,
            Map<ClusterName, MemberCluster> members) {
        ClusterName exporter = service.cluster();
        if (!exporter.equals(importer.name())
                && importer.status().unreachable().contains(exporter)) {
            return Route.BROKEN;
        }
        MemberCluster member = members.get(exporter);
        if (member == null || !member.isServing()) {
            return Route.SILENT;
        }
        return member.isDrained() || service.drained() ? Route.DRAINED : Route.OPEN;
    }
}
