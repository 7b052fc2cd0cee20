package dev.portolan.dns.plugin.portolan;

import dev.portolan.discovery.catalog.ServiceCatalog;
import dev.portolan.discovery.client.ClientLocation;
import dev.portolan.discovery.routing.ExporterSelector;
import dev.portolan.discovery.routing.RoutingPreference;
import dev.portolan.discovery.service.ImportedService;
import dev.portolan.discovery.service.ServiceName;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;
import dev.portolan.dns.zone.AnswerRules;
import dev.portolan.model.service.ServiceEndpoint;
import dev.portolan.model.service.ServicePort;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Answers queries in a cluster set zone from one revision of the service catalog. Follows the DNS
 * specification of KEP-1645 (version 1.0.0), and CoreDNS where that is silent.
 *
 * <p>An answer depends only on the catalog and the client's location, except during slow start and
 * with {@code policy room}. Then each query draws a random <i>slot</i> from 0 to 9, which splits
 * traffic between member clusters. The records of a service are cached until it changes.
 *
 * <pre>
 * dns-version.ZONE                            TXT
 * SERVICE.NAMESPACE.svc.ZONE                  A, AAAA, SRV
 * _PORT._PROTOCOL.SERVICE.NAMESPACE.svc.ZONE  SRV
 * HOSTNAME.CLUSTER.SERVICE.NAMESPACE.svc.ZONE A, AAAA, SRV
 * CLUSTER.SERVICE.NAMESPACE.svc.ZONE          A, AAAA, SRV, with "schema lighthouse"
 * _why.SERVICE.NAMESPACE.svc.ZONE             TXT, with "why"
 * </pre>
 */
final class ClusterSetResolver {
    private static final int LIGHTHOUSE_WEIGHT = 50;

    /** The limit on endpoints times ports, three times as many records as fit into a message. */
    private static final int MAX_SRV_RECORDS = 10_000;

    /** The cache's key for the endpoint names of a service, which depend on no slot. */
    private static final int ENDPOINTS_SLOT = -1;

    /** The query types that Submariner's Lighthouse supports. All others get NOTIMP. */
    private static final Set<Integer> LIGHTHOUSE_TYPES =
            Set.of(RecordType.A, RecordType.AAAA, RecordType.SRV);

    private final PortolanPluginSettings settings;
    private final ServiceCatalog catalog;
    private final String pluginName;
    private final ClusterSetReplies replies;
    private final RandomGenerator random;
    private final ServiceRecordCache cache;

    ClusterSetResolver(
            PortolanPluginSettings settings,
            ServiceCatalog catalog,
            String pluginName,
            RandomGenerator random) {
        this(settings, catalog, pluginName, random, new ServiceRecordCache());
    }

    private ClusterSetResolver(
            PortolanPluginSettings settings,
            ServiceCatalog catalog,
            String pluginName,
            RandomGenerator random,
            ServiceRecordCache cache) {
        this.settings = settings;
        this.catalog = catalog;
        this.pluginName = pluginName;
        this.replies = new ClusterSetReplies(pluginName, settings.ttlSeconds(), catalog.revision());
        this.random = random;
        this.cache = cache;
    }

    /**
     * Returns a resolver for another catalog. The record cache is reused if both catalogs come from
     * the same watch and have the same member cluster state.
     */
    ClusterSetResolver withCatalog(ServiceCatalog next) {
        return new ClusterSetResolver(
                settings,
                next,
                pluginName,
                random,
                next.isCacheCompatibleWith(catalog) ? cache : new ServiceRecordCache());
    }

    NamingSchema schema() {
        return settings.schema();
    }

    ClusterSetReplies replies() {
        return replies;
    }

    ServiceCatalog catalog() {
        return catalog;
    }

    /**
     * Returns true if answers depend on a random draw, and therefore must not be cached. Slow start
     * gives a newly serving member cluster a growing fraction of the answers, and {@code policy
     * room} weights members by free capacity.
     */
    boolean isRandomized() {
        return catalog.isSlowStartActive() || settings.answerOptions().policy().dependsOnSlot();
    }

    /**
     * Returns the conditions under which the response cache may reuse a response. The catalog
     * tracks changes per hash partition of service names, so a response for one service survives
     * changes in other partitions. The SOA serial of a reused NXDOMAIN may therefore lag.
     *
     * @param isStale whether the response is marked as stale; such a response quotes the revision,
     *     so any change invalidates it
     */
    ResponseValidity validityOf(
            Query query,
            DomainName zone,
            boolean isStale,
            ClientLocation client,
            PortolanPlugin plugin) {
        List<String> labels = query.name().labelsBelow(zone).reversed();
        int partition =
                isStale || labels.size() < 3 || zone.isReverse()
                        ? ResponseValidity.ALL_PARTITIONS
                        : ServiceCatalog.bucketOf(ServiceName.of(labels.get(1), labels.get(2)));
        return new ResponseValidity(
                plugin, cache, partition, catalog.revision().value(), isStale, client);
    }

