package dev.portolan.dns.kubernetes;

import dev.portolan.dns.kubernetes.IndexedObject.Endpoint;
import dev.portolan.dns.kubernetes.IndexedObject.EndpointSlice;
import dev.portolan.dns.kubernetes.IndexedObject.Service;
import dev.portolan.dns.wire.DomainName;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * The reverse lookup from an IP address to service and endpoint names. Local services take
 * precedence over imported ones.
 */
record ClusterPtrLookup(ClusterDnsSettings settings, ClusterIndex index) {
    List<DomainName> find(InetAddress address) {
        List<DomainName> localNames =
                settings.primaryZone().map(zone -> findIn(zone, address, false)).orElse(List.of());
        return localNames.isEmpty()
                ? settings.clusterSetZone()
                        .map(zone -> findIn(zone, address, true))
                        .orElse(List.of())
                : localNames;
    }

    /**
     * Returns the one service with this virtual IP, or else every endpoint name with this IP. A pod
     * can back several services.
     */
    private List<DomainName> findIn(DomainName zone, InetAddress address, boolean clusterSet) {
        List<Service> services =
                clusterSet ? index.importsWithIp(address) : index.servicesWithClusterIp(address);
        return services.stream()
                .filter(service -> settings.exposes(service.key().namespace().name()))
                .findFirst()
                .map(service -> serviceName(zone, service))
                .orElseGet(() -> endpointNames(address, zone, clusterSet));
    }

    private List<DomainName> endpointNames(
            InetAddress address, DomainName zone, boolean clusterSet) {
        List<DomainName> names = new ArrayList<>();
        for (EndpointSlice slice : index.slicesWithIp(address)) {
            var service = clusterSet ? slice.serviceImport() : slice.service();
            if (service.isEmpty() || !settings.exposes(service.get().namespace().name())) {
                continue;
            }
            String cluster = clusterSet ? slice.cluster() : "";
            for (Endpoint endpoint : slice.endpoints()) {
                if (endpoint.address().equals(address)) {
                    String label = endpoint.label(settings.usePodNames());
                    List<String> labels =
                            ClusterNameLookup.endpointLabels(service.get(), label, cluster);
                    ClusterNameLookup.absoluteName(zone, labels).ifPresent(names::add);
                }
            }
        }
        return names.stream().distinct().toList();
    }

    private static List<DomainName> serviceName(DomainName zone, Service service) {
        List<String> labels = ClusterNameLookup.serviceLabels(service.name());
        return ClusterNameLookup.absoluteName(zone, labels).stream().toList();
    }
}
