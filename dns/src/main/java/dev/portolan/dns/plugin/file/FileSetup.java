package dev.portolan.dns.plugin.file;

import dev.portolan.dns.corefile.Directive;
import dev.portolan.dns.corefile.Token;
import dev.portolan.dns.plugin.Plugin;
import dev.portolan.dns.plugin.PluginSetup;
import dev.portolan.dns.plugin.Repeated;
import dev.portolan.dns.plugin.SetupInput;
import dev.portolan.dns.plugin.Words;
import dev.portolan.dns.plugin.ZoneChanges;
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
 * Parses the Corefile directive {@code file DBFILE [ZONES...] { reload DURATION; reload_by_mtime; fallthrough [ZONES...] }}, which appears once per zone file.
 */
public final class FileSetup implements PluginSetup {
    private static final Logger log = LoggerFactory.getLogger(FileSetup.class);

    /**
 * The default interval between checks for changed zone files.
 */
    public static final Duration DEFAULT_RELOAD = Duration.ofMinutes(1);

    @Override
    public String name() {
        return "file";
    }

    @Override
    public Optional<Plugin> setUp(SetupInput input) {
        Map<DomainName, FilePlugin.Served> zones = new HashMap<>();
        List<Sources> all = new ArrayList<>();
        ZoneChanges changes = input.parts().zoneChanges().part();
        for (Directive directive : input.directives()) {
            all.add(read(input, directive, zones, changes));
        }
        for (Sources sources : all) {
            input.parts().task(() -> sources.keepReading(input.parts().zoneChanges()));
        }
        return Optional.of(new FilePlugin(ZoneTable.of(zones), changes));
    }

    /**
 * The zones of one directive and their reload interval.
 */
    private record Sources(List<ZoneOfFile> zones, Duration reload) {
        /**
 * Announces every zone as changed, so that secondaries are notified at startup, and starts the periodic reload.
 */
        AutoCloseable keepReading(ZoneChanges changes) {
            zones.forEach(zone -> changes.changed(zone.origin()));
            return Repeated.every(reload, "dns-file", () -> zones.forEach(ZoneOfFile::tryToLoad));
        }
    }

    private Sources read(
            SetupInput input,
            Directive directive,
            Map<DomainName, FilePlugin.Served> zones,
            ZoneChanges changes) {
        List<Token> args = directive.args();
        if (args.isEmpty()) {
            throw directive.wrongArguments();
        }
        Duration reload = DEFAULT_RELOAD;
        boolean byTime = false;
        List<DomainName> fallthrough = List.of();
        for (Directive line : directive.block()) {
            switch (line.word()) {
                case "reload" -> {
                    line.onlyWord();
                    reload = Words.duration(line.args().getFirst());
                }
                case "reload_by_mtime" -> byTime = true;
                case "fallthrough" -> fallthrough = input.zonesOrAll(line.args());
                // Accepted and ignored, as in CoreDNS: this server always resolves CNAME targets
                // itself.
                case "upstream" -> {}
                default -> throw directive.unknown(line);
            }
        }
        Path file = input.path(args.getFirst().text());
        var replies = new ZoneReplies(name(), fallthrough, input.rules());
        List<ZoneOfFile> sources = new ArrayList<>();
        for (DomainName origin : input.zonesOrBlock(args.subList(1, args.size()))) {
            var source = new ZoneOfFile(file, origin, byTime, changes);
            load(source, args.getFirst(), !reload.isZero());
            sources.add(source);
            zones.put(origin, new FilePlugin.Served(source, replies));
        }
        return new Sources(sources, reload);
    }

    /**
 * Loads a zone for the first time. With reloading enabled, a missing file is only a warning, because it may appear later.
 */
    private static void load(ZoneOfFile source, Token word, boolean isReadAgain) {
        try {
            source.load();
        } catch (NoSuchFileException e) {
            if (!isReadAgain) {
                throw Words.problem(word, "no such file: " + source.file());
            }
            log.warn("event=dns.zone.missing zone={} file={}", source.origin(), source.file());
        } catch (IOException e) {
            throw Words.problem(word, String.valueOf(e.getMessage()));
        }
    }
}
