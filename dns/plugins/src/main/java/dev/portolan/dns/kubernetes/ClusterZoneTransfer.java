package dev.portolan.dns.kubernetes;

import dev.portolan.discovery.service.ServiceName;
import dev.portolan.dns.kubernetes.IndexedObject.Endpoint;
import dev.portolan.dns.kubernetes.IndexedObject.EndpointSlice;
import dev.portolan.dns.kubernetes.IndexedObject.Service;
import dev.portolan.dns.kubernetes.IndexedObject.ServiceKind;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.model.service.ServicePort;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Lists a cluster zone for AXFR: services, their ports, and the endpoints of headless services. Pod
 * records are not transferred.
 */
record ClusterZoneTransfer(ClusterDnsSettings settings, ClusterIndex index, DomainName zone) {
    /** Returns the records of all exposed services. The caller adds the SOA and NS records. */
    List<ResourceRecord> serviceRecords() {
        boolean clusterSet = settings.isClusterSet(zone);
        var lookup = new ClusterNameLookup(settings, index);
        var scheme = new ClusterQueryName.NamingScheme(clusterSet, false);
        List<ResourceRecord> records = new ArrayList<>();
        for (Service service : index.services(clusterSet)) {
            NameLookupResult result =
                    ClusterQueryName.parse(ClusterNameLookup.serviceLabels(service.name()), scheme)
                            .map(queryName -> lookup.find(queryName, clusterSet))
                            .orElse(NameLookupResult.NXDOMAIN);
            if (result instanceof NameLookupResult.Alias alias) {
                ExternalNameResolver.target(alias)
                        .ifPresent(target ->
                                records.add(
                                        ResourceRecord.name(
                                                name(
                                                        ClusterNameLookup.serviceLabels(
                                                                service.name())),
                                                RecordType.CNAME,
                                                settings.ttl(),
                                                target)));
            } else if (result instanceof NameLookupResult.Targets) {
                if (service.reach() == ServiceKind.HEADLESS) {
                    addHeadlessService(service.name(), clusterSet, records);
                } else {
                    addClusterIpService(service, records);
                }
            }
        }
        return records;
    }

    private void addClusterIpService(Service service, List<ResourceRecord> records) {
        DomainName owner = name(ClusterNameLookup.serviceLabels(service.name()));
        service.addresses().forEach(address -> records.add(address(owner, address)));
        for (ServicePort port : service.ports()) {
            if (port.port() >= 0) {
                records.add(srv(owner, 100, port, owner));
                addNamedPort(owner, 100, port, owner, records);
            }
        }
    }

    private void addHeadlessService(
            ServiceName name, boolean clusterSet, List<ResourceRecord> records) {
        DomainName owner = name(ClusterNameLookup.serviceLabels(name));
        for (EndpointSlice slice :
                clusterSet ? index.importedEndpoints(name) : index.endpoints(name)) {
            int weight = Math.max(1, 100 / Math.max(1, slice.endpoints().size()));
            for (Endpoint endpoint : slice.endpoints()) {
                String cluster = clusterSet ? slice.cluster() : "";
                DomainName host =
                        name(
                                ClusterNameLookup.endpointLabels(
                                        name, endpoint.label(settings.podNames()), cluster));
                records.add(address(owner, endpoint.address()));
                records.add(address(host, endpoint.address()));
                for (ServicePort port : slice.ports()) {
                    addNamedPort(owner, weight, port, host, records);
                }
            }
        }
    }

    /** Adds the {@code _PORT._PROTOCOL} SRV record. Unnamed ports have none. */
    private void addNamedPort(
            DomainName service,
            int weight,
            ServicePort port,
            DomainName target,
            List<ResourceRecord> records) {
        if (port.port() >= 0 && !port.name().isEmpty()) {
            DomainName owner =
                    DomainName.below(
                            service,
                            "_" + port.name().toLowerCase(Locale.ROOT),
                            "_" + port.protocol().toLowerCase(Locale.ROOT));
            records.add(srv(owner, weight, port, target));
        }
    }

    private ResourceRecord srv(DomainName owner, int weight, ServicePort port, DomainName target) {
        return ResourceRecord.srv(owner, settings.ttl(), 0, weight, port.port(), target);
    }

    private ResourceRecord address(DomainName owner, InetAddress address) {
        return ResourceRecord.address(owner, settings.ttl(), address.getAddress());
    }

    private DomainName name(List<String> labels) {
        return DomainName.below(zone, labels.toArray(String[]::new));
    }
}
