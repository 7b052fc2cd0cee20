package dev.portolan.dns.kubernetes;

import dev.portolan.dns.corefile.ReverseZones;
import dev.portolan.dns.kubernetes.Finding.Target;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.ExtendedError;
import dev.portolan.dns.wire.Flags;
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
 * Answers queries in a cluster's zones from one {@link ClusterIndex}. Responses depend only on the index, except for CNAME targets outside the zone.
 * 
 * <p>Follows CoreDNS even where it departs from the specification: a TXT query for a name without records gets NXDOMAIN, and an SOA query below the apex always gets NOERROR.
 */
public final class ClusterNames {
    private static final String SPECIFICATION = "1.1.0";
    private static final long VERSION_TTL = 28_800;
    private static final long MAX_SOA_TTL = 300;

    private final NamesSettings settings;
    private final ClusterIndex index;
    private final List<InetAddress> own;
    private final String source;
    private final Finder finder;

    /**
 * Creates a responder for one version of the index.
 * @param own the IP addresses of this host or pod
 * @param source the plugin name, for metrics and logs
 */
    public ClusterNames(
            NamesSettings settings, ClusterIndex index, List<InetAddress> own, String source) {
        this.settings = settings;
        this.index = index;
        this.own = List.copyOf(own);
        this.source = source;
        this.finder = new Finder(settings, index);
    }

    /**
 * Resolves a CNAME target through the whole server, as if a client had sent the query.
 */
    @FunctionalInterface
    public interface Elsewhere {
        Reply ask(DomainName name, int type);
    }

    /**
 * Returns the response to a query.
 * @param zone the configured zone that contains the query name
 */
    public Reply answer(Query query, DomainName zone, Elsewhere elsewhere) {
        int type = query.type();
        boolean apex = query.name().equals(zone);
        if (type == RecordType.SOA) {
            return apex ? answer(List.of(soa(query, zone)), List.of()) : noData(query, zone);
        }
        if (type == RecordType.NS && apex) {
            return nameServers(query, zone);
        }
        if (type == RecordType.PTR) {
            Optional<byte[]> address = ReverseZones.addressOf(query.name());
            if (address.isPresent()) {
                return pointers(query, zone, address.get());
            }
        }
        List<String> labels = query.name().labelsBelow(zone);
        if (type == RecordType.TXT) {
            return text(query, zone, labels);
        }
        if (labels.equals(NameServers.DEFAULT) && type != RecordType.PTR) {
            return addresses(query, zone, nameServers().inside());
        }
        return switch (find(labels, zone)) {
            case Finding.NoName _ -> noName(query, zone);
            case Finding.Targets found -> targets(query, zone, found.targets());
            case Finding.Alias alias -> alias(query, zone, alias, elsewhere);
        };
    }

    /**
 * Returns the records for a zone transfer, with the SOA record first and last (RFC 5936 §2.2).
 * @param zone a configured forward zone
 */
    public List<ResourceRecord> transfer(DomainName zone) {
        Query apex = Query.of(zone, RecordType.NS);
        Reply servers = nameServers(apex, zone);
        List<ResourceRecord> all = new ArrayList<>();
        all.add(soa(apex, zone));
        all.addAll(servers.answers());
        DomainName own = DomainName.below(zone, NameServers.DEFAULT.toArray(String[]::new));
        servers.additional().stream().filter(glue -> glue.owner().equals(own)).forEach(all::add);
        all.addAll(new WholeZone(settings, index, zone).services());
        all.add(soa(apex, zone));
        return all;
    }

    /**
 * Returns true if names exist below {@code _PROTOCOL.SERVICE.NAMESPACE.svc} or, in a cluster set, below {@code CLUSTER.SERVICE.NAMESPACE.svc}.
 * @param labels the four labels of such a name, in lower case
 */
    public boolean isAboveOthers(List<String> labels, DomainName zone) {
        return finder.isAboveOthers(labels, settings.isClusterSet(zone));
    }

    /**
 * Returns the SERVFAIL response that replaces NXDOMAIN until the initial sync completes.
 */
    public Reply notReady(Query query, DomainName zone) {
        return Reply.negative(source, ResponseCode.SERVFAIL, soa(query, zone))
                .with(ExtendedError.NOT_READY.option());
    }

    private Finding find(List<String> labels, DomainName zone) {
        boolean clusterSet = settings.isClusterSet(zone);
        return AskedName.parse(labels, new AskedName.Scheme(clusterSet, settings.zonal()))
                .map(asked -> finder.find(asked, clusterSet))
                .orElse(Finding.NO_NAME);
    }

