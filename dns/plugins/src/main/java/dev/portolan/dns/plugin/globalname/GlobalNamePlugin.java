package dev.portolan.dns.plugin.globalname;

import dev.portolan.discovery.catalog.ServiceCatalog;
import dev.portolan.discovery.client.Cidr;
import dev.portolan.discovery.client.ClientLocation;
import dev.portolan.discovery.client.ClientNetworks;
import dev.portolan.discovery.routing.GlobalNameBalancer;
import dev.portolan.discovery.routing.RoutingPreference;
import dev.portolan.dns.catalog.CatalogSource;
import dev.portolan.dns.catalog.StaleAnswer;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.file.ZoneResponder;
import dev.portolan.dns.wire.ClientSubnet;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.ExtendedError;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.RecordType;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResourceRecord;
import dev.portolan.dns.wire.ResponseCode;
import dev.portolan.model.service.GlobalName;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.random.RandomGenerator;

/**
 * The {@code globalname} plugin, which serves the names that tenants publish outside {@code
 * clusterset.local}. A GlobalName resolves to the gateways of the member clusters that export a
 * service, chosen per client. A DNSEndpoint holds static records.
 *
 * <p>Returns SERVFAIL until the first service catalog is complete, because clients would cache the
 * negative answers of an empty zone.
 */
final class GlobalNamePlugin implements Plugin {
    /**
     * The options of the {@code globalname} directive.
     *
     * @param nameServers the servers listed in the zones' NS records
     * @param spillPercent the utilization at which a member cluster is omitted if a less loaded one
     *     is available
     * @param fallthrough the zones in which unknown names go to the next plugin, if configured
     */
    record Settings(
            List<DomainName> zones,
            List<GlobalZone.NameServer> nameServers,
            int spillPercent,
            List<DomainName> fallthrough) {
        Settings {
            zones = List.copyOf(zones);
            nameServers = List.copyOf(nameServers);
        }
    }

    private static final Logger log = LoggerFactory.getLogger(GlobalNamePlugin.class);
    private static final String COUNTRY_LABEL = "geoip/country/code";
    private static final String CONTINENT_LABEL = "geoip/continent/code";

    private final Settings settings;
    private final CatalogSource catalogSource;
    private final ClientLocation externalClientLocation;
    private final RandomGenerator random;
    private final AtomicBoolean warnedAboutMissingGeoIp = new AtomicBoolean();
    private volatile GlobalZone cachedZone;

    GlobalNamePlugin(
            Settings settings,
            CatalogSource catalogSource,
            ClientLocation externalClientLocation,
            RandomGenerator random) {
        this.settings = settings;
        this.catalogSource = catalogSource;
        this.externalClientLocation = externalClientLocation;
        this.random = random;
        this.cachedZone = new GlobalZone(ServiceCatalog.EMPTY, settings.nameServers());
    }

    @Override
    public String name() {
        return GlobalNameSetup.NAME;
    }

    @Override
    public boolean servesFromCatalog(DomainName qname) {
        return qname.isWithinAny(settings.zones());
    }

    @Override
    public Reply serve(Request request, QueryHandler next) {
        Query query = request.query();
        Optional<DomainName> zone = query.name().closestZone(settings.zones());
        if (zone.isEmpty()) {
            return next.handle(request);
        }
        Optional<ServiceCatalog> catalog = catalogSource.current();
        if (catalog.isEmpty()) {
            return Reply.failure(
                    ResponseCode.SERVFAIL,
                    ExtendedError.NOT_READY,
                    name(),
                    "the service catalog is not loaded yet");
        }
        GlobalZone zoneData = cachedZone;
        if (zoneData.catalog() != catalog.get()) {
            zoneData = zoneData.withCatalog(catalog.get());
            cachedZone = zoneData;
        }
        Optional<Reply> reply = lookUp(zoneData, zone.get(), request);
        if (reply.isEmpty() && query.name().isWithinAny(settings.fallthrough())) {
            return next.handle(request);
        }
        return StaleAnswer.marked(
                reply.isPresent()
                        ? followCname(reply.get(), request)
                        : zoneData.answerMissingName(query, zone.get()),
                catalogSource);
    }

