package dev.portolan.dns.plugin.portolan;

import dev.portolan.discovery.client.ClientLocation;
import dev.portolan.discovery.routing.RoutingPreference;
import dev.portolan.dns.catalog.CatalogSource;
import dev.portolan.dns.corefile.CorefileToken;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.DirectiveArguments;
import dev.portolan.dns.plugin.LocalAddresses;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.wire.DomainName;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code portolan [ZONES...] { OPTIONS }} and its alias {@code
 * multicluster}, which serve exported services in zones such as {@code clusterset.local}.
 *
 * <pre>
 * ttl N                   the TTL of records in seconds
 * schema mcs|lighthouse   name services as KEP-1645 or as Submariner's Lighthouse does
 * noendpoints             serve neither endpoint names nor headless services
 * policy nearest [MS]     order member clusters by latency (the default), and omit any
 *                         that is more than MS milliseconds farther than the nearest
 * policy room             put members first in proportion to their free capacity
 * spill N                 omit a member at N% CPU or memory utilization, if a less
 *                         loaded one is available; off by default
 * max_answers N           return at most N addresses per address family
 * ecs                     locate clients by EDNS Client Subnet
 * why                     explain the choice of members in TXT records at
 *                         _why.SERVICE.NAMESPACE.svc
 * stale DURATION          answer SERVFAIL after this long without a Raft quorum;
 *                         by default, keep serving the last known services
 * fallthrough [ZONES...]  pass unknown names to the next plugin
 * </pre>
 */
public final class PortolanSetup implements PluginSetup {
    private static final int DEFAULT_TTL_SECONDS = 5;
    private static final int MAX_TTL_SECONDS = 3600;

    private final String name;
    private final CatalogSource catalog;
    private final ClientLocation externalClientLocation;

    /**
     * Creates the setup for one of the two directive names.
     *
     * @param name {@code portolan} or {@code multicluster}
     * @param externalClientLocation the location assumed for clients outside all member clusters
     */
    public PortolanSetup(
            String name, CatalogSource catalog, ClientLocation externalClientLocation) {
        this.name = name;
        this.catalog = catalog;
        this.externalClientLocation = externalClientLocation;
    }

    /**
     * Creates the plugin, and marks the Corefile as federated, which means that it needs a current
     * catalog of exported services. The input's rules decide whether responses follow CoreDNS or,
     * with the {@code strict} directive, the RFCs.
     */
    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.singleDirective();
        List<DomainName> zones = input.zonesOrBlock(directive.args());
        if (zones.stream().allMatch(DomainName::isReverse)) {
            throw directive.error(
                    "non-reverse zone name must be used, as in: " + name + " clusterset.local");
        }
        NamingSchema schema = NamingSchema.MCS;
        int ttl = DEFAULT_TTL_SECONDS;
        boolean servesEndpoints = true;
        int spillPercent = RoutingPreference.NEVER_OVERLOADED;
        RoutingPreference.Policy policy = RoutingPreference.Nearest.FIRST;
        int maxAnswers = Integer.MAX_VALUE;
        boolean ecsEnabled = false;
        boolean whyEnabled = false;
        Duration maxStaleness = PortolanPluginSettings.AnswerOptions.FOREVER;
        List<DomainName> fallthrough = List.of();
        for (Directive line : directive.block()) {
            switch (line.keyword()) {
                case "ttl" -> ttl = parseTtl(line);
                case "schema" -> schema = parseSchema(line);
                case "noendpoints" -> servesEndpoints = !DirectiveArguments.flag(line);
                case "policy" -> policy = parsePolicy(line);
                case "spill" -> spillPercent = DirectiveArguments.integer(line, 1, 100);
                case "max_answers" -> maxAnswers = DirectiveArguments.integer(line, 1, 1_000);
                case "ecs" -> ecsEnabled = DirectiveArguments.flag(line);
                case "stale" -> maxStaleness = DirectiveArguments.duration(line);
                case "why" -> whyEnabled = DirectiveArguments.flag(line);
                case "fallthrough" -> fallthrough = input.zonesOrAll(line.args());
                case "kubeconfig" ->
                        throw line.error(
                                "kubeconfig is not supported: services come from the control"
                                        + " cluster; remove this line");
                default -> throw line.unknownProperty();
            }
        }
        var settings =
                new PortolanPluginSettings(
                        zones,
                        schema,
                        ttl,
                        servesEndpoints,
                        fallthrough,
                        new PortolanPluginSettings.AnswerOptions(
                                spillPercent,
                                policy,
                                maxAnswers,
                                ecsEnabled,
                                whyEnabled,
                                maxStaleness),
                        input.rules(),
                        LocalAddresses.of(input.context().bindAddresses()));
        input.context().markFederated();
        input.context().readyWhen(name, () -> catalog.current().isPresent());
        List<DomainName> transferableZones =
                zones.stream().filter(zone -> !zone.isReverse()).toList();
        var poller =
                new CatalogRevisionPoller(
                        catalog, transferableZones, input.context().zoneChanges());
        input.context().addTask(poller::start);
        return Optional.of(
                new PortolanPlugin(
                        name,
                        settings,
                        catalog,
                        externalClientLocation,
                        input.services().random()));
    }

    /**
     * Parses {@code nearest}, {@code nearest MILLISECONDS} or {@code room}. Plain {@code nearest}
     * puts the nearest member cluster first and omits none for its latency.
     */
    private static RoutingPreference.Policy parsePolicy(Directive line) {
        List<String> words = line.args().stream().map(CorefileToken::text).toList();
        if (words.equals(List.of("room"))) {
            return new RoutingPreference.ByFreeCapacity();
        }
        if (words.isEmpty() || words.size() > 2 || !words.getFirst().equals("nearest")) {
            throw line.error(
                    "policy \""
                            + String.join(" ", words)
                            + "\" is not available: use nearest, nearest MILLISECONDS or room");
        }
        return words.size() == 1
                ? RoutingPreference.Nearest.FIRST
                : new RoutingPreference.Nearest(
                        DirectiveArguments.integer(line.args().getLast(), 0, 60_000));
    }

    private static int parseTtl(Directive line) {
        String problem = "ttl must be a number of seconds from 0 to 3600: " + line.singleArg();
        int ttl = DirectiveArguments.parse(line.singleToken(), Integer::parseInt, problem);
        if (ttl < 0 || ttl > MAX_TTL_SECONDS) {
            throw line.error("ttl must be in range [0, 3600]: " + line.singleArg());
        }
        return ttl;
    }

    private static NamingSchema parseSchema(Directive line) {
        return switch (line.singleArg()) {
            case "mcs" -> NamingSchema.MCS;
            case "lighthouse" -> NamingSchema.LIGHTHOUSE;
            default ->
                    throw line.error(
                            "schema \""
                                    + line.singleArg()
                                    + "\" is not available: use mcs or lighthouse");
        };
    }
}
