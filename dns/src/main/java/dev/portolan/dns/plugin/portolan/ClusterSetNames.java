package dev.portolan.dns.plugin.portolan;

import dev.portolan.discovery.ClientLocation;
import dev.portolan.discovery.ClusterEndpoint;
import dev.portolan.discovery.EndpointPicker;
import dev.portolan.discovery.ImportedService;
import dev.portolan.discovery.Preference;
import dev.portolan.discovery.ServiceCatalog;
import dev.portolan.discovery.ServiceName;
import dev.portolan.dns.corefile.ReverseZones;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;
import dev.portolan.dns.zone.Rules;
import dev.portolan.model.service.ServicePort;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * Answers queries in a cluster set zone from one revision of the service catalog. Follows the DNS specification of KEP-1645 (version 1.0.0), and CoreDNS where that is silent.
 * 
 * <p>An answer depends only on the catalog and the client's location, except during slow start and with {@code policy room}. Then each query draws a random <i>turn</i> from 0 to 9, which splits traffic between member clusters. The records of a service are cached until it changes.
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
final class ClusterSetNames {
    private static final int LIGHTHOUSE_WEIGHT = 50;

    /**
 * The limit on endpoints times ports, three times as many records as fit into a message.
 */
    private static final int MAX_SRV_RECORDS = 10_000;

    /**
 * The query types that Submariner's Lighthouse supports. All others get NOTIMP.
 */
    private static final Set<Integer> LIGHTHOUSE_TYPES =
            Set.of(RecordType.A, RecordType.AAAA, RecordType.SRV);

    private final PortolanSettings settings;
    private final ServiceCatalog catalog;
    private final String source;
    private final CatalogReplies replies;
    private final RandomGenerator random;
    private final RecentServices recent;

    ClusterSetNames(
            PortolanSettings settings,
            ServiceCatalog catalog,
            String source,
            RandomGenerator random) {
        this(settings, catalog, source, random, new RecentServices());
    }

    private ClusterSetNames(
            PortolanSettings settings,
            ServiceCatalog catalog,
            String source,
            RandomGenerator random,
            RecentServices recent) {
        this.settings = settings;
        this.catalog = catalog;
        this.source = source;
        this.replies = new CatalogReplies(source, settings.ttl(), catalog.revision());
        this.random = random;
        this.recent = recent;
    }

    /**
 * Returns a resolver for another catalog. The record cache is reused if both catalogs come from the same watch and have the same member cluster state.
 */
    ClusterSetNames in(ServiceCatalog next) {
        return new ClusterSetNames(
                settings,
                next,
                source,
                random,
                next.isAkinTo(catalog) ? recent : new RecentServices());
    }

    Schema schema() {
        return settings.schema();
    }

    CatalogReplies replies() {
        return replies;
    }

    ServiceCatalog catalog() {
        return catalog;
    }

    /**
 * Returns true if answers depend on a random draw, and therefore must not be cached.
 */
    boolean takesTurns() {
        return catalog.isAnybodyStarting() || settings.choice().policy().takesTurns();
    }

    /**
 * Returns the conditions under which the response cache may reuse a response. An NXDOMAIN stays valid while unrelated services change, so its SOA serial may lag.
 * @param isStale whether the response is marked as stale; such a response quotes the revision, so any change invalidates it
 */
    Holding holding(
            Query query,
            DomainName zone,
            boolean isStale,
            ClientLocation client,
            PortolanPlugin plugin) {
        List<String> labels = query.name().labelsBelow(zone).reversed();
        int part =
                isStale || labels.size() < 3 || PortolanSettings.isReverse(zone)
                        ? Holding.ALL
                        : ServiceCatalog.part(ServiceName.of(labels.get(1), labels.get(2)));
        return new Holding(plugin, recent, part, catalog.revision().value(), isStale, client);
    }

    /**
 * Returns true if the catalog data behind a cached response has not changed.
 */
    @SuppressWarnings("ReferenceEquality") // a new cache instance invalidates all responses
    boolean isStill(Holding answer) {
        return answer.run() == recent
                && (answer.part() == Holding.ALL
                        ? answer.revision() == catalog.revision().value()
                        : catalog.isSameSince(answer.part(), answer.revision()));
    }

