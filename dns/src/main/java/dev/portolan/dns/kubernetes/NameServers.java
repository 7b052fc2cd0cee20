package dev.portolan.dns.kubernetes;

import dev.portolan.discovery.ServiceName;
import dev.portolan.dns.kubernetes.ClusterObject.Endpoint;
import dev.portolan.dns.kubernetes.ClusterObject.EndpointSlice;
import dev.portolan.dns.kubernetes.ClusterObject.Reach;
import dev.portolan.dns.kubernetes.ClusterObject.Service;
import dev.portolan.dns.kubernetes.Finding.Target;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * The names and addresses that this server advertises in NS and glue records. They come from the Services that have this server as an endpoint. Without such a Service, the server is {@code ns.dns} with its local addresses.
 * @param own the IP addresses of this host or pod
 */
record NameServers(NamesSettings settings, ClusterIndex index, List<InetAddress> own) {
    static final List<String> DEFAULT = List.of("ns", "dns");

    /**
 * Returns this server's names and addresses for clients inside the cluster.
 */
    List<Target> inside() {
        List<Target> servers = new ArrayList<>();
        for (InetAddress address : own) {
            for (EndpointSlice slice : index.endpointsAt(address)) {
                slice.service()
                        .flatMap(index::service)
                        .ifPresent(service -> addInside(service, slice, servers));
            }
        }
        return servers.isEmpty() ? own(DEFAULT) : servers;
    }

    private void addInside(Service service, EndpointSlice slice, List<Target> servers) {
        ServiceName name = service.name();
        if (service.reach() != Reach.HEADLESS) {
            List<String> labels = Finder.serviceLabels(name);
            service.addresses().forEach(ip -> servers.add(new Target(labels, ip, 0)));
            return;
        }
        for (Endpoint endpoint : slice.endpoints()) {
            String label = endpoint.label(settings.podNames());
            List<String> labels = Finder.endpointLabels(name, label, "");
            servers.add(new Target(labels, endpoint.address(), 0));
        }
    }

    /**
 * Returns this server's addresses for clients outside the cluster.
 */
    List<InetAddress> outside() {
        List<InetAddress> servers = new ArrayList<>();
        for (InetAddress address : own) {
            for (EndpointSlice slice : index.endpointsAt(address)) {
                slice.service().flatMap(index::service).stream()
                        .flatMap(service -> service.outside().stream())
                        .forEach(text -> IpText.parse(text).ifPresent(servers::add));
            }
        }
        return servers.isEmpty() ? own : servers;
    }

    private List<Target> own(List<String> labels) {
        return own.stream().map(address -> new Target(labels, address, 0)).toList();
    }
}
