package dev.portolan.dns.plugin.portolan;

import dev.portolan.discovery.catalog.ServiceCatalog;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.model.resource.Namespace;

import java.util.List;
import java.util.function.Predicate;

/**
 * Answers for the names of a cluster set zone that lie above the services: the apex and the two
 * levels below it.
 *
 * <pre>
 * ZONE              NS, with glue
 * dns-version.ZONE  TXT
 * ns.dns.ZONE       A, AAAA of this server
 * </pre>
 */
record UpperZoneResolver(
        PortolanPluginSettings settings, ServiceCatalog catalog, ClusterSetReplies replies) {
    private static final String SPEC_VERSION = "1.0.0";
    private static final long VERSION_TTL_SECONDS = 28_800;

    /**
     * Answers a query. As in CoreDNS, a TXT query gets NXDOMAIN for every name but {@code
     * dns-version}, even if the name exists.
     *
     * @param labels at most two labels below the zone, from right to left
     */
    Reply answer(Query query, DomainName zone, List<String> labels) {
        return switch (labels.size()) {
            case 0 -> answerApex(query, zone);
            case 1 -> answerFirstLevel(query, zone, labels.getFirst());
            default -> answerSecondLevel(query, zone, labels);
        };
    }

    private Reply answerApex(Query query, DomainName zone) {
        return switch (query.type()) {
            case RecordType.NS ->
                    replies.answer(
                            List.of(
                                    ResourceRecord.name(
                                            query.name(),
                                            RecordType.NS,
                                            settings.ttlSeconds(),
                                            ClusterSetReplies.nameServer(query, zone))),
                            serverAddressRecords(
                                    ClusterSetReplies.nameServer(query, zone), _ -> true));
            case RecordType.TXT -> replies.nxDomain(query, zone);
            default -> replies.noData(query, zone);
        };
    }

    private Reply answerFirstLevel(Query query, DomainName zone, String label) {
        if (label.equals("dns-version") && query.type() == RecordType.TXT) {
            return replies.answer(
                    List.of(ResourceRecord.txt(query.name(), VERSION_TTL_SECONDS, SPEC_VERSION)),
                    List.of());
        }
        boolean exists =
                (label.equals("svc") || label.equals("pod")) && query.type() != RecordType.TXT;
        return exists ? replies.noData(query, zone) : replies.nxDomain(query, zone);
    }

    private Reply answerSecondLevel(Query query, DomainName zone, List<String> labels) {
        boolean isNameServer = labels.equals(List.of("dns", "ns"));
        if (isNameServer) {
            List<ResourceRecord> addresses =
                    serverAddressRecords(query.name(), record -> record.type() == query.type());
            if (!addresses.isEmpty()) {
                return replies.answer(addresses, List.of());
            }
        }
        boolean isNamespace =
                labels.getFirst().equals("svc")
                        && catalog.hasNamespace(Namespace.of(labels.get(1)));
        boolean exists = (isNameServer || isNamespace) && query.type() != RecordType.TXT;
        return exists ? replies.noData(query, zone) : replies.nxDomain(query, zone);
    }

    private List<ResourceRecord> serverAddressRecords(
            DomainName name, Predicate<ResourceRecord> filter) {
        return settings.serverAddresses().stream()
                .map(address ->
                        ResourceRecord.address(name, settings.ttlSeconds(), address.getAddress()))
                .filter(filter)
                .toList();
    }
}
