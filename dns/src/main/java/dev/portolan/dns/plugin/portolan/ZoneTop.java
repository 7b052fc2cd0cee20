package dev.portolan.dns.plugin.portolan;

import dev.portolan.discovery.ServiceCatalog;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.model.resource.Namespace;

import java.util.List;
import java.util.function.Predicate;

/**
 * Answers for the names of a cluster set zone that lie above the services: the apex and the two levels below it.
 * 
 * <pre>
 * ZONE              NS, with glue
 * dns-version.ZONE  TXT
 * ns.dns.ZONE       A, AAAA of this server
 * </pre>
 */
record ZoneTop(PortolanSettings settings, ServiceCatalog catalog, CatalogReplies replies) {
    private static final String SPECIFICATION = "1.0.0";
    private static final long VERSION_TTL = 28_800;

    /**
 * Answers a query.
 * @param labels at most two labels below the zone, from right to left
 */
    Reply answer(Query query, DomainName zone, List<String> labels) {
        return switch (labels.size()) {
            case 0 -> apex(query, zone);
            case 1 -> top(query, zone, labels.getFirst());
            default -> second(query, zone, labels);
        };
    }

    private Reply apex(Query query, DomainName zone) {
        return switch (query.type()) {
            case RecordType.NS ->
                    replies.answer(
                            List.of(
                                    ResourceRecord.name(
                                            query.name(),
                                            RecordType.NS,
                                            settings.ttl(),
                                            CatalogReplies.nameServer(query, zone))),
                            ownAddresses(CatalogReplies.nameServer(query, zone), _ -> true));
            case RecordType.TXT -> replies.noName(query, zone);
            default -> replies.noData(query, zone);
        };
    }

    private Reply top(Query query, DomainName zone, String label) {
        if (label.equals("dns-version") && query.type() == RecordType.TXT) {
            return replies.answer(
                    List.of(ResourceRecord.txt(query.name(), VERSION_TTL, SPECIFICATION)),
                    List.of());
        }
        boolean exists =
                (label.equals("svc") || label.equals("pod")) && query.type() != RecordType.TXT;
        return exists ? replies.noData(query, zone) : replies.noName(query, zone);
    }

    private Reply second(Query query, DomainName zone, List<String> labels) {
        boolean nameServer = labels.equals(List.of("dns", "ns"));
        if (nameServer) {
            List<ResourceRecord> own =
                    ownAddresses(query.name(), record -> record.type() == query.type());
            if (!own.isEmpty()) {
                return replies.answer(own, List.of());
            }
        }
        boolean namespace =
                labels.getFirst().equals("svc")
                        && catalog.hasNamespace(Namespace.of(labels.get(1)));
        boolean exists = (nameServer || namespace) && query.type() != RecordType.TXT;
        return exists ? replies.noData(query, zone) : replies.noName(query, zone);
    }

    private List<ResourceRecord> ownAddresses(DomainName name, Predicate<ResourceRecord> wanted) {
        return settings.own().stream()
                .map(own -> ResourceRecord.address(name, settings.ttl(), own.getAddress()))
                .filter(wanted)
                .toList();
    }
}
