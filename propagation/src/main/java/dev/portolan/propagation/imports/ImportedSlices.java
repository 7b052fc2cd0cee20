package dev.portolan.propagation.imports;

import com.fasterxml.jackson.databind.node.ObjectNode;

import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.MemberCluster;
import dev.portolan.model.net.HostPort;
import dev.portolan.model.resource.Json;
import dev.portolan.model.service.MemberService;
import dev.portolan.model.service.ServiceEndpoint;
import dev.portolan.model.service.ServicePort;
import dev.portolan.model.service.TrafficSettings;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Builds the EndpointSlices of one imported service in one member cluster (KEP-1645, <i>Tracking
 * Endpoints</i>). A slice has the endpoints of one exporter, and only the ports that this exporter
 * serves. Pods in the importer's pod network are reached directly, all others through their
 * cluster's gateway. Pure.
 */
final class ImportedSlices {
    /** The maximum number of endpoints that Kubernetes accepts in one slice. */
    private static final int MAX_ENDPOINTS = 1_000;

    private final MergedExport service;
    private final MemberCluster importer;
    private final Map<ClusterName, MemberCluster> members;
    private final EndpointTopology topology;

    /**
     * For a headless service, the pods of other members with their addresses at the managed
     * gateway.
     */
    private final Map<ClusterName, List<ServiceEndpoint>> proxiedPods;

    ImportedSlices(
            MergedExport service,
            MemberCluster importer,
            Map<ClusterName, MemberCluster> members,
            Map<ClusterName, List<ServiceEndpoint>> proxiedPods) {
        this.proxiedPods = proxiedPods;
        this.service = service;
        this.importer = importer;
        this.members = members;
        this.topology = new EndpointTopology(service, importer, members);
    }

    /** Returns the exporters to which the slices cannot or may not lead. */
    List<ClusterName> unroutable() {
        return service.exporters().stream()
                .filter(exporter -> !isRoutable(exporter))
                .map(MemberService.Spec::cluster)
                .toList();
    }

    List<ObjectNode> build() {
        List<ServicePort> ports = service.resolution().ports();
        List<MemberService.Spec> exporters =
                service.exporters().stream()
                        .filter(this::isRoutable)
                        .filter(exporter -> !service.resolution().lostEveryPort(exporter.ports()))
                        .toList();
        Set<ClusterName> preferred = ImportRoutes.selectExporters(importer, exporters, members);
        // A drained or unhealthy exporter still serves the ports that no better exporter has.
        Map<ClusterName, List<ServicePort>> activePorts = new HashMap<>();
        for (ServicePort port : ports) {
            var backing =
                    exporters.stream()
                            .filter(candidate -> backingPort(port, candidate).isPresent())
                            .toList();
            for (ClusterName active : ImportRoutes.selectExporters(importer, backing, members)) {
                activePorts.computeIfAbsent(active, _ -> new ArrayList<>()).add(port);
            }
        }
        List<ObjectNode> slices = new ArrayList<>();
        for (MemberService.Spec exporter : exporters) {
            ClusterName source = exporter.cluster();
            boolean active = preferred.contains(source) || activePorts.containsKey(source);
            for (String family : service.resolution().traffic().ipFamilies()) {
                slices.addAll(
                        buildSlices(
                                exporter, family, activePorts.getOrDefault(source, ports), active));
            }
        }
        return slices;
    }

    /**
     * Builds the slices of the exporters to which only the managed gateways lead. Each has the
     * import's virtual IP as its endpoint, for programs that route by these slices.
     */
    List<ObjectNode> buildForPeers(List<ClusterName> peers, List<String> importIps) {
        List<ServicePort> ports =
                service.resolution().ports().stream().filter(GatewayImport::isTcp).toList();
        List<ObjectNode> slices = new ArrayList<>();
        for (MemberService.Spec exporter : service.exporters()) {
            if (peers.contains(exporter.cluster()) && !isRoutable(exporter)) {
                for (String ip : importIps) {
                    ObjectNode slice =
                            emptySlice(exporter.cluster(), TrafficSettings.familyOf(ip), 0);
                    addEndpoint(
                            slice,
                            exporter.cluster(),
                            new ServiceEndpoint(
                                    ip, Optional.empty(), exporter.readyEndpoints() > 0),
                            true);
                    slice.set("ports", Json.array(slicePorts(ports, exporter, exporter.ports())));
                    slices.add(slice);
                }
            }
        }
        return slices;
    }