    private Reply targets(Query query, DomainName zone, List<Target> targets) {
        if (query.type() != RecordType.SRV) {
            return addresses(query, zone, targets);
        }
        ServiceRecords.Services records = records(query.name(), zone).targets(targets);
        return records.answers().isEmpty()
                ? noData(query, zone)
                : answer(records.answers(), records.additional());
    }

    private Reply addresses(Query query, DomainName zone, List<Target> targets) {
        int type = query.type();
        if (type != RecordType.A && type != RecordType.AAAA) {
            return noData(query, zone);
        }
        List<ResourceRecord> records = records(query.name(), zone).addresses(targets, type);
        return records.isEmpty() ? noData(query, zone) : answer(records, List.of());
    }

    private Reply alias(Query query, DomainName zone, Finding.Alias alias, Elsewhere elsewhere) {
        int type = query.type();
        if (type == RecordType.CNAME) {
            return AliasChain.target(alias)
                    .map(target -> ResourceRecord.name(query.name(), type, settings.ttl(), target))
                    .map(record -> answer(List.of(record), List.of()))
                    .orElseGet(() -> noData(query, zone));
        }
        if (type != RecordType.A && type != RecordType.AAAA) {
            return noData(query, zone);
        }
        var chain =
                new AliasChain(settings, zone, type, name -> find(name.labelsBelow(zone), zone));
        AliasChain.Records found = chain.follow(query.name(), alias, elsewhere);
        return found.records().isEmpty()
                ? noData(query, zone)
                : answer(found.records(), List.of()).with(Flags.TRUNCATED, found.truncated());
    }

    /**
 * Answers a TXT query. Only {@code dns-version} has a TXT record. Other names get NODATA if they have records of another type, and NXDOMAIN otherwise.
 */
    private Reply text(Query query, DomainName zone, List<String> labels) {
        if (labels.equals(List.of("dns-version"))) {
            return answer(
                    List.of(ResourceRecord.txt(query.name(), VERSION_TTL, SPECIFICATION)),
                    List.of());
        }
        boolean hasRecords =
                switch (find(labels, zone)) {
                    case Finding.NoName _ -> false;
                    case Finding.Targets found -> !found.targets().isEmpty();
                    case Finding.Alias _ -> true;
                };
        return hasRecords ? noData(query, zone) : noName(query, zone);
    }

    private Reply pointers(Query query, DomainName zone, byte[] address) {
        List<ResourceRecord> records;
        try {
            records =
                    new ReversePointers(settings, index)
                            .find(InetAddress.getByAddress(address)).stream()
                                    .map(target ->
                                            ResourceRecord.name(
                                                    query.name(),
                                                    RecordType.PTR,
                                                    settings.ttl(),
                                                    target))
                                    .toList();
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("an IP address must be 4 or 16 bytes long", e);
        }
        return records.isEmpty() ? noName(query, zone) : answer(records, List.of());
    }

    private NameServers nameServers() {
        return new NameServers(settings, index, own);
    }

    private Reply nameServers(Query query, DomainName zone) {
        DomainName suffix = query.name();
        Map<DomainName, ResourceRecord> answers = new LinkedHashMap<>();
        List<ResourceRecord> addresses =
                nameServers().inside().stream()
                        .map(server -> {
                            DomainName name =
                                    DomainName.below(
                                            suffix, server.labels().toArray(String[]::new));
                            answers.putIfAbsent(
                                    name,
                                    ResourceRecord.name(
                                            suffix, RecordType.NS, settings.ttl(), name));
                            return ResourceRecord.address(
                                    name, settings.ttl(), server.address().getAddress());
                        })
                        .toList();
        return answers.isEmpty()
                ? noData(query, zone)
                : answer(List.copyOf(answers.values()), addresses);
    }

    private ServiceRecords records(DomainName owner, DomainName zone) {
        return new ServiceRecords(owner, owner.suffixLike(zone), settings.ttl());
    }

    private Reply answer(List<ResourceRecord> answers, List<ResourceRecord> additional) {
        return Reply.answer(source, answers, additional);
    }

    private Reply noData(Query query, DomainName zone) {
        return Reply.negative(source, ResponseCode.NOERROR, soa(query, zone));
    }

    private Reply noName(Query query, DomainName zone) {
        return Reply.negative(source, ResponseCode.NXDOMAIN, soa(query, zone));
    }

    private ResourceRecord soa(Query query, DomainName zone) {
        DomainName owner = query.name().suffixLike(zone);
        long recordTtl = Math.min(settings.ttl(), MAX_SOA_TTL);
        long negativeTtl = settings.ttl();
        return ResourceRecord.soa(
                owner,
                recordTtl,
                DomainName.below(owner, "ns", "dns"),
                DomainName.below(owner, "hostmaster"),
                index.serial(),
                negativeTtl);
    }
}
