package dev.portolan.dns.plugin.auto;

import dev.portolan.dns.plugin.ZoneChanges;
import dev.portolan.dns.plugin.file.ZoneOfFile;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.zone.ZoneTable;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The zones loaded from a directory tree. Only one thread may rescan; any thread may read.
 */
final class ZoneFolder {
    private static final Logger log = LoggerFactory.getLogger(ZoneFolder.class);

    private final Path folder;
    private final ZoneFileNames names;
    private final ZoneChanges changes;
    private volatile ZoneTable<ZoneOfFile> zones = ZoneTable.of(Map.of());

    ZoneFolder(Path folder, ZoneFileNames names, ZoneChanges changes) {
        this.folder = folder;
        this.names = names;
        this.changes = changes;
    }

    ZoneTable<ZoneOfFile> zones() {
        return zones;
    }

    /**
 * Loads new and changed zone files, and drops the zones whose files were deleted.
 */
    void look() {
        Map<DomainName, ZoneOfFile> found = new HashMap<>();
        for (Path file : files()) {
            Optional<DomainName> zone = names.zoneOf(file.getFileName().toString());
            if (zone.isEmpty()) {
                continue;
            }
            ZoneOfFile known =
                    zones.get(zone.get())
                            .filter(source -> source.file().equals(file))
                            .orElseGet(() -> new ZoneOfFile(file, zone.get(), false, changes));
            ZoneOfFile other = found.putIfAbsent(zone.get(), known);
            if (other == null) {
                known.tryToLoad();
            } else {
                log.warn(
                        "event=dns.zone.duplicate zone={} file={} other={}",
                        zone.get(),
                        file,
                        other.file());
            }
        }
        found.values().removeIf(source -> source.zone().isEmpty());
        zones = ZoneTable.of(found);
    }

    private List<Path> files() {
        try (Stream<Path> paths = Files.walk(folder)) {
            return paths.filter(Files::isRegularFile).sorted().toList();
        } catch (IOException | UncheckedIOException e) {
            log.warn("event=dns.auto.unreadable directory={} detail={}", folder, e.toString());
            return zones.values().stream().map(ZoneOfFile::file).toList();
        }
    }
}
