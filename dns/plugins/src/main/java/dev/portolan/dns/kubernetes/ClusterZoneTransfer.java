package dev.portolan.dns.kubernetes;

import dev.portolan.discovery.service.ServiceName;
import dev.portolan.dns.kubernetes.IndexedObject.Endpoint;
import dev.portolan.dns.kubernetes.IndexedObject.EndpointSlice;
import dev.portolan.dns.kubernetes.IndexedObject.Service;
import dev.portolan.dns.kubernetes.IndexedObject.ServiceKind;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.service.ServicePort;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Lists a cluster zone for AXFR: services, their ports, and the endpoints of headless services. Pod
 * records are not transferred.
 */
record ClusterZoneTransfer(ClusterDnsSettings settings, ClusterIndex index, DomainName zone) {
    /**
     * The record count grows with endpoints times ports, and a transfer holds all records in
     * memory.
     */
    private static final int MAX_RECORDS_PER_NAMESPACE = 500_000;

    private static final Logger log = LoggerFactory.getLogger(ClusterZoneTransfer.class);

    /**
     * Returns the records of all exposed services. The caller adds the SOA and NS records. A
     * service with an invalid name or too many records is logged and omitted, so that the others
     * are still transferred.
     */
    List<ResourceRecord> serviceRecords() {
        List<ResourceRecord> records = new ArrayList<>();
        Map<Namespace, Long> countByNamespace = new HashMap<>();
        for (Service service : index.services(settings.isClusterSet(zone))) {
            Namespace namespace = service.key().namespace();
            long count = countByNamespace.getOrDefault(namespace, 0L) + maxRecordCount(service);
            if (count > MAX_RECORDS_PER_NAMESPACE) {
                logOmitted(service, "its namespace would have " + count + " records");
                continue;
            }
            countByNamespace.put(namespace, count);
            try {
                records.addAll(recordsOf(service));
            } catch (IllegalArgumentException e) {
                logOmitted(service, String.valueOf(e.getMessage()));
            }
        }
        return records;
    }

    private long maxRecordCount(Service service) {
        if (service.kind() != ServiceKind.HEADLESS) {
            return service.addresses().size() + 2L * service.ports().size();
        }
        return index.endpoints(service.name(), service.isImport()).stream()
                .mapToLong(slice -> slice.endpoints().size() * (2L + slice.ports().size()))
                .sum();
    }

    private static void logOmitted(Service service, String reason) {
        log.warn("event=dns-transfer-service-omitted service={} detail={}", service.name(), reason);
    }

    private List<ResourceRecord> recordsOf(Service service) {
        boolean clusterSet = service.isImport();
        var lookup = new ClusterNameLookup(settings, index);
        List<String> labels = ClusterNameLookup.serviceLabels(service.name());
        NameLookupResult result =
                ClusterQueryName.parse(labels, new ClusterQueryName.NamingScheme(clusterSet, false))
                        .map(queryName -> lookup.find(queryName, clusterSet))
                        .orElse(NameLookupResult.NXDOMAIN);
        List<ResourceRecord> records = new ArrayList<>();
        if (result instanceof NameLookupResult.Alias alias) {
            DomainName.tryParse(alias.name())
                    .map(target ->
                            ResourceRecord.name(
                                    name(labels), RecordType.CNAME, settings.ttlSeconds(), target))
                    .ifPresent(records::add);
        } else if (result instanceof NameLookupResult.Targets) {
            if (service.kind() == ServiceKind.HEADLESS) {
                addHeadlessService(service.name(), clusterSet, records);
            } else {
                addClusterIpService(service, records);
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
        for (EndpointSlice slice : index.endpoints(name, clusterSet)) {
            int weight = Math.max(1, 100 / Math.max(1, slice.endpoints().size()));
            for (Endpoint endpoint : slice.endpoints()) {
                String cluster = clusterSet ? slice.cluster() : "";
                DomainName host =
                        name(
                                ClusterNameLookup.endpointLabels(
                                        name, endpoint.label(settings.usePodNames()), cluster));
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
        return ResourceRecord.srv(owner, settings.ttlSeconds(), 0, weight, port.port(), target);
    }

    private ResourceRecord address(DomainName owner, InetAddress address) {
        return ResourceRecord.address(owner, settings.ttlSeconds(), address.getAddress());
    }

    private DomainName name(List<String> labels) {
        return DomainName.below(zone, labels.toArray(String[]::new));
    }
}
