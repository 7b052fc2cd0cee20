package dev.portolan.dns.plugin.portolan;

import dev.portolan.discovery.ClientLocation;
import dev.portolan.discovery.ClientNetworks;
import dev.portolan.discovery.ServiceCatalog;
import dev.portolan.dns.catalog.CatalogSource;
import dev.portolan.dns.plugin.Handler;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.Request;
import dev.portolan.dns.plugin.StaleAnswer;
import dev.portolan.dns.plugin.file.TransferReplies;
import dev.portolan.dns.plugin.strict.StrictNames;
import dev.portolan.dns.wire.ClientSubnet;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.wire.EdnsOption;
import dev.portolan.dns.wire.Query;
import dev.portolan.dns.wire.Reply;
import dev.portolan.dns.wire.ResponseCode;
import dev.portolan.dns.zone.Rules;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * The {@code portolan} plugin: serves cluster set zones, and tailors each answer to the member cluster whose networks contain the client's address.
 * 
 * <p>Until the first catalog is loaded the response is SERVFAIL, because clients would cache the NXDOMAIN of an empty zone.
 */
final class PortolanPlugin implements Plugin {
    private final String name;
    private final PortolanSettings settings;
    private final CatalogSource source;
    private final ClientLocation outside;
    private final ClusterSetTransfers transfers;
    private volatile ClusterSetNames names;

    PortolanPlugin(
            String name,
            PortolanSettings settings,
            CatalogSource source,
            ClientLocation outside,
            RandomGenerator random) {
        this.name = name;
        this.settings = settings;
        this.source = source;
        this.outside = outside;
        this.transfers = new ClusterSetTransfers(name);
        this.names = new ClusterSetNames(settings, ServiceCatalog.EMPTY, name, random);
    }

    @Override
    public String name() {
        return name;
    }

    /**
 * Returns a constant, because each cacheable response carries its own {@link Holding}.
 */
    @Override
    public long clientVersion() {
        return 0;
    }

    @Override
    public Reply serve(Request request, Handler next) {
        DomainName qname = request.query().name();
        Optional<DomainName> zone = longest(settings.zones(), qname);
        if (zone.isEmpty()) {
            return next.handle(request);
        }
        Optional<ServiceCatalog> catalog = source.current();
        if (catalog.isEmpty()) {
            return names.replies().notReady(request.query(), zone.get());
        }
        boolean isStale = source.isStale();
        if (isStale && isTooOld()) {
            return names(catalog.get())
                    .replies()
                    .tooOld(request.query(), zone.get(), source.staleness());
        }
        if (TransferReplies.isWanted(request.query())) {
            ClientLocation secondary =
                    location(catalog.get().locate(request.client().getAddress().getAddress()));
            return transfers.reply(request, zone.get(), names(catalog.get()), secondary);
        }
        Optional<EdnsOption> option =
                settings.choice().subnets()
                        ? request.query()
                                .edns()
                                .flatMap(edns -> edns.option(EdnsOption.CLIENT_SUBNET))
                        : Optional.empty();
        Optional<ClientSubnet> subnet = option.flatMap(ClientSubnet::read);
        if (option.isPresent() && subnet.isEmpty()) {
            return Reply.failure(ResponseCode.FORMERR, name, "malformed EDNS Client Subnet option");
        }
        byte[] address =
                subnet.filter(given -> !given.isAnybody())
                        .map(ClientSubnet::address)
                        .orElseGet(() -> request.client().getAddress().getAddress());
        Optional<ClientNetworks.Found> found = catalog.get().locate(address);
        ClientLocation client = location(found);
        ClusterSetNames current = names(catalog.get());
        Reply answer = answer(request.query(), zone.get(), current, client);
        Reply reply =
                subnet.map(given -> answer.with(given.answered(scope(given, found))))
                        .orElse(answer);
        boolean unknown =
                reply.code() == ResponseCode.NXDOMAIN || reply.code() == ResponseCode.NOTIMP;
        boolean hand = unknown && settings.fallsThrough(qname);
        if (hand) {
            return next.handle(request);
        }
        Reply marked =
                isStale ? StaleAnswer.marked(reply, catalog.get().revision().toString()) : reply;
        return settings.rules() != Rules.COREDNS || current.takesTurns()
                ? marked
                : marked.forClients(
                        current.holding(request.query(), zone.get(), isStale, client, this));
    }

    private boolean isTooOld() {
        return source.staleness().compareTo(settings.choice().stale()) > 0;
    }

    private Reply answer(
            Query query, DomainName zone, ClusterSetNames names, ClientLocation client) {
        if (settings.rules() == Rules.COREDNS) {
            return names.answer(query, zone, client);
        }
        var asCoreDns =
                new StrictNames.Names() {
                    @Override
                    public Reply answer(Query other) {
                        return names.answer(other, zone, client);
                    }

                    @Override
                    public boolean isAboveOthers(List<String> labels) {
                        return names.isAboveOthers(labels);
                    }
                };
        return new StrictNames(zone, true, asCoreDns).answer(query);
    }

    /**
 * Returns the scope prefix length (RFC 7871): that of the matching member cluster network, or the query's source prefix length if none matches.
 */
    private static int scope(ClientSubnet subnet, Optional<ClientNetworks.Found> found) {
        return subnet.isAnybody()
                ? 0
                : found.map(ClientNetworks.Found::prefix).orElse(subnet.prefix());
    }

    /**
 * Returns true if this client would get the same response now.
 */
    boolean isStill(Holding answer, InetAddress client) {
        Optional<ServiceCatalog> catalog = source.current();
        return catalog.isPresent()
                && answer.isStale() == source.isStale()
                && !(answer.isStale() && isTooOld())
                && names(catalog.get()).isStill(answer)
                && location(catalog.get().locate(client.getAddress())).equals(answer.client());
    }

    private ClientLocation location(Optional<ClientNetworks.Found> found) {
        return found.map(ClientNetworks.Found::location).orElse(outside);
    }

    /**
 * Returns the resolver for a catalog. Threads may race to create one for a new catalog; the last write wins.
 */
    private ClusterSetNames names(ServiceCatalog catalog) {
        ClusterSetNames known = names;
        if (known.catalog() != catalog) {
            known = known.in(catalog);
            names = known;
        }
        return known;
    }

    private static Optional<DomainName> longest(List<DomainName> zones, DomainName name) {
        DomainName best = null;
        for (DomainName zone : zones) {
            if (name.isWithin(zone) && (best == null || zone.length() > best.length())) {
                best = zone;
            }
        }
        return Optional.ofNullable(best);
    }
}