    Reply answer(Query query, DomainName zone, ClientLocation client) {
        if (PortolanSettings.isReverse(zone)) {
            return reverse(query, zone, client);
        }
        List<String> labels = query.name().labelsBelow(zone).reversed();
        int type = query.type();
        if (type == RecordType.SOA) {
            return labels.isEmpty()
                    ? replies.answer(List.of(replies.soa(query, zone)), List.of())
                    : replies.noData(query, zone);
        }
        return switch (labels.size()) {
            case 0, 1, 2 -> new ZoneTop(settings, catalog, replies).answer(query, zone, labels);
            default ->
                    settings.choice().explained()
                                    && labels.size() == 4
                                    && labels.getLast().equals("_why")
                            ? reasons(query, zone, labels, client)
                            : service(query, zone, labels, client);
        };
    }

    /**
 * Returns true if names exist below {@code _PROTOCOL.SERVICE.NAMESPACE.svc} or {@code CLUSTER.SERVICE.NAMESPACE.svc}.
 * @param labels the four labels, in lower case
 */
    boolean isAboveOthers(List<String> labels) {
        if (!labels.getLast().equals("svc")) {
            return false;
        }
        String first = labels.getFirst();
        return catalog.find(ServiceName.of(labels.get(2), labels.get(1)))
                .filter(service ->
                        first.startsWith("_")
                                ? service.ports().stream()
                                        .anyMatch(port ->
                                                port.protocol()
                                                        .equalsIgnoreCase(first.substring(1)))
                                : settings.endpoints()
                                        && service.exporters().stream()
                                                .filter(one -> one.cluster().value().equals(first))
                                                .anyMatch(one ->
                                                        !ServiceCatalog.readyEndpoints(one)
                                                                .isEmpty()))
                .isPresent();
    }

