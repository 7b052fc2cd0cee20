package dev.portolan.dns.plugin.secondary;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.corefile.Token;
import dev.portolan.dns.corefile.UpstreamAddresses;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.Words;
import dev.portolan.dns.plugin.file.ZoneReplies;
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
 * Parses the Corefile directive {@code secondary [ZONES...] { transfer from ADDRESS...; key NAME [ALGORITHM]; catalog [DOMAINS...]; fallthrough [ZONES...] }}, which may be repeated for zones with different primaries.
 */
public final class SecondarySetup implements PluginSetup {
    private static final int DNS_PORT = 53;

    @Override
    public String name() {
        return "secondary";
    }

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        List<SecondaryPlugin.Served> served = new ArrayList<>();
        for (Directive directive : input.directives()) {
            served.add(serve(input, directive));
        }
        return Optional.of(new SecondaryPlugin(served));
    }

    private SecondaryPlugin.Served serve(SetupInput input, Directive directive) {
        List<InetSocketAddress> servers = new ArrayList<>();
        Optional<TSIG> key = Optional.empty();
        Optional<List<DomainName>> catalog = Optional.empty();
        List<DomainName> fallthrough = List.of();
        for (Directive line : directive.block()) {
            switch (line.word()) {
                case "transfer" -> servers.addAll(servers(line));
                case "key" -> key = Optional.of(TsigKeys.named(input, line));
                case "catalog" -> catalog = Optional.of(members(input, line, catalog));
                case "fallthrough" -> fallthrough = input.zonesOrAll(line.args());
                default -> throw directive.unknown(line);
            }
        }
        if (servers.isEmpty()) {
            throw directive.problem("transfer from is required");
        }
        Optional<TSIG> signedWith = key;
        List<Primary> primaries =
                servers.stream()
                        .<Primary>map(server -> new Primary.Server(server, signedWith))
                        .toList();
        var copies =
                new ZoneCopies(
                        new ZoneCopies.Settings(
                                input.zonesOrBlock(directive.args()), primaries, catalog),
                        input.services(),
                        input.parts().zoneChanges());
        input.parts().task(copies::start);
        return new SecondaryPlugin.Served(
                copies, new ZoneReplies(name(), fallthrough, input.rules()));
    }

    private static List<InetSocketAddress> servers(Directive line) {
        if (line.args().size() < 2 || !line.args().getFirst().text().equals("from")) {
            throw line.problem("expected: transfer from ADDRESS...");
        }
        List<InetSocketAddress> servers = new ArrayList<>();
        for (Token word : line.args().subList(1, line.args().size())) {
            try {
                HostPort address = UpstreamAddresses.parse(word.text(), DNS_PORT);
                servers.add(
                        new InetSocketAddress(
                                InetAddress.ofLiteral(address.host()), address.port()));
            } catch (IllegalArgumentException e) {
                throw Words.problem(word, String.valueOf(e.getMessage()));
            }
        }
        return servers;
    }

    /**
 * Adds the domains of a {@code catalog} line to those of earlier lines. A line without domains allows all member zones.
 */
    private static List<DomainName> members(
            SetupInput input, Directive line, Optional<List<DomainName>> before) {
        if (line.args().isEmpty()) {
            return List.of(DomainName.ROOT);
        }
        List<DomainName> domains = new ArrayList<>(before.orElse(List.of()));
        domains.addAll(input.zonesOrBlock(line.args()));
        return List.copyOf(domains);
    }
}
