package dev.portolan.dns.kubernetes;

import dev.portolan.discovery.ServiceName;
import dev.portolan.dns.corefile.ReverseZones;
import dev.portolan.dns.kubernetes.ClusterObject.Service;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Answers queries for the external addresses of Services, as CoreDNS's {@code k8s_external} does.
 * 
 * <pre>
 * SERVICE.NAMESPACE.ZONE                   external IPs and load balancer addresses
 * _PORT._PROTOCOL.SERVICE.NAMESPACE.ZONE   SRV records
 * ENDPOINT.SERVICE.NAMESPACE.ZONE          an endpoint of a headless service
 * ns1.APEX.ZONE                            this server
 * </pre>
 */
public final class OutsideNames {
    private static final String SERVER = "ns1";

    private final Settings settings;
    private final ServedCluster cluster;
    private final ClusterIndex index;
    private final String source;

    /**
 * The options of the {@code k8s_external} directive.
 * @param apex the APEX label in this server's name, {@code ns1.APEX.ZONE}
 * @param headless whether to serve the endpoints of headless services
 */
    public record Settings(List<DomainName> zones, String apex, int ttl, boolean headless) {
        public Settings {
            zones = List.copyOf(zones);
        }
    }

    /**
 * Creates a responder for the cluster's current index.
 * @param source the plugin name, for metrics and logs
 */
    public OutsideNames(Settings settings, ServedCluster cluster, String source) {
        this.settings = settings;
        this.cluster = cluster;
        this.index = cluster.feed().index();
        this.source = source;
    }

    /**
 * Returns the response to a query.
 * @param zone the configured zone that contains the query name
 */
    public Reply answer(Query query, DomainName zone, ClusterNames.Elsewhere elsewhere) {
        if (query.type() == RecordType.AXFR || query.type() == RecordType.IXFR) {
            return Reply.failure(ResponseCode.REFUSED, source, "");
        }
        List<String> labels = query.name().labelsBelow(zone);
        if (labels.isEmpty()) {
            return apex(query, zone);
        }
        if (labels.getLast().equals(settings.apex())) {
            return server(query, zone, labels);
        }
        if (query.type() == RecordType.PTR) {
            Optional<byte[]> address = ReverseZones.addressOf(query.name());
            if (address.isPresent()) {
                return pointers(query, zone, address.get());
            }
        }
        return service(query, zone, labels.reversed(), elsewhere);
    }

    private Reply apex(Query query, DomainName zone) {
        return switch (query.type()) {
            case RecordType.SOA -> answer(List.of(soa(query, zone)), List.of());
            case RecordType.NS -> {
                DomainName server = DomainName.below(query.name(), SERVER, settings.apex());
                var record =
                        ResourceRecord.name(query.name(), RecordType.NS, settings.ttl(), server);
                yield answer(List.of(record), serverAddresses(server));
            }
            default -> negative(query, zone, ResponseCode.NOERROR);
        };
    }

    private Reply server(Query query, DomainName zone, List<String> labels) {
        if (labels.size() == 1) {
            return negative(query, zone, ResponseCode.NOERROR);
        }
        if (labels.size() > 2 || !labels.getFirst().equals(SERVER)) {
            return negative(query, zone, ResponseCode.NXDOMAIN);
        }
        List<ResourceRecord> addresses =
                serverAddresses(query.name()).stream()
                        .filter(record -> record.type() == query.type())
                        .toList();
        return addresses.isEmpty()
                ? negative(query, zone, ResponseCode.NOERROR)
                : answer(addresses, List.of());
    }

    private List<ResourceRecord> serverAddresses(DomainName owner) {
        return new NameServers(cluster.settings(), index, cluster.own())
                .outside().stream()
                        .map(ip -> ResourceRecord.address(owner, settings.ttl(), ip.getAddress()))
                        .toList();
    }

    private Reply pointers(Query query, DomainName zone, byte[] address) {
        InetAddress ip;
        try {
            ip = InetAddress.getByAddress(address);
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("an IP address must be 4 or 16 bytes long", e);
        }
        List<ResourceRecord> names =
                index.servicesOutsideAt(ip).stream()
                        .map(Service::name)
                        .filter(name -> cluster.settings().exposes(name.namespace().name()))
                        .map(name ->
                                DomainName.below(
                                        settings.zones().getFirst(),
                                        name.name(),
                                        name.namespace().name()))
                        .map(name ->
                                ResourceRecord.name(
                                        query.name(), RecordType.PTR, settings.ttl(), name))
                        .toList();
        return names.isEmpty()
                ? negative(query, zone, ResponseCode.NXDOMAIN)
                : answer(names, List.of());
    }

    /**
 * Answers a query for a namespace or a name below it.
 * @param labels rightmost first: namespace, service, then optionally an endpoint, or a protocol and a port
 */
    private Reply service(
            Query query, DomainName zone, List<String> labels, ClusterNames.Elsewhere elsewhere) {
        var finder = new Finder(cluster.settings(), index);
        if (labels.size() > 4 || !finder.hasNamespace(labels.getFirst())) {
            return negative(query, zone, ResponseCode.NXDOMAIN);
        }
        if (labels.size() == 1) {
            return negative(query, zone, ResponseCode.NOERROR);
        }
        Optional<Service> service = index.service(ServiceName.of(labels.getFirst(), labels.get(1)));
        if (service.isEmpty()) {
            return negative(query, zone, ResponseCode.NXDOMAIN);
        }
        OutsideTargets found =
                OutsideTargets.of(service.get(), labels.reversed(), finder, settings.headless());
        return found.isEmpty()
                ? negative(query, zone, ResponseCode.NXDOMAIN)
                : records(query, zone, found, elsewhere);
    }

    private Reply records(
            Query query, DomainName zone, OutsideTargets found, ClusterNames.Elsewhere elsewhere) {
        int type = query.type();
        var records =
                new ServiceRecords(query.name(), query.name().suffixLike(zone), settings.ttl());
        List<ResourceRecord> answers = new ArrayList<>();
        List<ResourceRecord> additional = List.of();
        if (type == RecordType.SRV) {
            ServiceRecords.Services services = records.targets(found.targets());
            answers.addAll(services.answers());
            answers.addAll(records.services(found.hosts()));
            additional = services.additional();
        } else if (type == RecordType.A || type == RecordType.AAAA) {
            answers.addAll(records.addresses(found.targets(), type));
            found.hosts().stream()
                    .map(ServiceRecords.Host::name)
                    .distinct()
                    .forEach(name -> {
                        answers.add(
                                ResourceRecord.name(
                                        query.name(), RecordType.CNAME, settings.ttl(), name));
                        answers.addAll(elsewhere.ask(name, type).answers());
                    });
        }
        return answers.isEmpty()
                ? negative(query, zone, ResponseCode.NOERROR)
                : answer(answers, additional);
    }

    private Reply answer(List<ResourceRecord> answers, List<ResourceRecord> additional) {
        return Reply.answer(source, answers, additional);
    }

    private Reply negative(Query query, DomainName zone, int code) {
        return Reply.negative(source, code, soa(query, zone));
    }

    private ResourceRecord soa(Query query, DomainName zone) {
        DomainName owner = query.name().suffixLike(zone);
        return ResourceRecord.soa(
                owner,
                settings.ttl(),
                DomainName.below(owner, SERVER, settings.apex()),
                DomainName.below(owner, "hostmaster", settings.apex()),
                index.serial(),
                settings.ttl());
    }
}
