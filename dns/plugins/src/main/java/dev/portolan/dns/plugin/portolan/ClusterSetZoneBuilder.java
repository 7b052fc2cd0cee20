package dev.portolan.dns.plugin.portolan;

import dev.portolan.discovery.catalog.ServiceCatalog;
import dev.portolan.discovery.client.ClientLocation;
import dev.portolan.discovery.service.ClusterEndpoint;
import dev.portolan.discovery.service.ImportedService;
import dev.portolan.discovery.service.ServiceExporter;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.zone.Zone;
import dev.portolan.dns.zone.ZoneException;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.service.ServicePort;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Builds a complete cluster set zone for a zone transfer, by resolving every name for one client
 * location. The diagnostic {@code _why} TXT records, which explain the choice of member clusters,
 * are excluded.
 */
record ClusterSetZoneBuilder(
        ClusterSetResolver resolver,
        DomainName zone,
        ClientLocation client,
        int maxRecordsPerNamespace) {
    /**
     * The record count grows with endpoints times ports, and a transfer holds all records in
     * memory.
     */
    private static final int MAX_RECORDS_PER_NAMESPACE = 500_000;

    private static final Logger LOG = LoggerFactory.getLogger(ClusterSetZoneBuilder.class);

    ClusterSetZoneBuilder(ClusterSetResolver resolver, DomainName zone, ClientLocation client) {
        this(resolver, zone, client, MAX_RECORDS_PER_NAMESPACE);
    }

    Zone build() {
        List<ResourceRecord> records = new ArrayList<>();
        add(zone, records, RecordType.SOA, RecordType.NS);
        add(DomainName.below(zone, "dns-version"), records, RecordType.TXT);
        Map<Namespace, List<ResourceRecord>> byNamespace = new LinkedHashMap<>();
        resolver.catalog()
                .forEach(service ->
                        addOrOmit(
                                service,
                                byNamespace.computeIfAbsent(
                                        service.name().namespace(), _ -> new ArrayList<>())));
        byNamespace.values().forEach(records::addAll);
        try {
            return Zone.of(zone, records);
        } catch (ZoneException e) {
            throw new IllegalStateException("the cluster set has no SOA record", e);
        }
    }

    /**
     * Adds a service, or omits it if its names are too long or it has too many records, so that the
     * other services are still transferred.
     */
    private void addOrOmit(ImportedService service, List<ResourceRecord> records) {
        int sizeBefore = records.size();
        try {
            addService(service, records);
        } catch (IllegalArgumentException e) {
            LOG.warn(
                    "event=dns-transfer-service-omitted service={} detail={}",
                    service.name(),
                    e.getMessage());
            records.subList(sizeBefore, records.size()).clear();
        }
    }

    private void addService(ImportedService service, List<ResourceRecord> records) {
        DomainName owner =
                DomainName.below(
                        zone, service.name().name(), service.name().namespace().name(), "svc");
        add(owner, records, RecordType.A, RecordType.AAAA, RecordType.SRV);
        portNames(service.ports(), owner).forEach(port -> add(port, records, RecordType.SRV));
        addEndpoints(service, owner, records);
        if (resolver.schema() == NamingSchema.LIGHTHOUSE) {
            service.exporters().forEach(exporter -> add(exporter, owner, records));
        }
    }

    /**
     * Adds the {@code CLUSTER.SERVICE} names of one exporting member cluster, which exist only in
     * the naming schema of Submariner's Lighthouse.
     */
    private void add(ServiceExporter exporter, DomainName service, List<ResourceRecord> records) {
        DomainName owner = DomainName.below(service, exporter.cluster().value());
        add(owner, records, RecordType.A, RecordType.AAAA, RecordType.SRV);
        portNames(exporter.ports(), owner).forEach(port -> add(port, records, RecordType.SRV));
    }

    private void add(DomainName name, List<ResourceRecord> records, int... types) {
        for (int type : types) {
            addAnswers(resolver.answer(Query.of(name, type), zone, client), records);
        }
    }

    /**
     * Adds the records of every endpoint name from one lookup of the service. A query for each
     * endpoint would take quadratic time.
     */
    private void addEndpoints(
            ImportedService service, DomainName owner, List<ResourceRecord> records) {
        Optional<ResolvedService> index = resolver.resolveEndpoints(service.name());
        for (DomainName name : endpointNames(service, owner)) {
            for (int type : List.of(RecordType.A, RecordType.AAAA, RecordType.SRV)) {
                resolver.schema()
                        .select(name.labelsBelow(owner), type == RecordType.SRV)
                        .flatMap(subset ->
                                subset instanceof ServiceSubset.SingleEndpoint endpoint
                                        ? index.map(all -> all.withEndpoint(endpoint))
                                        : Optional.empty())
                        .ifPresent(found ->
                                addAnswers(
                                        resolver.answerFrom(Query.of(name, type), zone, found),
                                        records));
            }
        }
    }

    private void addAnswers(Reply reply, List<ResourceRecord> records) {
        records.addAll(reply.answers());
        if (records.size() > maxRecordsPerNamespace) {
            throw new IllegalArgumentException(
                    "its namespace would have more than " + maxRecordsPerNamespace + " records");
        }
    }

    private static Set<DomainName> portNames(List<ServicePort> ports, DomainName owner) {
        Set<DomainName> owners = new LinkedHashSet<>();
        for (ServicePort port : ports) {
            if (!port.name().isEmpty()) {
                owners.add(
                        DomainName.below(
                                owner,
                                "_" + port.name().toLowerCase(Locale.ROOT),
                                "_" + port.protocol().toLowerCase(Locale.ROOT)));
            }
        }
        return owners;
    }

    private static Set<DomainName> endpointNames(ImportedService service, DomainName owner) {
        Set<DomainName> owners = new LinkedHashSet<>();
        for (ServiceExporter exporter : service.exporters()) {
            for (ClusterEndpoint endpoint : ServiceCatalog.readyEndpoints(exporter)) {
                owners.add(DomainName.below(owner, endpoint.label(), exporter.cluster().value()));
            }
        }
        return owners;
    }
}
