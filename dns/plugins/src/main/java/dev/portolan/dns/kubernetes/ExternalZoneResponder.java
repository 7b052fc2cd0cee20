package dev.portolan.dns.kubernetes;

import dev.portolan.discovery.service.ServiceName;
import dev.portolan.dns.corefile.ReverseZones;
import dev.portolan.dns.kubernetes.IndexedObject.Service;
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
public final class ExternalZoneResponder {
    private static final String NAME_SERVER_LABEL = "ns1";

    private final Settings settings;
    private final ServedCluster cluster;
    private final ClusterIndex index;
    private final String source;

    /**
     * The options of the {@code k8s_external} directive.
     *
     * @param apex the APEX label in this server's name, {@code ns1.APEX.ZONE}
     * @param headless whether to serve the endpoints of headless services
     */
    public record Settings(List<DomainName> zones, String apex, int ttlSeconds, boolean headless) {
        public Settings {
            zones = List.copyOf(zones);
        }
    }

    /**
     * Creates a responder for the cluster's current index.
     *
     * @param source the plugin name, for metrics and logs
     */
    public ExternalZoneResponder(Settings settings, ServedCluster cluster, String source) {
        this.settings = settings;
        this.cluster = cluster;
        this.index = cluster.updater().index();
        this.source = source;
    }

    /**
     * Returns the response to a query.
     *
     * @param zone the configured zone that contains the query name
     */
    public Reply answer(
            Query query, DomainName zone, ClusterZoneResponder.TargetResolver resolver) {
        if (query.isTransfer()) {
            return Reply.failure(ResponseCode.REFUSED, source, "");
        }
        List<String> labels = query.name().labelsBelow(zone);
        if (labels.isEmpty()) {
            return answerApex(query, zone);
        }
        if (labels.getLast().equals(settings.apex())) {
            return answerNameServer(query, zone, labels);
        }
        if (query.type() == RecordType.PTR) {
            Optional<byte[]> address = ReverseZones.addressOf(query.name());
            if (address.isPresent()) {
                return answerPtr(query, zone, address.get());
            }
        }
        return answerService(query, zone, labels.reversed(), resolver);
    }

    private Reply answerApex(Query query, DomainName zone) {
        return switch (query.type()) {
            case RecordType.SOA -> positiveAnswer(List.of(soa(query, zone)), List.of());
            case RecordType.NS -> {
                DomainName server =
                        DomainName.below(query.name(), NAME_SERVER_LABEL, settings.apex());
                var record =
                        ResourceRecord.name(
                                query.name(), RecordType.NS, settings.ttlSeconds(), server);
                yield positiveAnswer(List.of(record), serverAddresses(server));
            }
            default -> negativeAnswer(query, zone, ResponseCode.NOERROR);
        };
    }

    private Reply answerNameServer(Query query, DomainName zone, List<String> labels) {
        if (labels.size() == 1) {
            return negativeAnswer(query, zone, ResponseCode.NOERROR);
        }
        if (labels.size() > 2 || !labels.getFirst().equals(NAME_SERVER_LABEL)) {
            return negativeAnswer(query, zone, ResponseCode.NXDOMAIN);
        }
        List<ResourceRecord> addresses =
                serverAddresses(query.name()).stream()
                        .filter(record -> record.type() == query.type())
                        .toList();
        return addresses.isEmpty()
                ? negativeAnswer(query, zone, ResponseCode.NOERROR)
                : positiveAnswer(addresses, List.of());
    }

    private List<ResourceRecord> serverAddresses(DomainName owner) {
        return new ClusterNameServers(cluster.settings(), index, cluster.localAddresses())
                .externalAddresses().stream()
                        .map(ip ->
                                ResourceRecord.address(
                                        owner, settings.ttlSeconds(), ip.getAddress()))
                        .toList();
    }

