package dev.portolan.dns.plugin.portolan;

import dev.portolan.discovery.catalog.ServiceCatalog;
import dev.portolan.discovery.client.ClientLocation;
import dev.portolan.discovery.service.ClusterEndpoint;
import dev.portolan.discovery.service.ServiceName;
import dev.portolan.dns.corefile.ReverseZones;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Answers PTR queries for the addresses of cluster set services and their endpoints. */
record ReverseZoneResolver(
        PortolanPluginSettings settings, ServiceCatalog catalog, ClusterSetReplies replies) {
    private static final Logger log = LoggerFactory.getLogger(ReverseZoneResolver.class);

    Reply answer(Query query, DomainName zone, ClientLocation client) {
        Optional<byte[]> address = ReverseZones.addressOf(query.name());
        if (address.isEmpty()) {
            return query.name().equals(zone)
                    ? replies.noData(query, zone)
                    : replies.nxDomain(query, zone);
        }
        List<ServiceCatalog.PtrTarget> pointers = catalog.reverseLookup(address.get(), client);
        if (pointers.isEmpty()) {
            return replies.nxDomain(query, zone);
        }
        if (query.type() != RecordType.PTR) {
            return replies.noData(query, zone);
        }
        List<ResourceRecord> answers = new ArrayList<>();
        for (ServiceCatalog.PtrTarget ptrTarget : pointers) {
            try {
                answers.add(
                        ResourceRecord.name(
                                query.name(),
                                RecordType.PTR,
                                settings.ttlSeconds(),
                                ptrTarget(ptrTarget)));
            } catch (IllegalArgumentException e) {
                // One overlong name must not hide the other names of the address.
                log.debug("event=dns-ptr-name-omitted detail={}", e.getMessage());
            }
        }
        return answers.isEmpty() ? replies.noData(query, zone) : replies.answer(answers, List.of());
    }

    private DomainName ptrTarget(ServiceCatalog.PtrTarget ptrTarget) {
        ServiceName name = ptrTarget.service();
        DomainName service =
                DomainName.below(
                        settings.primaryZone(), name.name(), name.namespace().name(), "svc");
        if (ptrTarget.endpoint().isEmpty()) {
            return service;
        }
        ClusterEndpoint endpoint = ptrTarget.endpoint().get();
        return DomainName.below(service, endpoint.label(), endpoint.cluster().value());
    }
}