    private List<ObjectNode> buildSlices(
            MemberService.Spec exporter, String family, List<ServicePort> ports, boolean active) {
        Map<List<ServicePort>, List<ServiceEndpoint>> byPorts = new LinkedHashMap<>();
        for (ServiceEndpoint endpoint : targets(exporter)) {
            if (TrafficSettings.familyOf(endpoint.address()).equals(family)) {
                byPorts.computeIfAbsent(listeningPorts(exporter, endpoint), _ -> new ArrayList<>())
                        .add(endpoint);
            }
        }
        List<ObjectNode> slices = new ArrayList<>();
        byPorts.forEach((listening, endpoints) -> {
            for (int from = 0; from < endpoints.size(); from += MAX_ENDPOINTS) {
                ObjectNode slice = emptySlice(exporter.cluster(), family, slices.size());
                endpoints.stream()
                        .skip(from)
                        .limit(MAX_ENDPOINTS)
                        .forEach(endpoint ->
                                addEndpoint(slice, exporter.cluster(), endpoint, active));
                slice.set("ports", Json.array(slicePorts(ports, exporter, listening)));
                slices.add(slice);
            }
        });
        return slices;
    }

    /**
     * Returns the ready addresses to which the slices of an exporter lead for one of its ports, in
     * the service's primary IP family.
     */
    Stream<HostPort> readyAddresses(MemberService.Spec exporter, ServicePort port) {
        String family = service.resolution().traffic().ipFamilies().getFirst();
        return targets(exporter).stream()
                .filter(ServiceEndpoint::ready)
                .filter(endpoint -> TrafficSettings.familyOf(endpoint.address()).equals(family))
                .flatMap(endpoint ->
                        port
                                .findSameName(listeningPorts(exporter, endpoint))
                                .filter(ServicePort::hasValidNumber)
                                .map(target -> new HostPort(endpoint.address(), target.port()))
                                .stream());
    }

    private boolean isRoutable(MemberService.Spec exporter) {
        return exporter.admits(importer.name())
                && (isDirect(exporter) || !exporter.gatewayAddresses().isEmpty());
    }

    private boolean isDirect(MemberService.Spec exporter) {
        MemberCluster member = members.get(exporter.cluster());
        return proxiedPods.containsKey(exporter.cluster())
                || (member != null && importer.sharesPodNetworkWith(member));
    }

    private List<ServiceEndpoint> targets(MemberService.Spec exporter) {
        if (isDirect(exporter)) {
            return proxiedPods.getOrDefault(exporter.cluster(), exporter.endpoints());
        }
        boolean anyReady = exporter.readyEndpoints() > 0;
        return exporter.gatewayAddresses().stream()
                .map(address -> new ServiceEndpoint(address, Optional.empty(), anyReady))
                .toList();
    }

    private List<ServicePort> listeningPorts(
            MemberService.Spec exporter, ServiceEndpoint endpoint) {
        return isDirect(exporter) ? exporter.portsOf(endpoint) : exporter.ports();
    }

    private List<ServicePort> slicePorts(
            List<ServicePort> imported, MemberService.Spec exporter, List<ServicePort> listening) {
        List<ServicePort> ports = new ArrayList<>();
        for (ServicePort port : imported) {
            backingPort(port, exporter)
                    .flatMap(exporterPort -> exporterPort.findSameName(listening))
                    .ifPresent(target ->
                            ports.add(ImportNames.namedPort(service, port, target.port())));
        }
        return ports;
    }

    private Optional<ServicePort> backingPort(ServicePort port, MemberService.Spec exporter) {
        return service.resolution().backingPort(port, exporter.ports());
    }

    private ObjectNode emptySlice(ClusterName source, String family, int index) {
        String name =
                ImportNames.sliceName(service.service().name(), source)
                        + (family.equals("IPv6") ? ".ipv6" : "")
                        + (index > 0 ? "." + (index + 1) : "");
        ObjectNode slice =
                ImportNames.newObject(
                        "discovery.k8s.io/v1", "EndpointSlice", service.service(), name);
        ObjectNode labels =
                slice.withObject("/metadata/labels")
                        .put(ImportNames.SOURCE_CLUSTER, source.value())
                        .put("endpointslice.kubernetes.io/managed-by", "portolan");
        if (!service.headless()) {
            labels.put(
                    "kubernetes.io/service-name",
                    ImportNames.serviceName(service.service().name()));
        }
        return slice.put("addressType", family);
    }

    private void addEndpoint(
            ObjectNode slice, ClusterName source, ServiceEndpoint endpoint, boolean active) {
        ObjectNode entry = slice.withArray("/endpoints").addObject();
        entry.withArray("/addresses").add(endpoint.address());
        endpoint.hostname().ifPresent(hostname -> entry.put("hostname", hostname));
        entry.withObject("/conditions").put("ready", endpoint.ready() && active);
        topology.addTopology(entry, source, endpoint);
    }
}
