package dev.portolan.dns.kubernetes;

import dev.portolan.discovery.service.ServiceName;
import dev.portolan.dns.kubernetes.IndexedObject.Endpoint;
import dev.portolan.dns.kubernetes.IndexedObject.EndpointSlice;
import dev.portolan.dns.kubernetes.IndexedObject.Service;
import dev.portolan.dns.kubernetes.IndexedObject.ServiceKind;
import dev.portolan.dns.kubernetes.NameLookupResult.Target;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * The names and addresses that this server advertises in NS and glue records. They come from the
 * Services that have this server as an endpoint. Without such a Service, the server is {@code
 * ns.dns} with its local addresses.
 *
 * @param localAddresses the IP addresses of this host or pod
 */
record ClusterNameServers(
        ClusterDnsSettings settings, ClusterIndex index, List<InetAddress> localAddresses) {
    static final List<String> DEFAULT_LABELS = List.of("ns", "dns");

    /** Returns this server's names and addresses for clients inside the cluster. */
    List<Target> internalTargets() {
        List<Target> servers = new ArrayList<>();
        for (InetAddress address : localAddresses) {
            for (EndpointSlice slice : index.slicesWithIp(address)) {
                slice.service()
                        .flatMap(index::service)
                        .ifPresent(service -> addInternalTargets(service, slice, servers));
            }
        }
        return servers.isEmpty()
                ? localAddresses.stream().map(ip -> new Target(DEFAULT_LABELS, ip, 0)).toList()
                : servers;
    }

    private void addInternalTargets(Service service, EndpointSlice slice, List<Target> servers) {
        ServiceName name = service.name();
        if (service.kind() != ServiceKind.HEADLESS) {
            List<String> labels = ClusterNameLookup.serviceLabels(name);
            service.addresses().forEach(ip -> servers.add(new Target(labels, ip, 0)));
            return;
        }
        for (Endpoint endpoint : slice.endpoints()) {
            String label = endpoint.label(settings.usePodNames());
            List<String> labels = ClusterNameLookup.endpointLabels(name, label, "");
            servers.add(new Target(labels, endpoint.address(), 0));
        }
    }

    /** Returns this server's addresses for clients outside the cluster. */
    List<InetAddress> externalAddresses() {
        List<InetAddress> servers = new ArrayList<>();
        for (InetAddress address : localAddresses) {
            for (EndpointSlice slice : index.slicesWithIp(address)) {
                slice.service().flatMap(index::service).stream()
                        .flatMap(service -> service.externalAddresses().stream())
                        .forEach(text -> ClusterIpParser.parse(text).ifPresent(servers::add));
            }
        }
        return servers.isEmpty() ? localAddresses : servers;
    }
}
