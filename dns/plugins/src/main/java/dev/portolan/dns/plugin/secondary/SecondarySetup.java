package dev.portolan.dns.plugin.secondary;

import dev.portolan.dns.corefile.CorefileToken;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.corefile.UpstreamAddresses;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.file.ZoneResponder;
import dev.portolan.dns.plugin.tsig.TsigKeys;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.model.net.HostPort;

import org.xbill.DNS.TSIG;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code secondary [ZONES...] { transfer from ADDRESS...; key NAME
 * [ALGORITHM]; catalog [DOMAINS...]; fallthrough [ZONES...] }}, which may be repeated for zones
 * with different primaries.
 *
 * <p>{@code key} signs requests with a key of the {@code tsig} plugin. {@code catalog} treats the
 * zones as catalog zones (RFC 9432), and also transfers the zones that they list within DOMAINS.
 */
public final class SecondarySetup implements PluginSetup {
    private static final int DNS_PORT = 53;

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        List<SecondaryPlugin.ZoneGroup> groups = new ArrayList<>();
        for (Directive directive : input.directives()) {
            groups.add(parseGroup(input, directive));
        }
        return Optional.of(new SecondaryPlugin(groups));
    }

    private SecondaryPlugin.ZoneGroup parseGroup(SetupInput input, Directive directive) {
        List<InetSocketAddress> servers = new ArrayList<>();
        Optional<TSIG> key = Optional.empty();
        Optional<List<DomainName>> catalogDomains = Optional.empty();
        List<DomainName> fallthrough = List.of();
        for (Directive line : directive.block()) {
            switch (line.keyword()) {
                case "transfer" -> servers.addAll(parsePrimaries(line));
                case "key" -> key = Optional.of(TsigKeys.parseKeyOption(input, line));
                case "catalog" ->
                        catalogDomains =
                                Optional.of(parseCatalogDomains(input, line, catalogDomains));
                case "fallthrough" -> fallthrough = input.zonesOrAll(line.args());
                default -> throw line.unknownProperty();
            }
        }
        if (servers.isEmpty()) {
            throw directive.error("transfer from is required");
        }
        Optional<TSIG> signingKey = key;
        List<PrimaryServer> primaries =
                servers.stream()
                        .<PrimaryServer>map(server -> new PrimaryServer.Remote(server, signingKey))
                        .toList();
        var zones =
                new SecondaryZoneSet(
                        new SecondaryZoneSet.Settings(
                                input.zonesOrBlock(directive.args()), primaries, catalogDomains),
                        input.services(),
                        input.context().zoneChanges());
        input.context().addTask(zones::start);
        return new SecondaryPlugin.ZoneGroup(
                zones, new ZoneResponder("secondary", fallthrough, input.rules()));
    }

    private static List<InetSocketAddress> parsePrimaries(Directive line) {
        if (line.args().size() < 2 || !line.args().getFirst().text().equals("from")) {
            throw line.error("expected: transfer from ADDRESS...");
        }
        List<InetSocketAddress> servers = new ArrayList<>();
        for (CorefileToken token : line.argsFrom(1)) {
            try {
                HostPort address = UpstreamAddresses.parse(token.text(), DNS_PORT);
                servers.add(
                        new InetSocketAddress(
                                InetAddress.ofLiteral(address.host()), address.port()));
            } catch (IllegalArgumentException e) {
                throw token.error(String.valueOf(e.getMessage()));
            }
        }
        return servers;
    }

    /**
     * Adds the domains of a {@code catalog} line to those of earlier lines. A line without domains
     * allows all member zones.
     */
    private static List<DomainName> parseCatalogDomains(
            SetupInput input, Directive line, Optional<List<DomainName>> previous) {
        if (line.args().isEmpty()) {
            return List.of(DomainName.ROOT);
        }
        List<DomainName> domains = new ArrayList<>(previous.orElse(List.of()));
        domains.addAll(input.zonesOrBlock(line.args()));
        return List.copyOf(domains);
    }
}
