package dev.portolan.dns.plugin.globalname;

import dev.portolan.discovery.Cidr;
import dev.portolan.discovery.ClientLocation;
import dev.portolan.discovery.ClientNetworks;
import dev.portolan.discovery.GlobalNameAnswer;
import dev.portolan.discovery.Preference;
import dev.portolan.discovery.ServiceCatalog;
import dev.portolan.dns.plugin.Handler;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.Services;
import dev.portolan.dns.plugin.StaleAnswer;
import dev.portolan.dns.plugin.file.ZoneReplies;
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

/**
 * The {@code globalname} plugin. Answers from the federation's GlobalName and DNSEndpoint objects. Returns SERVFAIL until the first service catalog is complete, because clients would cache the negative answers of an empty zone.
 */
final class GlobalNamePlugin implements Plugin {
    /**
 * The options of the {@code globalname} directive.
 * @param nameServers the servers listed in the zones' NS records
 * @param spill the utilization at which a member cluster is omitted if a less loaded one is available
 * @param fallthrough the zones in which unknown names go to the next plugin, if configured
 */
    record Settings(
            List<DomainName> zones,
            List<GlobalZone.NameServer> nameServers,
            int spill,
            Optional<List<DomainName>> fallthrough) {
        Settings {
            zones = List.copyOf(zones);
            nameServers = List.copyOf(nameServers);
        }
    }

    private static final Logger log = LoggerFactory.getLogger(GlobalNamePlugin.class);
    private static final String COUNTRY = "geoip/country/code";
    private static final String CONTINENT = "geoip/continent/code";

    private final Settings settings;
    private final Services services;
    private final AtomicBoolean lacksPlaces = new AtomicBoolean();
    private volatile GlobalZone known;

    GlobalNamePlugin(Settings settings, Services services) {
        this.settings = settings;
        this.services = services;
        this.known = new GlobalZone(ServiceCatalog.EMPTY, settings.nameServers());
    }

    @Override
    public String name() {
        return GlobalNameSetup.NAME;
    }

    @Override
    public Reply serve(Request request, Handler next) {
        Query query = request.query();
        Optional<DomainName> zone =
                settings.zones().stream()
                        .filter(query.name()::isWithin)
                        .max((one, other) -> Integer.compare(one.length(), other.length()));
        if (zone.isEmpty()) {
            return next.handle(request);
        }
        Optional<ServiceCatalog> catalog = services.catalog().current();
        if (catalog.isEmpty()) {
            return Reply.failure(
                    ResponseCode.SERVFAIL,
                    ExtendedError.NOT_READY,
                    name(),
                    "the service catalog is not loaded yet");
        }
        GlobalZone names = known;
        if (names.catalog() != catalog.get()) {
            names = names.in(catalog.get());
            known = names;
        }
        Optional<Reply> reply = lookUp(names, zone.get(), request);
        if (reply.isEmpty()
                && settings.fallthrough().orElse(List.of()).stream()
                        .anyMatch(query.name()::isWithin)) {
            return next.handle(request);
        }
        return StaleAnswer.marked(
                reply.isPresent()
                        ? followed(reply.get(), request)
                        : names.absent(query, zone.get()),
                services.catalog());
    }

    private Optional<Reply> lookUp(GlobalZone names, DomainName zone, Request request) {
        Query query = request.query();
        boolean wantsAddresses = query.type() == RecordType.A || query.type() == RecordType.AAAA;
        return names.redirection(query, zone)
                .or(() ->
                        names.service(query.name())
                                .filter(_ -> wantsAddresses)
                                .map(service -> addresses(names, zone, service, request)))
                .or(() -> names.answer(query, zone));
    }

    /**
 * Appends the answer for the target of a trailing CNAME. The depth limit of {@link Request#ask} ends CNAME loops.
 */
    private static Reply followed(Reply reply, Request request) {
        int type = request.query().type();
        if (type == RecordType.CNAME
                || reply.answers().isEmpty()
                || reply.answers().getLast().type() != RecordType.CNAME) {
            return reply;
        }
        Reply target = request.ask(reply.answers().getLast().target().orElseThrow(), type);
        return ZoneReplies.withTarget(
                reply.withSections(reply.answers(), target.authority(), List.of())
                        .withOptions(
                                target.options().stream()
                                        .filter(option -> option.code() == EdnsOption.CLIENT_SUBNET)
                                        .toList()),
                target);
    }

    private Preference preference() {
        return new Preference(
                settings.spill(), services.random().nextInt(Preference.LAST_TURN + 1));
    }

    private Reply addresses(GlobalZone names, DomainName zone, GlobalName name, Request request) {
        int type = request.query().type();

        byte[] client = request.client().getAddress().getAddress();
        ClientLocation location =
                names.catalog()
                        .locate(client)
                        .map(ClientNetworks.Found::location)
                        .orElse(services.outside());
        List<ResourceRecord> answers = new ArrayList<>();
        for (String address :
                GlobalNameAnswer.addresses(
                        name.spec(),
                        names.catalog().candidates(name, location, preference()),
                        client,
                        place(request, name.spec()),
                        services.random())) {
            // A load balancer may have a host name instead of an address.
            Cidr.bytesOf(address)
                    .filter(bytes -> bytes.length == (type == RecordType.A ? 4 : 16))
                    .ifPresent(bytes ->
                            answers.add(
                                    ResourceRecord.address(
                                            request.query().name(), name.spec().ttl(), bytes)));
        }
        Reply reply =
                answers.isEmpty()
                        ? names.none(request.query(), zone, ResponseCode.NOERROR)
                        : Reply.answer(name(), answers, List.of()).forThisClientOnly();
        return name.spec().strategy() == GlobalName.Strategy.Geo ? scoped(reply, request) : reply;
    }

    /**
 * Returns the client's country and continent from the {@code geoip} plugin's metadata. Only the Geo strategy needs them.
 */
    private GlobalName.Place place(Request request, GlobalName.Spec name) {
        if (name.strategy() != GlobalName.Strategy.Geo) {
            return GlobalName.Place.UNKNOWN;
        }
        Optional<String> country = request.metadata().get(COUNTRY);
        if (country.isEmpty() && !lacksPlaces.getAndSet(true)) {
            log.warn(
                    "event=dns.globalname.geoip-missing name={} detail=\"the Geo strategy needs the metadata and geoip plugins in the server block\"",
                    name.hostname());
        }
        return new GlobalName.Place(
                country.orElse(""), request.metadata().get(CONTINENT).orElse(""));
    }

    /**
 * Echoes the EDNS Client Subnet with a scope, so that the resolver caches the response for that subnet only (RFC 7871).
 */
    private static Reply scoped(Reply reply, Request request) {
        return request.query()
                .edns()
                .flatMap(edns -> edns.option(EdnsOption.CLIENT_SUBNET))
                .flatMap(ClientSubnet::read)
                .map(subnet -> reply.with(subnet.answered(subnet.prefix())))
                .orElse(reply);
    }
}