    /**
 * Answers a {@code _why} query with one TXT record per exporting member cluster, in order of preference for this client.
 */
    private Reply reasons(
            Query query, DomainName zone, List<String> labels, ClientLocation client) {
        Optional<ImportedService> service =
                labels.getFirst().equals("svc")
                        ? catalog.find(ServiceName.of(labels.get(1), labels.get(2)))
                        : Optional.empty();
        if (service.isEmpty()) {
            return replies.noName(query, zone);
        }
        if (query.type() != RecordType.TXT) {
            return replies.noData(query, zone);
        }
        List<ResourceRecord> reasons = new ArrayList<>();
        for (EndpointPicker.Candidate candidate :
                catalog.candidates(service.get(), client, preference(Preference.LAST_TURN))) {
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

    private Reply service(
            Query query, DomainName zone, List<String> labels, ClientLocation client) {
        int type = query.type();
        if (settings.schema() == Schema.LIGHTHOUSE
                && settings.rules() == Rules.COREDNS
                && !LIGHTHOUSE_TYPES.contains(type)) {
            return Reply.failure(ResponseCode.NOTIMP, source, "");
        }
        var name = ServiceName.of(labels.get(1), labels.get(2));
        Optional<Selection> selection =
                settings.schema()
                        .select(
                                labels.subList(3, labels.size()).reversed(),
                                type == RecordType.SRV);
        if (!labels.getFirst().equals("svc") || selection.isEmpty()) {
            return replies.noName(query, zone);
        }
        int turn = takesTurns() ? random.nextInt(Preference.LAST_TURN + 1) : 0;
        Optional<ServiceRecords> all =
                selection.get().isOfAll()
                        ? recent.find(
                                name,
                                client,
                                turn,
                                catalog,
                                () ->
                                        records(name, client, turn)
                                                .map(ServiceRecords::withoutExporters))
                        : records(name, client, turn);
        if (all.isEmpty()) {
            return replies.noName(query, zone);
        }
        return answerFrom(query, zone, selected(all.get(), selection.get()));
    }

    Reply answerFrom(Query query, DomainName zone, ServiceRecords records) {
        if (!records.exists()) {
            return replies.noName(query, zone);
        }
        return switch (query.type()) {
            case RecordType.A, RecordType.AAAA -> addresses(query, zone, records);
            case RecordType.SRV -> services(query, zone, records);
            default -> replies.noData(query, zone);
        };
    }

    private ServiceRecords selected(ServiceRecords all, Selection selection) {
        return switch (selection) {
            case Selection.Whole _ -> all;
            case Selection.Port port -> behind(port, all);
            case Selection.OneEndpoint one -> all.withEndpoint(one.label(), one.member());
            case Selection.OneMember one -> all.withMember(one.member());
            case Selection.PortOfMember one -> behind(one.port(), all.withMember(one.member()));
        };
    }

    /**
 * Narrows the records to one port. With the Lighthouse schema, an unknown port yields NODATA instead of NXDOMAIN.
 */
    private ServiceRecords behind(Selection.Port port, ServiceRecords records) {
        ServiceRecords part = records.withPort(port.name(), port.protocol());
        return settings.schema() == Schema.LIGHTHOUSE && records.exists() ? part.existing() : part;
    }

    Optional<ServiceRecords> records(ServiceName name, ClientLocation client, int turn) {
        return catalog.resolve(name, client, preference(turn))
                .map(answer -> ServiceRecords.of(answer, settings.endpoints()))
                .map(records ->
                        settings.schema() == Schema.LIGHTHOUSE ? records.likeLighthouse() : records)
                .map(records -> records.best(settings.choice().most()));
    }

    private Preference preference(int turn) {
        return new Preference(settings.choice().spill(), turn, settings.choice().policy());
    }

    private Reply addresses(Query query, DomainName zone, ServiceRecords records) {
        int length = query.type() == RecordType.A ? 4 : 16;
        List<ResourceRecord> answers = new ArrayList<>();
        for (ServiceRecords.Target target : records.targets()) {
            if (target.address().length() == length) {
                answers.add(target.address().record(query.name(), settings.ttl()));
            }
        }
        return answers.isEmpty() ? replies.noData(query, zone) : replies.answer(answers, List.of());
    }

    /**
 * Answers with one SRV record per distinct target and port. Nearer member clusters get a lower priority value, and all weights are equal. The targets' addresses go into the additional section.
 */
    private Reply services(Query query, DomainName zone, ServiceRecords records) {
        DomainName service =
                DomainName.below(
                        query.name().suffixLike(zone),
                        records.name().name(),
                        records.name().namespace().name(),
                        "svc");
        int weight = weight(records);
        var answers = new java.util.LinkedHashMap<String, ResourceRecord>();
        List<ResourceRecord> additional = new ArrayList<>();
        int most = MAX_SRV_RECORDS / Math.max(1, records.ports().size());
        for (ServiceRecords.Target target : records.best(Math.max(1, most)).targets()) {
            DomainName host =
                    target.labels().isEmpty()
                            ? service
                            : DomainName.below(service, target.labels().toArray(String[]::new));
            List<ServicePort> ports = target.serving(records.ports());
            for (ServicePort port : ports) {
                answers.putIfAbsent(
                        host.lowerCase() + port.port(),
                        ResourceRecord.srv(
                                query.name(),
                                settings.ttl(),
                                target.priority(),
                                weight,
                                port.port(),
                                host));
            }
            if (!ports.isEmpty()) {
                additional.add(target.address().record(host, settings.ttl()));
            }
        }
        return answers.isEmpty()
                ? replies.noData(query, zone)
                : replies.answer(List.copyOf(answers.values()), additional);
    }

    private int weight(ServiceRecords records) {
        if (settings.schema() == Schema.LIGHTHOUSE) {
            return LIGHTHOUSE_WEIGHT;
        }
        int count = records.targets().size() * Math.max(1, records.ports().size());
        return Math.max(1, 100 / Math.max(1, count));
    }

    private Reply reverse(Query query, DomainName zone, ClientLocation client) {
        Optional<byte[]> address = ReverseZones.addressOf(query.name());
        if (address.isEmpty()) {
            return query.name().equals(zone)
                    ? replies.noData(query, zone)
                    : replies.noName(query, zone);
        }
        List<ServiceCatalog.Pointer> pointers = catalog.pointers(address.get(), client);
        if (pointers.isEmpty()) {
            return replies.noName(query, zone);
        }
        if (query.type() != RecordType.PTR) {
            return replies.noData(query, zone);
        }
        List<ResourceRecord> answers = new ArrayList<>();
        for (ServiceCatalog.Pointer pointer : pointers) {
            answers.add(
                    ResourceRecord.name(
                            query.name(), RecordType.PTR, settings.ttl(), target(pointer)));
        }
        return replies.answer(answers, List.of());
    }

    private DomainName target(ServiceCatalog.Pointer pointer) {
        ServiceName name = pointer.service();
        DomainName service =
                DomainName.below(
                        settings.primaryZone(), name.name(), name.namespace().name(), "svc");
        if (pointer.endpoint().isEmpty()) {
            return service;
        }
        ClusterEndpoint endpoint = pointer.endpoint().get();
        return DomainName.below(service, endpoint.label(), endpoint.cluster().value());
    }
}
