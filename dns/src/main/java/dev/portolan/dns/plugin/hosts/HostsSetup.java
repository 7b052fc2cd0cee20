package dev.portolan.dns.plugin.hosts;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.corefile.Token;
import dev.portolan.dns.plugin.IpLiteral;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.WatchedFile;
import dev.portolan.dns.plugin.Words;
import dev.portolan.dns.wire.DomainName;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code hosts [FILE [ZONES...]] { LINES; ttl N; no_reverse; reload DURATION; fallthrough [ZONES...]; fallthrough_unsupported }}.
 */
public final class HostsSetup implements PluginSetup {
    private static final int DEFAULT_TTL = 3600;

    @Override
    public String name() {
        return "hosts";
    }

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.only();
        List<Token> args = directive.args();
        List<DomainName> zones =
                input.zonesOrBlock(args.isEmpty() ? args : args.subList(1, args.size()));
        List<String> inline = new ArrayList<>();
        int ttl = DEFAULT_TTL;
        boolean reverse = true;
        Duration reload = Duration.ofSeconds(5);
        List<DomainName> fallthrough = List.of();
        boolean handsOnOtherTypes = false;
        for (Directive line : directive.block()) {
            switch (line.word()) {
                case "ttl" -> {
                    line.onlyWord();
                    ttl = Words.number(line.args().getFirst(), 1, 65_535);
                }
                case "no_reverse" -> reverse = false;
                case "reload" -> {
                    line.onlyWord();
                    reload = Words.duration(line.args().getFirst());
                }
                case "fallthrough" -> fallthrough = input.zonesOrAll(line.args());
                case "fallthrough_unsupported" -> {
                    if (!line.args().isEmpty()) {
                        throw line.wrongArguments();
                    }
                    handsOnOtherTypes = true;
                }
                default -> {
                    if (!fallthrough.isEmpty() || line.args().isEmpty() || !isAddress(line)) {
                        throw directive.unknown(line);
                    }
                    inline.add(line.word() + " " + String.join(" ", line.words()));
                }
            }
        }
        boolean leadsBack = reverse;
        var file =
                new WatchedFile<>(
                        input.path(args.isEmpty() ? "/etc/hosts" : args.getFirst().text()),
                        reload,
                        lines -> HostsTable.of(lines, zones, leadsBack),
                        HostsTable.EMPTY);
        input.parts().beforeServing(file::read);
        input.parts().task(file::start);
        input.parts().task(() -> measure(file, input.services().registry()));
        return Optional.of(
                new HostsPlugin(
                        new HostsPlugin.Settings(zones, ttl, fallthrough, handsOnOtherTypes),
                        file,
                        HostsTable.of(inline, zones, reverse)));
    }

    private static AutoCloseable measure(WatchedFile<HostsTable> file, MeterRegistry registry) {
        Gauge entries =
                Gauge.builder("coredns_hosts_entries", file, of -> of.value().size())
                        .description("Number of records loaded from the hosts file.")
                        .tag("hostsfile", file.path().toString())
                        .register(registry);
        Gauge time =
                Gauge.builder(
                                "coredns_hosts_reload_timestamp",
                                file,
                                of -> of.modified().toMillis() / 1e3)
                        .description("Modification time of the loaded hosts file.")
                        .baseUnit("seconds")
                        .register(registry);
        return () -> {
            registry.remove(entries);
            registry.remove(time);
        };
    }

    private static boolean isAddress(Directive line) {
        return IpLiteral.parse(line.word().replaceFirst("%.*", "")).isPresent();
    }
}
