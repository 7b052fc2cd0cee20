package dev.portolan.dns.kubernetes;

import dev.portolan.discovery.ServiceName;
import dev.portolan.dns.kubernetes.ClusterObject.Endpoint;
import dev.portolan.dns.kubernetes.ClusterObject.EndpointSlice;
import dev.portolan.dns.kubernetes.ClusterObject.Reach;
import dev.portolan.dns.kubernetes.ClusterObject.Service;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.model.service.ServicePort;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Lists a cluster zone for AXFR: services, their ports, and the endpoints of headless services. Pod records are not transferred.
 */
record WholeZone(NamesSettings settings, ClusterIndex index, DomainName zone) {
    /**
 * Returns the records of all exposed services. The caller adds the SOA and NS records.
 */
    List<ResourceRecord> services() {
        boolean clusterSet = settings.isClusterSet(zone);
        var finder = new Finder(settings, index);
        var scheme = new AskedName.Scheme(clusterSet, false);
        List<ResourceRecord> records = new ArrayList<>();
        for (Service service : index.services(clusterSet)) {
            Finding found =
                    AskedName.parse(Finder.serviceLabels(service.name()), scheme)
                            .map(asked -> finder.find(asked, clusterSet))
                            .orElse(Finding.NO_NAME);
            if (found instanceof Finding.Alias alias) {
                AliasChain.target(alias)
                        .ifPresent(target ->
                                records.add(
                                        ResourceRecord.name(
                                                name(Finder.serviceLabels(service.name())),
                                                RecordType.CNAME,
                                                settings.ttl(),
                                                target)));
            } else if (found instanceof Finding.Targets) {
                if (service.reach() == Reach.HEADLESS) {
                    addHeadless(service.name(), clusterSet, records);
                } else {
                    addVirtual(service, records);
                }
            }
        }
        return records;
    }

    private void addVirtual(Service service, List<ResourceRecord> records) {
        DomainName owner = name(Finder.serviceLabels(service.name()));
        service.addresses().forEach(address -> records.add(address(owner, address)));
        for (ServicePort port : service.ports()) {
            if (port.port() >= 0) {
                records.add(srv(owner, 100, port, owner));
                addPort(owner, 100, port, owner, records);
            }
        }
    }

    private void addHeadless(ServiceName name, boolean clusterSet, List<ResourceRecord> records) {
        DomainName owner = name(Finder.serviceLabels(name));
        for (EndpointSlice slice :
                clusterSet ? index.importedEndpoints(name) : index.endpoints(name)) {
            int weight = Math.max(1, 100 / Math.max(1, slice.endpoints().size()));
            for (Endpoint endpoint : slice.endpoints()) {
                String cluster = clusterSet ? slice.cluster() : "";
                DomainName host =
                        name(
                                Finder.endpointLabels(
                                        name, endpoint.label(settings.podNames()), cluster));
                records.add(address(owner, endpoint.address()));
                records.add(address(host, endpoint.address()));
                for (ServicePort port : slice.ports()) {
                    addPort(owner, weight, port, host, records);
                }
            }
        }
    }

    /**
 * Adds the {@code _PORT._PROTOCOL} SRV record. Unnamed ports have none.
 */
    private void addPort(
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
