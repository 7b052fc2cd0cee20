package dev.portolan.propagation.imports;

import com.google.common.net.InetAddresses;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.LatencyMatrix;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.service.MemberService;
import dev.portolan.model.service.ServicePort;
import dev.portolan.propagation.imports.MemberRoute.State;
import dev.portolan.propagation.imports.MemberRoute.Via;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Selects the exporting clusters that receive an importing member's traffic. If no exporter is
 * healthy, the next best are used, so that failed health checks never leave an import without
 * endpoints. Pure.
 */
public final class ImportRoutes {
    private ImportRoutes() {}

    /** Returns the routes to the exporters of one of a service's merged ports, by member name. */
    static List<MemberRoute> of(
            MergedExport service,
            ServicePort port,
            MemberCluster importer,
            Map<ClusterName, MemberCluster> members) {
        var slices = new ImportedSlices(service, importer, members, Map.of());
        boolean hasGateway =
                GatewayImport.isTcp(port) && GatewayImport.appliesTo(service, importer);
        List<MemberRoute> routes = new ArrayList<>();
        for (MemberService.Spec exporter : service.exporters()) {
            ServicePort backing =
                    service.resolution().backingPort(port, exporter.ports()).orElse(null);
            MemberCluster member = members.get(exporter.cluster());
            if (backing == null || member == null) {
                continue;
            }
            Via via = viaOf(exporter, member, importer, hasGateway);
            State state = stateOf(exporter, via, importer, members);
            OptionalDouble latency =
                    LatencyMatrix.of(List.of(importer, member))
                            .between(importer.name(), member.name());
            routes.add(
                    new MemberRoute(
                            member.name(),
                            via,
                            state,
                            exporter.readyEndpoints(),
                            latency.stream().boxed().findAny(),
                            via == Via.ManagedGateway || state == State.NotAllowed
                                    ? List.of()
                                    : slices.readyAddresses(exporter, backing).toList(),
                            hasGateway && (!service.headless() || via == Via.ManagedGateway)
                                    ? exporter.allowedCallers().namespaces()
                                    : List.of()));
        }
        return routes;
    }

    private static Via viaOf(
            MemberService.Spec exporter,
            MemberCluster member,
            MemberCluster importer,
            boolean hasGateway) {
        if (member.name().equals(importer.name())) {
            return Via.OwnMember;
        }
        if (!exporter.headless() && exporter.traffic().internalTrafficPolicy().equals("Local")) {
            return Via.None;
        }
        boolean isPeer = hasGateway && importer.hasGatewayRouteTo(member);
        if (importer.sharesPodNetworkWith(member) && (exporter.headless() || !isPeer)) {
            return Via.PodNetwork;
        }
        if (isPeer) {
            return Via.ManagedGateway;
        }
        return exporter.gatewayAddresses().isEmpty() ? Via.None : Via.LoadBalancer;
    }

    private static State stateOf(
            MemberService.Spec exporter,
            Via via,
            MemberCluster importer,
            Map<ClusterName, MemberCluster> members) {
        if (!exporter.admits(importer.name())) {
            return State.NotAllowed;
        }
        if (via == Via.None) {
            return State.NoRoute;
        }
        if (exporter.readyEndpoints() == 0) {
            return State.NoEndpoints;
        }
        return via == Via.ManagedGateway
                        && importer.gatewayStatus()
                                .orElseThrow()
                                .unreachable()
                                .contains(exporter.cluster())
                ? State.Unreachable
                : qualityOf(importer, exporter, members);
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
        Map<ClusterName, State> routes = new TreeMap<>();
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

    private static State qualityOf(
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
            return State.Unreachable;
        }
        if (member == null || !member.isServing()) {
            return State.NotServing;
        }
        return member.divertsTraffic() || service.drained() ? State.Drained : State.Healthy;
    }

    /**
     * Applies Kubernetes' rule for endpoints, so that no report leads a gateway to itself or to a
     * cloud's metadata service.
     */
    public static boolean isEndpointAddress(String address) {
        if (address.contains("%") || !InetAddresses.isInetAddress(address)) {
            return false;
        }
        InetAddress ip = InetAddresses.forString(address);
        return !ip.isLoopbackAddress() && !ip.isLinkLocalAddress() && !ip.isAnyLocalAddress();
    }
}