    private Reply answerPtr(Query query, DomainName zone, byte[] address) {
        InetAddress ip;
        try {
            ip = InetAddress.getByAddress(address);
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("an IP address must be 4 or 16 bytes long", e);
        }
        List<ResourceRecord> names =
                index.servicesWithExternalIp(ip).stream()
                        .map(Service::name)
                        .filter(name -> cluster.settings().exposes(name.namespace().name()))
                        .map(name ->
                                DomainName.below(
                                        settings.zones().getFirst(),
                                        name.name(),
                                        name.namespace().name()))
                        .map(name ->
                                ResourceRecord.name(
                                        query.name(), RecordType.PTR, settings.ttlSeconds(), name))
                        .toList();
        return names.isEmpty()
                ? negativeAnswer(query, zone, ResponseCode.NXDOMAIN)
                : positiveAnswer(names, List.of());
    }

    /**
     * Answers a query for a namespace or a name below it.
     *
     * @param labels rightmost first: namespace, service, then optionally an endpoint, or a protocol
     *     and a port
     */
    private Reply answerService(
            Query query,
            DomainName zone,
            List<String> labels,
            ClusterZoneResponder.TargetResolver resolver) {
        var lookup = new ClusterNameLookup(cluster.settings(), index);
        if (labels.size() > 4 || !lookup.hasNamespace(labels.getFirst())) {
            return negativeAnswer(query, zone, ResponseCode.NXDOMAIN);
        }
        if (labels.size() == 1) {
            return negativeAnswer(query, zone, ResponseCode.NOERROR);
        }
        Optional<Service> service = index.service(ServiceName.of(labels.getFirst(), labels.get(1)));
        if (service.isEmpty()) {
            return negativeAnswer(query, zone, ResponseCode.NXDOMAIN);
        }
        ExternalTargets found =
                ExternalTargets.of(service.get(), labels.reversed(), lookup, settings.headless());
        return found.isEmpty()
                ? negativeAnswer(query, zone, ResponseCode.NXDOMAIN)
                : answerFromTargets(query, zone, found, resolver);
    }

    private Reply answerFromTargets(
            Query query,
            DomainName zone,
            ExternalTargets found,
            ClusterZoneResponder.TargetResolver resolver) {
        int type = query.type();
        var records =
                new TargetRecordFactory(
                        query.name(), query.name().suffixLike(zone), settings.ttlSeconds());
        List<ResourceRecord> answers = new ArrayList<>();
        List<ResourceRecord> additional = List.of();
        if (type == RecordType.SRV) {
            TargetRecordFactory.SrvRecords srvRecords = records.srvRecords(found.targets());
            answers.addAll(srvRecords.answers());
            answers.addAll(records.srvRecordsForHosts(found.hosts()));
            additional = srvRecords.additional();
        } else if (type == RecordType.A || type == RecordType.AAAA) {
            answers.addAll(records.addressRecords(found.targets(), type));
            found.hosts().stream()
                    .map(TargetRecordFactory.Host::name)
                    .distinct()
                    .forEach(name -> {
                        answers.add(
                                ResourceRecord.name(
                                        query.name(),
                                        RecordType.CNAME,
                                        settings.ttlSeconds(),
                                        name));
                        answers.addAll(resolver.resolve(name, type).answers());
                    });
        }
        return answers.isEmpty()
                ? negativeAnswer(query, zone, ResponseCode.NOERROR)
                : positiveAnswer(answers, additional);
    }

    private Reply positiveAnswer(List<ResourceRecord> answers, List<ResourceRecord> additional) {
        return Reply.answer(source, answers, additional);
    }

    private Reply negativeAnswer(Query query, DomainName zone, int code) {
        return Reply.negative(source, code, soa(query, zone));
    }

    private ResourceRecord soa(Query query, DomainName zone) {
        DomainName owner = query.name().suffixLike(zone);
        return ResourceRecord.soa(
                owner,
                settings.ttlSeconds(),
                DomainName.below(owner, NAME_SERVER_LABEL, settings.apex()),
                DomainName.below(owner, "hostmaster", settings.apex()),
                index.serial(),
                settings.ttlSeconds());
    }
}
