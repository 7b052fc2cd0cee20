package dev.portolan.dns.plugin.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.dns.plugin.ZoneChangeNotifier;
import dev.portolan.dns.wire.DomainName;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

class ZoneFileLoaderTest {
    private static final DomainName ORIGIN = DomainName.parse("example.org.");

    @TempDir private Path directory;
    private final ZoneChangeNotifier changes = new ZoneChangeNotifier();
    private final List<DomainName> changed = new ArrayList<>();

    @BeforeEach
    void recordChanges() {
        changes.subscribe(changed::add);
    }

    @Test
    void reloadsOnlyWhenSerialChanges() throws IOException {
        ZoneFileLoader loader = loader(false);
        writeZone(1, "one", 10);
        loader.load();
        writeZone(1, "two", 20);
        loader.load();
        assertThat(recordCount(loader)).isEqualTo(2);
        assertThat(changed).containsExactly(ORIGIN);

        writeZone(2, "one\ntwo", 30);
        loader.load();
        assertThat(recordCount(loader)).isEqualTo(3);
        assertThat(changed).containsExactly(ORIGIN, ORIGIN);
    }

    @Test
    void reloadsOnNewMtimeWhenConfigured() throws IOException {
        ZoneFileLoader loader = loader(true);
        writeZone(1, "one", 10);
        loader.load();
        writeZone(1, "one\ntwo", 20);
        loader.load();

        assertThat(recordCount(loader)).isEqualTo(3);
    }

    @Test
    void keepsLastGoodVersionWhenReloadFails() throws IOException {
        ZoneFileLoader loader = loader(false);
        writeZone(1, "one", 10);
        loader.load();
        Files.writeString(loader.file(), "nonsense");
        loader.loadOrWarn();
        assertThat(recordCount(loader)).isEqualTo(2);

        Files.delete(loader.file());
        loader.loadOrWarn();
        assertThat(recordCount(loader)).isEqualTo(2);
    }

    private ZoneFileLoader loader(boolean reloadByMtime) {
        return new ZoneFileLoader(
                directory.resolve("db.example.org"), ORIGIN, reloadByMtime, changes);
    }

    private static int recordCount(ZoneFileLoader loader) {
        return loader.zone().orElseThrow().size();
    }

    private void writeZone(int serial, String names, int mtimeSeconds) throws IOException {
        var text = new StringBuilder("@ 60 SOA ns hostmaster " + serial + " 2 3 4 5\n");
        names.lines().forEach(name -> text.append(name).append(" 60 A 192.0.2.1\n"));
        Path file = Files.writeString(directory.resolve("db.example.org"), text);
        Files.setLastModifiedTime(file, FileTime.from(Instant.ofEpochSecond(mtimeSeconds)));
    }
}