    /** Returns true if the catalog data behind a cached response has not changed. */
    @SuppressWarnings("ReferenceEquality") // a new cache instance invalidates all responses
    boolean isStillValid(ResponseValidity validity) {
        return validity.cache() == cache
                && (validity.partition() == ResponseValidity.ALL_PARTITIONS
                        ? validity.revision() == catalog.revision().value()
                        : catalog.isUnchangedSince(validity.partition(), validity.revision()));
    }

    Reply answer(Query query, DomainName zone, ClientLocation client) {
        if (zone.isReverse()) {
            return new ReverseZoneResolver(settings, catalog, replies).answer(query, zone, client);
        }
        List<String> labels = query.name().labelsBelow(zone).reversed();
        int type = query.type();
        if (type == RecordType.SOA) {
            return labels.isEmpty()
                    ? replies.answer(List.of(replies.soa(query, zone)), List.of())
                    : replies.noData(query, zone);
        }
        return switch (labels.size()) {
            case 0, 1, 2 ->
                    new UpperZoneResolver(settings, catalog, replies).answer(query, zone, labels);
            default ->
                    settings.answerOptions().whyEnabled()
                                    && labels.size() == 4
                                    && labels.getLast().equals("_why")
                            ? answerWhy(query, zone, labels, client)
                            : answerService(query, zone, labels, client);
        };
    }

    /**
     * Returns true if names exist below {@code _PROTOCOL.SERVICE.NAMESPACE.svc} or {@code
     * CLUSTER.SERVICE.NAMESPACE.svc}.
     *
     * @param labels the four labels, in lower case
     */
    boolean hasDescendants(List<String> labels) {
        if (!labels.getLast().equals("svc")) {
            return false;
        }
        String first = labels.getFirst();
        ImportedService service =
                catalog.find(ServiceName.of(labels.get(2), labels.get(1))).orElse(null);
        if (service == null) {
            return false;
        }
        if (first.startsWith("_")) {
            return service.ports().stream()
                    .anyMatch(port -> port.protocol().equalsIgnoreCase(first.substring(1)));
        }
        return settings.servesEndpoints()
                && service.exporters().stream()
                        .filter(exporter -> exporter.cluster().value().equals(first))
                        .anyMatch(exporter ->
                                exporter.endpoints().stream().anyMatch(ServiceEndpoint::ready));
    }

    /**
     * Answers a {@code _why} query with one TXT record per exporting member cluster, in order of
     * preference for this client.
     */
    private Reply answerWhy(
            Query query, DomainName zone, List<String> labels, ClientLocation client) {
        Optional<ImportedService> service =
                labels.getFirst().equals("svc")
                        ? catalog.find(ServiceName.of(labels.get(1), labels.get(2)))
                        : Optional.empty();
        if (service.isEmpty()) {
            return replies.nxDomain(query, zone);
        }
        if (query.type() != RecordType.TXT) {
            return replies.noData(query, zone);
        }
        List<ResourceRecord> reasons = new ArrayList<>();
        for (ExporterSelector.Candidate candidate :
                catalog.candidates(
                        service.get(), client, preference(RoutingPreference.LAST_SLOT))) {
            reasons.add(
                    ResourceRecord.txt(
                            query.name(),
                            0,
                            reasons.size()
                                    + 1
                                    + ". "
                                    + candidate.cluster()
                                    + ": "
                                    + candidate.reason()));
        }
        return replies.answer(reasons, List.of());
    }

    private Reply answerService(
            Query query, DomainName zone, List<String> labels, ClientLocation client) {
        int type = query.type();
        if (settings.schema() == NamingSchema.LIGHTHOUSE
                && settings.rules() == AnswerRules.COREDNS
                && !LIGHTHOUSE_TYPES.contains(type)) {
            return Reply.failure(ResponseCode.NOTIMP, pluginName, "");
        }
        var name = ServiceName.of(labels.get(1), labels.get(2));
        Optional<ServiceSubset> selection =
                settings.schema()
                        .select(
                                labels.subList(3, labels.size()).reversed(),
                                type == RecordType.SRV);
        if (!labels.getFirst().equals("svc") || selection.isEmpty()) {
            return replies.nxDomain(query, zone);
        }
        int slot = isRandomized() ? random.nextInt(RoutingPreference.LAST_SLOT + 1) : 0;
        Optional<ResolvedService> records =
                switch (selection.get()) {
                    case ServiceSubset.All _, ServiceSubset.Port _ ->
                            cache.getOrCompute(
                                    name,
                                    client,
                                    slot,
                                    catalog,
                                    () ->
                                            resolveRecords(name, client, slot)
                                                    .map(ResolvedService::withoutExporters));
                    case ServiceSubset.SingleEndpoint _ ->
                            cache.getOrCompute(
                                    name,
                                    ClientLocation.anywhere(),
                                    ENDPOINTS_SLOT,
                                    catalog,
                                    () -> resolveEndpoints(name));
                    case ServiceSubset.SingleMember _, ServiceSubset.MemberPort _ ->
                            resolveRecords(name, client, slot);
                };
        if (records.isEmpty()) {
            return replies.nxDomain(query, zone);
        }
        return answerFrom(query, zone, select(records.get(), selection.get()));
    }

