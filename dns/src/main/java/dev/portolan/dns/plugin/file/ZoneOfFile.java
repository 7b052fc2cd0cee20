package dev.portolan.dns.plugin.file;

import dev.portolan.dns.plugin.ZoneChanges;
import dev.portolan.dns.wire.DomainName;
import dev.portolan.dns.zone.Zone;
import dev.portolan.dns.zone.ZoneFile;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Optional;

/**
 * Loads a zone from a file and holds its current version. If a reload fails, the last good version stays in service. Only one thread may load; any thread may read.
 */
public final class ZoneOfFile {
    private static final Logger log = LoggerFactory.getLogger(ZoneOfFile.class);

    private final Path file;
    private final DomainName origin;
    private final boolean byTime;
    private final ZoneChanges changes;
    private Optional<FileTime> loaded = Optional.empty();
    private volatile Optional<Zone> zone = Optional.empty();

    /**
 * Creates a loader without reading the file.
 * @param byTime whether to detect changes by modification time instead of SOA serial
 */
    public ZoneOfFile(Path file, DomainName origin, boolean byTime, ZoneChanges changes) {
        this.file = file;
        this.origin = origin;
        this.byTime = byTime;
        this.changes = changes;
    }

    public Optional<Zone> zone() {
        return zone;
    }

    public Path file() {
        return file;
    }

    public DomainName origin() {
        return origin;
    }

    /**
 * Loads the file if it has changed.
 * @throws IOException if the file cannot be read or parsed; a parse error names the file and line
 */
    public void load() throws IOException {
        FileTime time = Files.getLastModifiedTime(file);
        Optional<Zone> before = zone;
        boolean isSame =
                byTime
                        ? loaded.equals(Optional.of(time))
                        : before.isPresent()
                                && ZoneFile.serial(file, origin) == before.get().timers().serial();
        if (isSame) {
            return;
        }
        Zone read = ZoneFile.read(file, origin);
        Zone next = before.map(read::after).orElse(read);
        loaded = Optional.of(time);
        zone = Optional.of(next);
        log.info(
                "event=dns.zone.loaded zone={} file={} serial={} records={}",
                origin,
                file,
                next.timers().serial(),
                next.size());
        changes.changed(origin);
    }

    /**
 * Calls {@link #load} and logs a failure instead of throwing it.
 */
    public void tryToLoad() {
        try {
            load();
        } catch (IOException e) {
            log.warn(
                    "event=dns.zone.unreadable zone={} file={} detail={}",
                    origin,
                    file,
                    e.toString());
        }
    }
}