    private Optional<Reply> lookUp(GlobalZone zoneData, DomainName zone, Request request) {
        Query query = request.query();
        boolean isAddressQuery = query.type() == RecordType.A || query.type() == RecordType.AAAA;
        return zoneData.findReferralOrDname(query, zone)
                .or(() ->
                        zoneData.findGlobalName(query.name())
                                .filter(_ -> isAddressQuery)
                                .map(service -> answerAddresses(zoneData, zone, service, request)))
                .or(() -> zoneData.answer(query, zone));
    }

    /**
     * Appends the answer for the target of a trailing CNAME. The depth limit of {@link
     * Request#lookup} ends CNAME loops.
     */
    private static Reply followCname(Reply reply, Request request) {
        int type = request.query().type();
        if (type == RecordType.CNAME
                || reply.answers().isEmpty()
                || reply.answers().getLast().type() != RecordType.CNAME) {
            return reply;
        }
        Reply target = request.lookup(reply.answers().getLast().target().orElseThrow(), type);
        return ZoneResponder.appendCnameTarget(
                reply.withSections(reply.answers(), target.authority(), List.of())
                        .withOptions(
                                target.options().stream()
                                        .filter(option -> option.code() == EdnsOption.CLIENT_SUBNET)
                                        .toList()),
                target);
    }

    /**
     * Draws the query's random slot, from 0 to 9. A member cluster that has just started serving
     * appears only in the low slots, so its traffic increases gradually.
     */
    private RoutingPreference preference() {
        return new RoutingPreference(
                settings.spillPercent(), random.nextInt(RoutingPreference.LAST_SLOT + 1));
    }

    private Reply answerAddresses(
            GlobalZone zoneData, DomainName zone, GlobalName name, Request request) {
        int type = request.query().type();

        byte[] client = request.client().getAddress().getAddress();
        ClientLocation location =
                zoneData.catalog()
                        .locate(client)
                        .map(ClientNetworks.Match::location)
                        .orElse(externalClientLocation);
        List<ResourceRecord> answers = new ArrayList<>();
        for (String address :
                GlobalNameBalancer.addresses(
                        name.spec(),
                        zoneData.catalog().candidates(name, location, preference()),
                        client,
                        geoLocation(request, name.spec()),
                        random)) {
            // A load balancer may have a host name instead of an address.
            Cidr.parseAddress(address)
                    .filter(bytes -> bytes.length == (type == RecordType.A ? 4 : 16))
                    .ifPresent(bytes ->
                            answers.add(
                                    ResourceRecord.address(
                                            request.query().name(), name.spec().ttl(), bytes)));
        }
        Reply reply =
                answers.isEmpty()
                        ? zoneData.answerNoAddress(request.query(), zone, name)
                        : Reply.answer(name(), answers, List.of()).forThisClientOnly();
        return name.spec().strategy() == GlobalName.Strategy.Geo
                ? withSubnetScope(reply, request)
                : reply;
    }

    /**
     * Returns the client's country and continent from the {@code geoip} plugin's metadata. Only the
     * Geo strategy needs them.
     */
    private GlobalName.GeoLocation geoLocation(Request request, GlobalName.Spec spec) {
        if (spec.strategy() != GlobalName.Strategy.Geo) {
            return GlobalName.GeoLocation.UNKNOWN;
        }
        Optional<String> country = request.metadata().get(COUNTRY_LABEL);
        if (country.isEmpty() && !warnedAboutMissingGeoIp.getAndSet(true)) {
            log.warn(
                    "event=dns-globalname-geoip-missing name={} detail=\"the Geo strategy needs the"
                            + " metadata and geoip plugins in the server block\"",
                    spec.hostname());
        }
        return new GlobalName.GeoLocation(
                country.orElse(""), request.metadata().get(CONTINENT_LABEL).orElse(""));
    }

    /**
     * Echoes the EDNS Client Subnet with a scope, so that the resolver caches the response for that
     * subnet only (RFC 7871).
     */
    private static Reply withSubnetScope(Reply reply, Request request) {
        return request.query()
                .option(EdnsOption.CLIENT_SUBNET)
                .flatMap(ClientSubnet::parse)
                .map(subnet -> reply.with(subnet.toResponseOption(subnet.prefixLength())))
                .orElse(reply);
    }
}
