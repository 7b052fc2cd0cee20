package dev.portolan.dns.plugin.auto;

import dev.portolan.dns.plugin.ZoneChangeNotifier;
import dev.portolan.dns.plugin.file.ZoneFileLoader;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.zone.ZoneTable;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The zones loaded from a directory tree. Only one thread may rescan; any thread may read. */
final class ZoneDirectory {
    private static final Logger log = LoggerFactory.getLogger(ZoneDirectory.class);

    private final Path directory;
    private final ZoneFilePattern filePattern;
    private final ZoneChangeNotifier changes;

    /** Collects the changes of a rescan, which are announced once the new table serves. */
    private final ZoneChangeNotifier loads = new ZoneChangeNotifier();

    private final List<DomainName> unannounced = new ArrayList<>();
    private volatile ZoneTable<ZoneFileLoader> zones = ZoneTable.of(Map.of());

    ZoneDirectory(Path directory, ZoneFilePattern filePattern, ZoneChangeNotifier changes) {
        this.directory = directory;
        this.filePattern = filePattern;
        this.changes = changes;
        var _ = loads.subscribe(unannounced::add);
    }

    ZoneTable<ZoneFileLoader> zones() {
        return zones;
    }

    /** Loads new and changed zone files, and drops the zones whose files were deleted. */
    void rescan() {
        Map<DomainName, ZoneFileLoader> found = new HashMap<>();
        for (Path file : listFiles()) {
            Optional<DomainName> zone = filePattern.zoneOf(file.getFileName().toString());
            if (zone.isEmpty()) {
                continue;
            }
            ZoneFileLoader loader =
                    zones.get(zone.get())
                            .filter(source -> source.file().equals(file))
                            .orElseGet(() -> new ZoneFileLoader(file, zone.get(), false, loads));
            ZoneFileLoader duplicate = found.putIfAbsent(zone.get(), loader);
            if (duplicate == null) {
                loader.loadOrWarn();
            } else {
                log.warn(
                        "event=dns-zone-duplicate zone={} file={} other={}",
                        zone.get(),
                        file,
                        duplicate.file());
            }
        }
        found.values().removeIf(source -> source.zone().isEmpty());
        zones = ZoneTable.of(found);
        unannounced.forEach(changes::publish);
        unannounced.clear();
    }

    private List<Path> listFiles() {
        // The dot makes the walk follow a root that is a link.
        try (Stream<Path> paths = Files.walk(directory.resolve("."))) {
            return paths.filter(Files::isRegularFile).sorted().toList();
        } catch (IOException | UncheckedIOException e) {
            log.warn("event=dns-auto-unreadable directory={} detail={}", directory, e.toString());
            return zones.values().stream().map(ZoneFileLoader::file).toList();
        }
    }
}
