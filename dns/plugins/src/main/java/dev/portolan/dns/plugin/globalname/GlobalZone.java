package dev.portolan.dns.plugin.globalname;

import dev.portolan.discovery.catalog.ServiceCatalog;
import dev.portolan.dns.names.DnsEndpointParser;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;
import dev.portolan.model.service.DnsEndpoint;
import dev.portolan.model.service.GlobalName;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * The authoritative lookup (RFC 1034 §4.3.2) over the names that tenants have published at one
 * catalog revision. DNSEndpoints hold static records; GlobalNames name exported services, whose
 * addresses the caller selects per client.
 *
 * <p>Unlike a {@link dev.portolan.dns.zone.Zone}, this class parses a name's records on first use,
 * so a tenant's write does not stall the listener with a rebuild. Thread-safe.
 */
final class GlobalZone {
    private static final Logger LOG = LoggerFactory.getLogger(GlobalZone.class);
    private static final long NEGATIVE_TTL_SECONDS = 30;
    private static final long NS_TTL_SECONDS = 3_600;

    private static final int MAX_GLUE_RECORDS = 64;

    private final ServiceCatalog catalog;
    private final List<NameServer> nameServers;
    private final Map<String, List<ResourceRecord>> parsedRecords;

    /**
     * A name server configured with the {@code ns} option.
     *
     * @param addresses the glue addresses, 4 or 16 bytes each
     */
    record NameServer(DomainName name, List<byte[]> addresses) {
        List<ResourceRecord> glue(DomainName owner) {
            return addresses.stream()
                    .map(address -> ResourceRecord.address(owner, NS_TTL_SECONDS, address))
                    .toList();
        }
    }

    GlobalZone(ServiceCatalog catalog, List<NameServer> nameServers) {
        this(catalog, nameServers, new ConcurrentHashMap<>());
    }

    private GlobalZone(
            ServiceCatalog catalog,
            List<NameServer> nameServers,
            Map<String, List<ResourceRecord>> parsedRecords) {
        this.parsedRecords = parsedRecords;
        this.catalog = catalog;
        this.nameServers = nameServers;
    }

    /**
     * Returns the zone for a newer catalog. Reuses the parsed records if the published names are
     * unchanged.
     */
    GlobalZone withCatalog(ServiceCatalog next) {
        return next.globalNames().equals(catalog.globalNames())
                ? new GlobalZone(next, nameServers, parsedRecords)
                : new GlobalZone(next, nameServers);
    }

    ServiceCatalog catalog() {
        return catalog;
    }

    /** Converts a name to the catalog's key format: lower case, without the trailing dot. */
    private static String hostname(DomainName name) {
        String text = name.lowerCase();
        return text.substring(0, text.length() - 1);
    }

    /**
     * Walks from the apex to the query name and returns the response for the first delegation or
     * DNAME, if any.
     */
    Optional<Reply> findReferralOrDname(Query query, DomainName zone) {
        List<String> labels = query.name().labelsBelow(zone);
        if (isNameServer(query.name())) {
            return Optional
                    .empty(); // No tenant's record above it may redirect the Corefile's name.
        }
        DomainName name = zone;
        for (int remainingLabels = labels.size();
                remainingLabels >= 0 && exists(name, zone);
                remainingLabels--) {
            List<ResourceRecord> records = records(name);
            List<ResourceRecord> servers = ofType(records, RecordType.NS);
            // The DS records at a zone cut belong to the parent (RFC 4035 §3.1.4.1).
            if (!servers.isEmpty()
                    && !name.equals(zone)
                    && (remainingLabels > 0 || query.type() != RecordType.DS)) {
                return Optional.of(
                        Reply.empty(ResponseCode.NOERROR, 0, GlobalNameSetup.NAME, "")
                                .withSections(List.of(), servers, glue(servers, zone)));
            }
            if (remainingLabels > 0) {
                List<ResourceRecord> dnames = ofType(records, RecordType.DNAME);
                if (!dnames.isEmpty()) {
                    return Optional.of(substituteDname(query.name(), dnames.getFirst()));
                }
                name = DomainName.below(name, labels.get(remainingLabels - 1));
            }
        }
        return Optional.empty();
    }

    private static Reply substituteDname(DomainName name, ResourceRecord dname) {
        DomainName target = dname.target().orElseThrow();
        if (name.length() - dname.owner().length() + target.length() > DomainName.MAX_LENGTH) {
            return Reply.failure(ResponseCode.YXDOMAIN, GlobalNameSetup.NAME, "");
        }
        ResourceRecord alias =
                ResourceRecord.name(
                        name,
                        RecordType.CNAME,
                        dname.ttl(),
                        name.replaceSuffix(dname.owner(), target));
        return Reply.answer(GlobalNameSetup.NAME, List.of(dname, alias), List.of());
    }

    /** Returns the GlobalName of a name, unless the Corefile gives that name to a name server. */
    Optional<GlobalName> findGlobalName(DomainName name) {
        return isNameServer(name)
                ? Optional.empty()
                : catalog.globalNames().service(hostname(name));
    }

