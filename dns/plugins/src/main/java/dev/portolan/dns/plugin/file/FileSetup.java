package dev.portolan.dns.plugin.file;

import dev.portolan.dns.corefile.CorefileToken;
import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.plugin.DirectiveArguments;
import dev.portolan.dns.plugin.PeriodicPluginTask;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.ZoneChangeNotifier;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.zone.ZoneTable;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Parses the Corefile directive {@code file DBFILE [ZONES...] { reload DURATION; reload_by_mtime;
 * fallthrough [ZONES...] }}, which appears once per zone file.
 */
public final class FileSetup implements PluginSetup {
    private static final Logger log = LoggerFactory.getLogger(FileSetup.class);

    /** The default interval between checks for changed zone files. */
    public static final Duration DEFAULT_RELOAD_INTERVAL = Duration.ofMinutes(1);

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Map<DomainName, FilePlugin.ServedZone> zones = new HashMap<>();
        List<ReloadGroup> groups = new ArrayList<>();
        ZoneChangeNotifier changes = input.context().zoneChanges().newChild();
        for (Directive directive : input.directives()) {
            groups.add(parseDirective(input, directive, zones, changes));
        }
        for (ReloadGroup group : groups) {
            input.context().addTask(() -> group.startReloading(input.context().zoneChanges()));
        }
        return Optional.of(new FilePlugin(ZoneTable.of(zones), changes));
    }

    /** The zones of one directive and their reload interval. */
    private record ReloadGroup(List<ZoneFileLoader> zones, Duration reloadInterval) {
        /**
         * Announces every zone as changed, so that secondaries are notified at startup, and starts
         * the periodic reload.
         */
        AutoCloseable startReloading(ZoneChangeNotifier changes) {
            zones.forEach(zone -> changes.publish(zone.origin()));
            return PeriodicPluginTask.every(
                    reloadInterval, "dns-file", () -> zones.forEach(ZoneFileLoader::loadOrWarn));
        }
    }

    private ReloadGroup parseDirective(
            SetupInput input,
            Directive directive,
            Map<DomainName, FilePlugin.ServedZone> zones,
            ZoneChangeNotifier changes) {
        List<CorefileToken> args = directive.args();
        directive.requireMinArgs(1);
        Duration reloadInterval = DEFAULT_RELOAD_INTERVAL;
        boolean reloadByMtime = false;
        List<DomainName> fallthrough = List.of();
        for (Directive line : directive.block()) {
            switch (line.keyword()) {
                case "reload" -> reloadInterval = DirectiveArguments.duration(line);
                case "reload_by_mtime" -> reloadByMtime = true;
                case "fallthrough" -> fallthrough = input.zonesOrAll(line.args());
                // Accepted and ignored, as in CoreDNS: this server always resolves CNAME targets
                // itself.
                case "upstream" -> {}
                default -> throw line.unknownProperty();
            }
        }
        Path file = input.resolvePath(args.getFirst().text());
        var responder = new ZoneResponder("file", fallthrough, input.rules());
        List<ZoneFileLoader> loaders = new ArrayList<>();
        for (DomainName origin : input.zonesOrBlock(directive.argsFrom(1))) {
            var loader = new ZoneFileLoader(file, origin, reloadByMtime, changes);
            load(loader, args.getFirst(), !reloadInterval.isZero());
            loaders.add(loader);
            zones.put(origin, new FilePlugin.ServedZone(loader, responder));
        }
        return new ReloadGroup(loaders, reloadInterval);
    }

    /**
     * Loads a zone for the first time. With reloading enabled, a missing file is only a warning,
     * because it may appear later.
     */
    private static void load(ZoneFileLoader loader, CorefileToken token, boolean reloadEnabled) {
        try {
            loader.load();
        } catch (NoSuchFileException e) {
            if (!reloadEnabled) {
                throw token.error("no such file: " + loader.file());
            }
            log.warn("event=dns-zone-missing zone={} file={}", loader.origin(), loader.file());
        } catch (IOException e) {
            throw token.error(String.valueOf(e.getMessage()));
        }
    }
}
