package dev.portolan.dns.kubernetes;

import dev.portolan.dns.corefile.ReverseZones;
import dev.portolan.dns.kubernetes.NameLookupResult.Target;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.ExtendedError;
import dev.portolan.dns.wire.HeaderFlags;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Answers queries in a cluster's zones from one {@link ClusterIndex}. Responses depend only on the
 * index, except for CNAME targets outside the zone.
 *
 * <p>Follows CoreDNS even where it departs from the specification: a TXT query for a name without
 * records gets NXDOMAIN, and an SOA query below the apex always gets NOERROR.
 */
public final class ClusterZoneResponder {
    private static final String SCHEMA_VERSION = "1.1.0";
    private static final long VERSION_TTL_SECONDS = 28_800;
    private static final long MAX_SOA_TTL_SECONDS = 300;

    private final ClusterDnsSettings settings;
    private final ClusterIndex index;
    private final List<InetAddress> localAddresses;
    private final String source;
    private final ClusterNameLookup lookup;

    /**
     * Creates a responder for one version of the index.
     *
     * @param localAddresses the IP addresses of this host or pod
     * @param source the plugin name, for metrics and logs
     */
    public ClusterZoneResponder(
            ClusterDnsSettings settings,
            ClusterIndex index,
            List<InetAddress> localAddresses,
            String source) {
        this.settings = settings;
        this.index = index;
        this.localAddresses = List.copyOf(localAddresses);
        this.source = source;
        this.lookup = new ClusterNameLookup(settings, index);
    }

    /** Resolves a CNAME target through the whole server, as if a client had sent the query. */
    @FunctionalInterface
    public interface TargetResolver {
        Reply resolve(DomainName name, int type);
    }

    /**
     * Returns the response to a query.
     *
     * @param zone the configured zone that contains the query name
     */
    public Reply answer(Query query, DomainName zone, TargetResolver resolver) {
        int type = query.type();
        boolean apex = query.name().equals(zone);
        if (type == RecordType.SOA) {
            return apex
                    ? positiveAnswer(List.of(soa(query, zone)), List.of())
                    : noData(query, zone);
        }
        if (type == RecordType.NS && apex) {
            return answerNs(query, zone);
        }
        if (type == RecordType.PTR) {
            Optional<byte[]> address = ReverseZones.addressOf(query.name());
            if (address.isPresent()) {
                return answerPtr(query, zone, address.get());
            }
        }
        List<String> labels = query.name().labelsBelow(zone);
        if (type == RecordType.TXT) {
            return answerTxt(query, zone, labels);
        }
        if (labels.equals(ClusterNameServers.DEFAULT_LABELS) && type != RecordType.PTR) {
            return answerAddresses(query, zone, nameServers().internalTargets());
        }
        return switch (find(labels, zone)) {
            case NameLookupResult.NxDomain _ -> nxDomain(query, zone);
            case NameLookupResult.Targets found -> answerFromTargets(query, zone, found.targets());
            case NameLookupResult.Alias alias -> answerExternalName(query, zone, alias, resolver);
        };
    }

    /**
     * Returns the records for a zone transfer, with the SOA record first and last (RFC 5936 §2.2).
     *
     * @param zone a configured forward zone
     */
    public List<ResourceRecord> transfer(DomainName zone) {
        Query apex = Query.of(zone, RecordType.NS);
        Reply servers = answerNs(apex, zone);
        List<ResourceRecord> all = new ArrayList<>();
        all.add(soa(apex, zone));
        all.addAll(servers.answers());
        DomainName defaultServerName =
                DomainName.below(zone, ClusterNameServers.DEFAULT_LABELS.toArray(String[]::new));
        servers.additional().stream()
                .filter(glue -> glue.owner().equals(defaultServerName))
                .forEach(all::add);
        all.addAll(new ClusterZoneTransfer(settings, index, zone).serviceRecords());
        all.add(soa(apex, zone));
        return all;
    }

    /**
     * Returns true if names exist below {@code _PROTOCOL.SERVICE.NAMESPACE.svc} or, in a cluster
     * set, below {@code CLUSTER.SERVICE.NAMESPACE.svc}.
     *
     * @param labels the four labels of such a name, in lower case
     */
    public boolean isEmptyNonTerminal(List<String> labels, DomainName zone) {
        return lookup.isEmptyNonTerminal(labels, settings.isClusterSet(zone));
    }

    /** Returns the SERVFAIL response that replaces NXDOMAIN until the initial sync completes. */
    public Reply notReady(Query query, DomainName zone) {
        return Reply.negative(source, ResponseCode.SERVFAIL, soa(query, zone))
                .with(ExtendedError.NOT_READY.option());
    }

    private NameLookupResult find(List<String> labels, DomainName zone) {
        return parse(labels, zone)
                .map(queryName -> lookup.find(queryName, settings.isClusterSet(zone)))
                .orElse(NameLookupResult.NXDOMAIN);
    }

    /** A reverse zone has no names of services or pods. */
    private Optional<ClusterQueryName> parse(List<String> labels, DomainName zone) {
        return ClusterQueryName.parse(
                        labels,
                        new ClusterQueryName.NamingScheme(
                                settings.isClusterSet(zone), settings.zonal()))
                .filter(queryName -> queryName.kind().isEmpty() || !zone.isReverse());
    }

