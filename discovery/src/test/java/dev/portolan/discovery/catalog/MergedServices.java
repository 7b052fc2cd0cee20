package dev.portolan.discovery.catalog;

import dev.portolan.discovery.client.ClientNetworks;
import dev.portolan.discovery.member.MemberAvailability;
import dev.portolan.discovery.member.NetworkPaths;
import dev.portolan.discovery.member.SlowStart;
import dev.portolan.discovery.names.GlobalNames;
import dev.portolan.discovery.service.ImportType;
import dev.portolan.discovery.service.ImportedService;
import dev.portolan.discovery.service.ServiceExporter;
import dev.portolan.model.cluster.ClusterName;
import dev.portolan.model.cluster.LatencyMatrix;
import dev.portolan.model.collection.PersistentSortedMap;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.service.ServiceEndpoint;
import dev.portolan.model.service.ServicePort;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** A test factory that builds catalogs from merged services, without stored objects. */
public final class MergedServices {
    private MergedServices() {}

    /** Creates an exporter that is neither in slow start nor drained. */
    public static ServiceExporter exporter(
            ClusterName cluster,
            MemberAvailability availability,
            List<ServicePort> ports,
            List<String> gatewayAddresses,
            List<ServiceEndpoint> endpoints) {
        return new ServiceExporter(
                cluster,
                availability,
                ports,
                gatewayAddresses,
                endpoints,
                SlowStart.FULL_SHARE,
                false,
                Optional.empty());
    }

    /** Creates a catalog from already merged services, without global names. */
    public static ServiceCatalog catalog(
            Revision revision,
            List<ImportedService> services,
            ClientNetworks networks,
            LatencyMatrix latency) {
        return catalog(
                revision,
                services,
                networks,
                NetworkPaths.allReachable(latency),
                SlowStart.NONE,
                Instant.MAX);
    }

    /**
     * Creates a catalog from already merged services, with the given reachability and slow-start
     * state.
     */
    public static ServiceCatalog catalog(
            Revision revision,
            List<ImportedService> services,
            ClientNetworks networks,
            NetworkPaths paths,
            SlowStart slowStart,
            Instant now) {
        var builder = new ServiceTableBuilder();
        Map<ClusterName, MemberAvailability> availability = new HashMap<>();
        for (ImportedService service : services) {
            builder.putExport(service.name(), Instant.EPOCH, revision);
            for (MemberServiceReport report : reportsOf(service)) {
                builder.putReport(service.name(), report, revision);
            }
            service.exporters()
                    .forEach(exporter ->
                            availability.put(exporter.cluster(), exporter.availability()));
        }
        return new ServiceCatalog(
                revision,
                builder.build(),
                new MemberRoutingView(availability, networks, paths, slowStart, now),
                GlobalNames.NONE,
                PersistentSortedMap.empty());
    }

    /** Returns one report for each member that exports or imports the service. */
    private static List<MemberServiceReport> reportsOf(ImportedService service) {
        Map<ClusterName, List<String>> importIps = new TreeMap<>(service.importIps());
        List<MemberServiceReport> reports = new ArrayList<>();
        for (ServiceExporter exporter : service.exporters()) {
            List<String> localImportIps = importIps.remove(exporter.cluster());
            reports.add(
                    new MemberServiceReport(
                            exporter.cluster(),
                            Revision.ZERO,
                            true,
                            service.type() == ImportType.HEADLESS,
                            service.answerGateways(),
                            exporter.ports(),
                            localImportIps == null ? List.of() : localImportIps,
                            exporter.gatewayAddresses(),
                            exporter.endpoints(),
                            Optional.empty(),
                            Optional.empty(),
                            Optional.empty(),
                            exporter.drained(),
                            List.of()));
        }
        importIps.forEach((member, addresses) ->
                reports.add(
                        new MemberServiceReport(
                                member,
                                Revision.ZERO,
                                false,
                                false,
                                false,
                                List.of(),
                                addresses,
                                List.of(),
                                List.of(),
                                Optional.empty(),
                                Optional.empty(),
                                Optional.empty(),
                                false,
                                List.of())));
        return reports;
    }
}
