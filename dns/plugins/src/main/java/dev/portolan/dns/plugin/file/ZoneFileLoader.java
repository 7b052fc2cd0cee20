package dev.portolan.dns.plugin.file;

import dev.portolan.dns.plugin.ZoneChangeNotifier;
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
 * Loads a zone from a file and holds its current version. If a reload fails, the last good version
 * stays in service. Only one thread may load; any thread may read.
 */
public final class ZoneFileLoader {
    private static final Logger log = LoggerFactory.getLogger(ZoneFileLoader.class);

    private final Path file;
    private final DomainName origin;
    private final boolean reloadByMtime;
    private final ZoneChangeNotifier changes;
    private Optional<FileTime> loadedMtime = Optional.empty();
    private volatile Optional<Zone> zone = Optional.empty();

    /**
     * Creates a loader without reading the file.
     *
     * @param reloadByMtime whether to detect changes by modification time instead of SOA serial
     */
    public ZoneFileLoader(
            Path file, DomainName origin, boolean reloadByMtime, ZoneChangeNotifier changes) {
        this.file = file;
        this.origin = origin;
        this.reloadByMtime = reloadByMtime;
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
     *
     * @throws IOException if the file cannot be read or parsed; a parse error names the file and
     *     line
     */
    public void load() throws IOException {
        FileTime mtime = Files.getLastModifiedTime(file);
        Optional<Zone> previous = zone;
        boolean isUnchanged =
                reloadByMtime
                        ? loadedMtime.equals(Optional.of(mtime))
                        : previous.isPresent()
                                && ZoneFile.serial(file, origin)
                                        == previous.get().timers().serial();
        if (isUnchanged) {
            return;
        }
        Zone parsed = ZoneFile.read(file, origin);
        Zone next = previous.map(parsed::withHistoryFrom).orElse(parsed);
        loadedMtime = Optional.of(mtime);
        zone = Optional.of(next);
        log.info(
                "event=dns-zone-loaded zone={} file={} serial={} records={}",
                origin,
                file,
                next.timers().serial(),
                next.size());
        changes.publish(origin);
    }

    /** Calls {@link #load} and logs a failure instead of throwing it. */
    public void loadOrWarn() {
        try {
            load();
        } catch (IOException e) {
            log.warn(
                    "event=dns-zone-unreadable zone={} file={} detail={}",
                    origin,
                    file,
                    e.toString());
        }
    }
}
