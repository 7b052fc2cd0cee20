package dev.portolan.dns.kubernetes;

import dev.portolan.dns.kubernetes.ClusterObject.Endpoint;
import dev.portolan.dns.kubernetes.ClusterObject.EndpointSlice;
import dev.portolan.dns.kubernetes.ClusterObject.Service;
import dev.portolan.dns.wire.DomainName;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The reverse lookup from an IP address to service and endpoint names. Local services take precedence over imported ones.
 */
record ReversePointers(NamesSettings settings, ClusterIndex index) {
    List<DomainName> find(InetAddress address) {
        List<DomainName> home =
                settings.homeZone().map(zone -> home(address, zone)).orElse(List.of());
        return home.isEmpty()
                ? settings.clusterSetZone().map(zone -> imported(address, zone)).orElse(List.of())
                : home;
    }

    /**
 * Returns the one service with this cluster IP, or else every endpoint name with this IP. A pod can back several services.
 */
    private List<DomainName> home(InetAddress address, DomainName zone) {
        Optional<Service> service = exposed(index.servicesAt(address));
        return service.isPresent()
                ? List.of(name(zone, Finder.serviceLabels(service.get().name())))
                : endpoints(address, zone, false);
    }

    private List<DomainName> imported(InetAddress address, DomainName zone) {
        Optional<Service> service = exposed(index.importsAt(address));
        return service.isPresent()
                ? List.of(name(zone, Finder.serviceLabels(service.get().name())))
                : endpoints(address, zone, true);
    }

    private Optional<Service> exposed(List<Service> services) {
        return services.stream()
                .filter(service -> settings.exposes(service.key().namespace().name()))
                .findFirst();
    }

    private List<DomainName> endpoints(InetAddress address, DomainName zone, boolean clusterSet) {
        List<DomainName> names = new ArrayList<>();
        for (EndpointSlice slice : index.endpointsAt(address)) {
            var service = clusterSet ? slice.imported() : slice.service();
            if (service.isEmpty() || !settings.exposes(service.get().namespace().name())) {
                continue;
            }
            String cluster = clusterSet ? slice.cluster() : "";
            for (Endpoint endpoint : slice.endpoints()) {
                if (endpoint.address().equals(address)) {
                    String label = endpoint.label(settings.podNames());
                    names.add(name(zone, Finder.endpointLabels(service.get(), label, cluster)));
                }
            }
        }
        return names.stream().distinct().toList();
    }

    private static DomainName name(DomainName zone, List<String> labels) {
        return DomainName.below(zone, labels.toArray(String[]::new));
    }
}