    Reply answerFrom(Query query, DomainName zone, ResolvedService records) {
        if (!records.exists()) {
            return replies.nxDomain(query, zone);
        }
        return switch (query.type()) {
            case RecordType.A, RecordType.AAAA -> answerAddresses(query, zone, records);
            case RecordType.SRV -> answerSrv(query, zone, records);
            default -> replies.noData(query, zone);
        };
    }

    private ResolvedService select(ResolvedService records, ServiceSubset serviceSubset) {
        return switch (serviceSubset) {
            case ServiceSubset.All _ -> records;
            case ServiceSubset.Port port -> selectPort(port, records);
            case ServiceSubset.SingleEndpoint chosen -> records.withEndpoint(chosen);
            case ServiceSubset.SingleMember chosen -> records.withMember(chosen.member());
            case ServiceSubset.MemberPort chosen ->
                    selectPort(chosen.port(), records.withMember(chosen.member()));
        };
    }

    /**
     * Narrows the records to one port. With the Lighthouse schema, an unknown port yields NODATA
     * instead of NXDOMAIN.
     */
    private ResolvedService selectPort(ServiceSubset.Port port, ResolvedService records) {
        ResolvedService filtered = records.withPort(port.name(), port.protocol());
        return settings.schema() == NamingSchema.LIGHTHOUSE && records.exists()
                ? filtered.markExisting()
                : filtered;
    }

    Optional<ResolvedService> resolveRecords(ServiceName name, ClientLocation client, int slot) {
        return catalog.resolve(name, client, preference(slot))
                .map(answer -> ResolvedService.of(answer, settings.servesEndpoints()))
                .map(records ->
                        settings.schema() == NamingSchema.LIGHTHOUSE
                                ? records.forLighthouse()
                                : records)
                .map(records -> records.limitPerFamily(settings.answerOptions().maxAnswers()));
    }

    /** Returns the records of all endpoint names, which are the same for every client. */
    Optional<ResolvedService> resolveEndpoints(ServiceName name) {
        return resolveRecords(name, ClientLocation.anywhere(), 0)
                .map(ResolvedService::indexEndpoints);
    }

    private RoutingPreference preference(int slot) {
        return new RoutingPreference(
                settings.answerOptions().spillPercent(), slot, settings.answerOptions().policy());
    }

    private Reply answerAddresses(Query query, DomainName zone, ResolvedService records) {
        int addressBytes = query.type() == RecordType.A ? 4 : 16;
        List<ResourceRecord> answers = new ArrayList<>();
        for (ResolvedService.Target target : records.targets()) {
            if (target.address().length() == addressBytes) {
                answers.add(target.address().toRecord(query.name(), settings.ttlSeconds()));
            }
        }
        return answers.isEmpty() ? replies.noData(query, zone) : replies.answer(answers, List.of());
    }

    /**
     * Answers with one SRV record per distinct target and port. Nearer member clusters get a lower
     * priority value, and all weights are equal. The targets' addresses go into the additional
     * section.
     */
    private Reply answerSrv(Query query, DomainName zone, ResolvedService records) {
        DomainName service =
                DomainName.below(
                        query.name().suffixLike(zone),
                        records.name().name(),
                        records.name().namespace().name(),
                        "svc");
        int weight = srvWeight(records);
        var answers = new LinkedHashMap<String, ResourceRecord>();
        List<ResourceRecord> additional = new ArrayList<>();
        int maxTargets = MAX_SRV_RECORDS / Math.max(1, records.ports().size());
        for (ResolvedService.Target target : records.limit(Math.max(1, maxTargets)).targets()) {
            DomainName host =
                    target.labels().isEmpty()
                            ? service
                            : DomainName.below(service, target.labels().toArray(String[]::new));
            List<ServicePort> ports = target.portsFor(records.ports());
            for (ServicePort port : ports) {
                answers.putIfAbsent(
                        host.lowerCase() + port.port(),
                        ResourceRecord.srv(
                                query.name(),
                                settings.ttlSeconds(),
                                target.priority(),
                                weight,
                                port.port(),
                                host));
            }
            if (!ports.isEmpty()) {
                additional.add(target.address().toRecord(host, settings.ttlSeconds()));
            }
        }
        return answers.isEmpty()
                ? replies.noData(query, zone)
                : replies.answer(List.copyOf(answers.values()), additional);
    }

    private int srvWeight(ResolvedService records) {
        if (settings.schema() == NamingSchema.LIGHTHOUSE) {
            return LIGHTHOUSE_WEIGHT;
        }
        int count = records.targets().size() * Math.max(1, records.ports().size());
        return Math.max(1, 100 / Math.max(1, count));
    }
}