    /**
     * Answers from static records, including wildcards. Returns empty if the name has neither
     * records nor a GlobalName.
     */
    Optional<Reply> answer(Query query, DomainName zone) {
        List<ResourceRecord> all = new ArrayList<>(records(sourceOfSynthesis(query.name(), zone)));
        if (query.name().equals(zone)) {
            all.removeIf(record ->
                    record.type() == RecordType.CNAME
                            || (record.type() == RecordType.NS && !nameServers.isEmpty()));
            all.add(soa(query, zone));
            nameServers.forEach(server ->
                    all.add(
                            ResourceRecord.name(
                                    zone, RecordType.NS, NS_TTL_SECONDS, server.name())));
        }
        if (all.isEmpty() && findGlobalName(query.name()).isEmpty()) {
            return Optional.empty();
        }
        List<ResourceRecord> answers =
                all.stream()
                        .filter(record ->
                                record.type() == query.type() || record.type() == RecordType.CNAME)
                        .map(record -> record.withOwner(query.name()))
                        .toList();
        return Optional.of(
                answers.isEmpty()
                        ? negativeAnswer(query, zone, ResponseCode.NOERROR)
                        : Reply.answer(GlobalNameSetup.NAME, answers, glue(answers, zone)));
    }

    /** Returns the negative answer for a name without any records. */
    Reply answerMissingName(Query query, DomainName zone) {
        return negativeAnswer(
                query,
                zone,
                exists(sourceOfSynthesis(query.name(), zone), zone)
                        ? ResponseCode.NOERROR
                        : ResponseCode.NXDOMAIN);
    }

    /**
     * Returns the name if it exists, or else the wildcard at its closest encloser (RFC 4592
     * §3.3.1).
     */
    private DomainName sourceOfSynthesis(DomainName name, DomainName zone) {
        DomainName encloser = zone;
        for (String label : name.labelsBelow(zone).reversed()) {
            DomainName child = DomainName.below(encloser, label);
            if (!exists(child, zone)) {
                return DomainName.below(encloser, "*");
            }
            encloser = child;
        }
        return name;
    }

    private boolean exists(DomainName name, DomainName zone) {
        return name.equals(zone)
                || catalog.globalNames().exists(hostname(name))
                || nameServers.stream().anyMatch(server -> server.name().isWithin(name));
    }

    private List<ResourceRecord> glue(List<ResourceRecord> records, DomainName zone) {
        return records.stream()
                .filter(record ->
                        record.type() == RecordType.NS
                                || record.type() == RecordType.MX
                                || record.type() == RecordType.SRV)
                .flatMap(record -> record.target().stream())
                .distinct()
                .filter(target -> target.isWithin(zone) || isNameServer(target))
                .flatMap(target -> records(target).stream())
                .filter(record -> record.type() == RecordType.A || record.type() == RecordType.AAAA)
                .limit(MAX_GLUE_RECORDS)
                .toList();
    }

    /**
     * Returns NODATA for a GlobalName that has no address now. A resolver caches it for the SOA
     * record's TTL (RFC 2308 §5), which must not hide a recovery for longer than the name's own.
     */
    Reply answerNoAddress(Query query, DomainName zone, GlobalName name) {
        return Reply.negative(
                GlobalNameSetup.NAME,
                ResponseCode.NOERROR,
                soa(query, zone).withTtl(Math.min(NEGATIVE_TTL_SECONDS, name.spec().ttl())));
    }

    private Reply negativeAnswer(Query query, DomainName zone, int code) {
        return Reply.negative(GlobalNameSetup.NAME, code, soa(query, zone));
    }

    /**
     * Builds the SOA record. Its serial is the catalog's revision, so all control nodes agree on
     * it.
     */
    private ResourceRecord soa(Query query, DomainName zone) {
        DomainName apex = query.name().suffixLike(zone);
        return ResourceRecord.soa(
                apex,
                NEGATIVE_TTL_SECONDS,
                nameServers.isEmpty()
                        ? DomainName.below(apex, "ns", "dns")
                        : nameServers.getFirst().name(),
                DomainName.below(apex, "hostmaster"),
                catalog.revision().value(),
                NEGATIVE_TTL_SECONDS);
    }

    private boolean isNameServer(DomainName name) {
        return nameServers.stream()
                .anyMatch(server -> server.name().equals(name) && !server.addresses().isEmpty());
    }

    private List<ResourceRecord> records(DomainName name) {
        if (isNameServer(name)) {
            return nameServers.stream()
                    .filter(server -> server.name().equals(name))
                    .flatMap(server -> server.glue(name).stream())
                    .toList();
        }
        String hostname = hostname(name);
        List<DnsEndpoint.Endpoint> endpoints = catalog.globalNames().records(hostname);
        return endpoints.isEmpty()
                ? List.of()
                : parsedRecords.computeIfAbsent(hostname, _ -> parse(endpoints));
    }

    /**
     * Merges record sets: one TTL for each type, no duplicates, and one CNAME (RFC 2181 §5, §10.1).
     */
    private static List<ResourceRecord> parse(List<DnsEndpoint.Endpoint> endpoints) {
        List<ResourceRecord> records = new ArrayList<>();
        for (DnsEndpoint.Endpoint endpoint : endpoints) {
            try {
                records.addAll(DnsEndpointParser.parse(endpoint));
            } catch (IllegalArgumentException e) {
                // The object's status reports this to its author.
                LOG.debug("event=dns-record-unreadable name={}", endpoint.dnsName(), e);
            }
        }
        Map<Integer, Long> ttls =
                records.stream()
                        .collect(
                                Collectors.toMap(
                                        ResourceRecord::type, ResourceRecord::ttl, Math::min));
        return ttls.containsKey(RecordType.CNAME)
                ? List.of(records.getFirst())
                : records.stream()
                        .map(record ->
                                record.withTtl(ttls.getOrDefault(record.type(), record.ttl())))
                        .distinct()
                        .toList();
    }

    private static List<ResourceRecord> ofType(List<ResourceRecord> records, int type) {
        return records.stream().filter(record -> record.type() == type).toList();
    }
}
