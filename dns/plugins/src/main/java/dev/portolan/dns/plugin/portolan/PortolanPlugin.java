package dev.portolan.dns.plugin.portolan;

import dev.portolan.discovery.catalog.ServiceCatalog;
import dev.portolan.discovery.client.ClientLocation;
import dev.portolan.discovery.client.ClientNetworks;
import dev.portolan.dns.catalog.CatalogSource;
import dev.portolan.dns.catalog.StaleAnswer;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.QueryHandler;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.strict.StrictServiceResolver;
import dev.portolan.dns.wire.ClientSubnet;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;
import dev.portolan.dns.zone.AnswerRules;

import java.net.InetAddress;
import java.util.Optional;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * The {@code portolan} plugin: serves cluster set zones, and tailors each answer to the member
 * cluster whose networks contain the client's address.
 *
 * <p>Until the first catalog is loaded the response is SERVFAIL, because clients would cache the
 * NXDOMAIN of an empty zone.
 */
final class PortolanPlugin implements Plugin {
    private final String name;
    private final PortolanPluginSettings settings;
    private final CatalogSource source;
    private final ClientLocation defaultLocation;
    private final ClusterSetTransfers transfers;
    private volatile ClusterSetResolver resolver;

    PortolanPlugin(
            String name,
            PortolanPluginSettings settings,
            CatalogSource source,
            ClientLocation defaultLocation,
            RandomGenerator random) {
        this.name = name;
        this.settings = settings;
        this.source = source;
        this.defaultLocation = defaultLocation;
        this.transfers = new ClusterSetTransfers(name);
        this.resolver = new ClusterSetResolver(settings, ServiceCatalog.EMPTY, name, random);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public boolean servesFromCatalog(DomainName qname) {
        return qname.isWithinAny(settings.zones());
    }

    /**
     * Returns a constant, so the listener's response cache never invalidates this plugin's
     * responses all at once. Each cacheable response carries its own {@link ResponseValidity}
     * instead.
     */
    @Override
    public long clientCacheVersion() {
        return 0;
    }

    /**
     * Answers a query in the plugin's zones. The response may be reused for other clients at the
     * same location, unless it depends on a random draw or the server block has the {@code strict}
     * directive.
     */
    @Override
    public Reply serve(Request request, QueryHandler next) {
        DomainName qname = request.query().name();
        Optional<DomainName> zone = qname.closestZone(settings.zones());
        if (zone.isEmpty()) {
            return next.handle(request);
        }
        Optional<ServiceCatalog> catalog = source.current();
        if (catalog.isEmpty()) {
            return resolver.replies().notReady(request.query(), zone.get());
        }
        boolean isStale = source.isStale();
        if (isStale && isTooStale()) {
            return resolverFor(catalog.get())
                    .replies()
                    .tooStale(request.query(), zone.get(), source.staleness());
        }
        if (request.query().isTransfer()) {
            ClientLocation secondary =
                    location(catalog.get().locate(request.client().getAddress().getAddress()));
            return transfers.reply(request, zone.get(), resolverFor(catalog.get()), secondary);
        }
        Optional<EdnsOption> option =
                settings.answerOptions().ecsEnabled()
                        ? request.query().option(EdnsOption.CLIENT_SUBNET)
                        : Optional.empty();
        Optional<ClientSubnet> subnet = option.flatMap(ClientSubnet::parse);
        if (option.isPresent() && subnet.isEmpty()) {
            return Reply.failure(ResponseCode.FORMERR, name, "malformed EDNS Client Subnet option");
        }
        byte[] address =
                subnet.filter(ecs -> !ecs.isOptOut())
                        .map(ClientSubnet::address)
                        .orElseGet(() -> request.client().getAddress().getAddress());
        Optional<ClientNetworks.Match> network = catalog.get().locate(address);
        ClientLocation client = location(network);
        ClusterSetResolver current = resolverFor(catalog.get());
        Reply answer = answer(request.query(), zone.get(), current, client);
        Reply reply =
                subnet.map(ecs -> answer.with(ecs.toResponseOption(ecsScopePrefix(ecs, network))))
                        .orElse(answer);
        boolean unknown =
                reply.code() == ResponseCode.NXDOMAIN || reply.code() == ResponseCode.NOTIMP;
        boolean fallThrough = unknown && settings.fallsThrough(qname);
        if (fallThrough) {
            return next.handle(request);
        }
        Reply marked =
                isStale ? StaleAnswer.marked(reply, catalog.get().revision().toString()) : reply;
        return settings.rules() != AnswerRules.COREDNS || current.isRandomized()
                ? marked
                : marked.forClients(
                        current.validityOf(request.query(), zone.get(), isStale, client, this));
    }

    /**
     * Returns true if no Raft quorum has confirmed the catalog of exported services for longer than
     * the {@code stale} option allows.
     */
    private boolean isTooStale() {
        return source.staleness().compareTo(settings.answerOptions().maxStaleness()) > 0;
    }

    /**
     * Answers as CoreDNS would. With the {@code strict} directive, corrects the response where it
     * departs from the RFCs.
     */
    private Reply answer(
            Query query, DomainName zone, ClusterSetResolver resolver, ClientLocation client) {
        if (settings.rules() == AnswerRules.COREDNS) {
            return resolver.answer(query, zone, client);
        }
        Function<Query, Reply> coreDns = subquery -> resolver.answer(subquery, zone, client);
        return new StrictServiceResolver(zone, true, coreDns, resolver::hasDescendants)
                .answer(query);
    }

    /**
     * Returns the scope prefix length (RFC 7871): that of the matching member cluster network, or
     * the query's source prefix length if none matches.
     */
    private static int ecsScopePrefix(ClientSubnet subnet, Optional<ClientNetworks.Match> network) {
        return subnet.isOptOut()
                ? 0
                : network.map(ClientNetworks.Match::prefixLength).orElse(subnet.prefixLength());
    }

    /** Returns true if this client would get the same response now. */
    boolean isStillValid(ResponseValidity validity, InetAddress client) {
        Optional<ServiceCatalog> catalog = source.current();
        return catalog.isPresent()
                && validity.isStale() == source.isStale()
                && !(validity.isStale() && isTooStale())
                && resolverFor(catalog.get()).isStillValid(validity)
                && location(catalog.get().locate(client.getAddress())).equals(validity.client());
    }

    private ClientLocation location(Optional<ClientNetworks.Match> network) {
        return network.map(ClientNetworks.Match::location).orElse(defaultLocation);
    }

    /**
     * Returns the resolver for a catalog. Threads may race to create one for a new catalog; the
     * last write wins.
     */
    private ClusterSetResolver resolverFor(ServiceCatalog catalog) {
        ClusterSetResolver current = resolver;
        if (current.catalog() != catalog) {
            current = current.withCatalog(catalog);
            resolver = current;
        }
        return current;
    }
}
