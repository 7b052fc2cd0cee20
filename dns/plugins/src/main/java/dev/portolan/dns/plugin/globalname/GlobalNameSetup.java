package dev.portolan.dns.plugin.globalname;

import dev.portolan.discovery.client.Cidr;
import dev.portolan.discovery.client.ClientLocation;
import dev.portolan.discovery.routing.RoutingPreference;
import dev.portolan.dns.catalog.CatalogSource;
import dev.portolan.dns.corefile.CorefileToken;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.DirectiveArguments;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.wire.DomainName;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code globalname [ZONES...] { ns NAME [ADDRESS...]; spill PERCENT;
 * fallthrough [ZONES...] }}, which serves tenants' names for exported services and their static
 * records.
 *
 * <p>{@code ns} adds a name server and its glue to the zones. {@code spill} omits a member cluster
 * from answers once its CPU or memory utilization reaches PERCENT, if a less loaded one is
 * available.
 */
public final class GlobalNameSetup implements PluginSetup {
    static final String NAME = "globalname";

    private final CatalogSource catalog;
    private final ClientLocation externalClientLocation;

    /**
     * Creates the setup.
     *
     * @param externalClientLocation the location assumed for clients outside all member clusters
     */
    public GlobalNameSetup(CatalogSource catalog, ClientLocation externalClientLocation) {
        this.catalog = catalog;
        this.externalClientLocation = externalClientLocation;
    }

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.singleDirective();
        List<GlobalZone.NameServer> nameServers = new ArrayList<>();
        int spillPercent = RoutingPreference.NEVER_OVERLOADED;
        List<DomainName> fallthrough = List.of();
        for (Directive line : directive.block()) {
            switch (line.keyword()) {
                case "ns" -> nameServers.add(parseNameServer(line));
                case "spill" -> spillPercent = DirectiveArguments.integer(line, 1, 100);
                case "fallthrough" -> fallthrough = input.zonesOrAll(line.args());
                default -> throw line.unknownProperty();
            }
        }
        input.context().markFederated();
        input.context().readyWhen(NAME, () -> catalog.current().isPresent());
        return Optional.of(
                new GlobalNamePlugin(
                        new GlobalNamePlugin.Settings(
                                input.zonesOrBlock(directive.args()),
                                nameServers,
                                spillPercent,
                                fallthrough),
                        catalog,
                        externalClientLocation,
                        input.services().random()));
    }

    /** Parses {@code ns NAME [ADDRESS...]}. */
    private static GlobalZone.NameServer parseNameServer(Directive line) {
        line.requireMinArgs(1);
        CorefileToken name = line.args().getFirst();
        List<byte[]> addresses = new ArrayList<>();
        for (CorefileToken token : line.argsFrom(1)) {
            String problem = "\"" + token.text() + "\" is not an IP address";
            addresses.add(Cidr.parseAddress(token.text()).orElseThrow(() -> token.error(problem)));
        }
        try {
            return new GlobalZone.NameServer(DomainName.parse(name.text()), List.copyOf(addresses));
        } catch (IllegalArgumentException e) {
            throw name.error("\"" + name.text() + "\" is not a domain name");
        }
    }
}