    private Reply answerFromTargets(Query query, DomainName zone, List<Target> targets) {
        if (query.type() != RecordType.SRV) {
            return answerAddresses(query, zone, targets);
        }
        TargetRecordFactory.SrvRecords records =
                recordFactory(query.name(), zone).srvRecords(targets);
        return records.answers().isEmpty()
                ? noData(query, zone)
                : positiveAnswer(records.answers(), records.additional());
    }

    private Reply answerAddresses(Query query, DomainName zone, List<Target> targets) {
        int type = query.type();
        if (type != RecordType.A && type != RecordType.AAAA) {
            return noData(query, zone);
        }
        List<ResourceRecord> records =
                recordFactory(query.name(), zone).addressRecords(targets, type);
        return records.isEmpty() ? noData(query, zone) : positiveAnswer(records, List.of());
    }

    private Reply answerExternalName(
            Query query, DomainName zone, NameLookupResult.Alias alias, TargetResolver resolver) {
        int type = query.type();
        if (type == RecordType.CNAME) {
            return DomainName.tryParse(alias.name())
                    .map(target ->
                            ResourceRecord.name(query.name(), type, settings.ttlSeconds(), target))
                    .map(record -> positiveAnswer(List.of(record), List.of()))
                    .orElseGet(() -> noData(query, zone));
        }
        if (type != RecordType.A && type != RecordType.AAAA) {
            return noData(query, zone);
        }
        var chain =
                new ExternalNameResolver(
                        settings, zone, type, name -> find(name.labelsBelow(zone), zone));
        ExternalNameResolver.CnameChain found = chain.follow(query.name(), alias, resolver);
        return found.records().isEmpty()
                ? noData(query, zone)
                : positiveAnswer(found.records(), List.of())
                        .withFlag(HeaderFlags.TRUNCATED, found.truncated());
    }

    /**
     * Answers a TXT query. Only {@code dns-version} has a TXT record. Other names get NODATA if
     * they have records of another type or select a topology zone, and NXDOMAIN otherwise.
     */
    private Reply answerTxt(Query query, DomainName zone, List<String> labels) {
        if (labels.equals(List.of("dns-version"))) {
            return positiveAnswer(
                    List.of(ResourceRecord.txt(query.name(), VERSION_TTL_SECONDS, SCHEMA_VERSION)),
                    List.of());
        }
        boolean hasRecords =
                switch (find(labels, zone)) {
                    case NameLookupResult.NxDomain _ -> false;
                    case NameLookupResult.Targets found ->
                            !found.targets().isEmpty()
                                    || parse(labels, zone)
                                            .flatMap(ClusterQueryName::topology)
                                            .isPresent();
                    case NameLookupResult.Alias _ -> true;
                };
        return hasRecords ? noData(query, zone) : nxDomain(query, zone);
    }

    private Reply answerPtr(Query query, DomainName zone, byte[] address) {
        List<ResourceRecord> records = new ArrayList<>();
        try {
            var lookup = new ClusterPtrLookup(settings, index);
            for (DomainName target : lookup.find(InetAddress.getByAddress(address))) {
                records.add(
                        ResourceRecord.name(
                                query.name(), RecordType.PTR, settings.ttlSeconds(), target));
            }
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("an IP address must be 4 or 16 bytes long", e);
        }
        return records.isEmpty() ? nxDomain(query, zone) : positiveAnswer(records, List.of());
    }

    private ClusterNameServers nameServers() {
        return new ClusterNameServers(settings, index, localAddresses);
    }

    private Reply answerNs(Query query, DomainName zone) {
        DomainName suffix = query.name();
        Map<DomainName, ResourceRecord> answers = new LinkedHashMap<>();
        List<ResourceRecord> addresses = new ArrayList<>();
        for (Target server : nameServers().internalTargets()) {
            DomainName name = ClusterNameLookup.absoluteName(suffix, server.labels()).orElse(null);
            if (name != null) {
                answers.putIfAbsent(
                        name,
                        ResourceRecord.name(suffix, RecordType.NS, settings.ttlSeconds(), name));
                addresses.add(
                        ResourceRecord.address(
                                name, settings.ttlSeconds(), server.address().getAddress()));
            }
        }
        return answers.isEmpty()
                ? noData(query, zone)
                : positiveAnswer(List.copyOf(answers.values()), addresses);
    }

    private TargetRecordFactory recordFactory(DomainName owner, DomainName zone) {
        return new TargetRecordFactory(owner, owner.suffixLike(zone), settings.ttlSeconds());
    }

    private Reply positiveAnswer(List<ResourceRecord> answers, List<ResourceRecord> additional) {
        return Reply.answer(source, answers, additional);
    }

    private Reply noData(Query query, DomainName zone) {
        return Reply.negative(source, ResponseCode.NOERROR, soa(query, zone));
    }

    private Reply nxDomain(Query query, DomainName zone) {
        return Reply.negative(source, ResponseCode.NXDOMAIN, soa(query, zone));
    }

    private ResourceRecord soa(Query query, DomainName zone) {
        DomainName owner = query.name().suffixLike(zone);
        long recordTtl = Math.min(settings.ttlSeconds(), MAX_SOA_TTL_SECONDS);
        long negativeTtl = settings.ttlSeconds();
        return ResourceRecord.soa(
                owner,
                recordTtl,
                DomainName.below(owner, "ns", "dns"),
                DomainName.below(owner, "hostmaster"),
                index.serial(),
                negativeTtl);
    }
}
