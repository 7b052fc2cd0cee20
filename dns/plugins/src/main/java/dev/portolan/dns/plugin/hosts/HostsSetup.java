package dev.portolan.dns.plugin.hosts;

import dev.portolan.dns.corefile.CorefileToken;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.DirectiveArguments;
import dev.portolan.dns.plugin.IpLiteral;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.WatchedFile;
import dev.portolan.dns.wire.DomainName;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code hosts [FILE [ZONES...]] { LINES; ttl N; no_reverse; reload
 * DURATION; fallthrough [ZONES...]; fallthrough_unsupported }}.
 */
public final class HostsSetup implements PluginSetup {
    private static final int DEFAULT_TTL_SECONDS = 3600;

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Directive directive = input.singleDirective();
        List<CorefileToken> args = directive.args();
        List<DomainName> zones = input.zonesOrBlock(directive.argsFrom(1));
        List<String> inline = new ArrayList<>();
        int ttl = DEFAULT_TTL_SECONDS;
        boolean reverse = true;
        Duration reloadInterval = Duration.ofSeconds(5);
        List<DomainName> fallthrough = List.of();
        boolean fallthroughUnsupported = false;
        for (Directive line : directive.block()) {
            switch (line.keyword()) {
                case "ttl" -> ttl = DirectiveArguments.integer(line, 1, 65_535);
                case "no_reverse" -> reverse = false;
                case "reload" -> reloadInterval = DirectiveArguments.duration(line);
                case "fallthrough" -> fallthrough = input.zonesOrAll(line.args());
                case "fallthrough_unsupported" ->
                        fallthroughUnsupported = DirectiveArguments.flag(line);
                default -> {
                    if (!fallthrough.isEmpty()
                            || line.args().isEmpty()
                            || !startsWithAddress(line)) {
                        throw line.unknownProperty();
                    }
                    inline.add(line.keyword() + " " + String.join(" ", line.argValues()));
                }
            }
        }
        boolean generatePtr = reverse;
        var file =
                new WatchedFile<>(
                        input.resolvePath(args.isEmpty() ? "/etc/hosts" : args.getFirst().text()),
                        reloadInterval,
                        lines -> HostsTable.parse(lines, zones, generatePtr),
                        HostsTable.EMPTY);
        input.context().beforeServing(file::reloadIfChanged);
        input.context().addTask(file::start);
        input.context().addTask(() -> registerMetrics(file, input.services().registry()));
        return Optional.of(
                new HostsPlugin(
                        new HostsPlugin.Settings(zones, ttl, fallthrough, fallthroughUnsupported),
                        file,
                        HostsTable.parse(inline, zones, reverse)));
    }

    private static AutoCloseable registerMetrics(
            WatchedFile<HostsTable> file, MeterRegistry registry) {
        Gauge entries =
                Gauge.builder("coredns_hosts_entries", file, watched -> watched.value().size())
                        .description("Number of records loaded from the hosts file.")
                        .tag("hostsfile", file.path().toString())
                        .register(registry);
        Gauge modifiedTime =
                Gauge.builder(
                                "coredns_hosts_reload_timestamp",
                                file,
                                watched -> watched.modified().toMillis() / 1e3)
                        .description("Modification time of the loaded hosts file.")
                        .baseUnit("seconds")
                        .register(registry);
        return () -> {
            registry.remove(entries);
            registry.remove(modifiedTime);
        };
    }

    private static boolean startsWithAddress(Directive line) {
        return IpLiteral.parse(line.keyword().replaceFirst("%.*", "")).isPresent();
    }
}
