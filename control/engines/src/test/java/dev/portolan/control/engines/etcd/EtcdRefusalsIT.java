package dev.portolan.control.engines.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.control.engines.ControlOptions;
import dev.portolan.control.store.backup.Backup;
import dev.portolan.control.store.backup.BackupException;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;

/** Tests that a node refuses a prefix that it must not use, and writes nothing to it. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class EtcdRefusalsIT {
    private EtcdTestbed bed;

    @BeforeAll
    void startEtcd(@TempDir Path directory) {
        bed = new EtcdTestbed(directory, 1);
    }

    @AfterAll
    void stop() throws Exception {
        if (bed != null) {
            bed.close();
        }
    }

    @Test
    void refusesPrefixWithForeignKeys() {
        bed.commit(new EtcdTransaction().put("/registry/pods/default/web", "pod"));

        assertRefused(
                options("/registry"), "keys of another program", "/registry/pods/default/web");
    }

    @Test
    void refusesPrefixOfAnotherClusterOrInsideOne() {
        EtcdKeys keys = setUp("/theirs", "other");

        assertRefused(
                options(keys.prefix()), "belongs to the control cluster \"other\", not \"test\"");
        assertRefused(options(keys.prefix() + "/log/ours"), "lies inside the prefix /theirs");
    }

    @Test
    void refusesFederationOfTheSameNameWithAnotherAuthority() {
        EtcdKeys keys = setUp("/namesake", "test");
        bed.inspect(etcd -> {
            EtcdIdentity.requireAuthority(etcd, keys, "their CA");
            return true;
        });

        assertRefused(
                options(keys.prefix()).withFederationId("our CA"),
                "another CA",
                "etcdctl del /namesake/authority");
    }

    @Test
    void refusesNewerFormat() {
        bed.commit(new EtcdTransaction().put("/newer/identity", "{\"format\": 2, \"shards\": 4}"));

        assertRefused(options("/newer"), "has format 2, but this version reads 1");
    }

    @Test
    void refusesLogThatLacksAnEntry() {
        EtcdKeys keys = setUp("/gap", "test");
        List<EntryId> entries = List.of(append(keys), append(keys));
        String key = keys.entry(entries.getFirst());
        bed.commit(new EtcdTransaction().delete(key, key + "0"));

        assertRefused(options(keys.prefix()), "damaged", "1 new entries instead of 2");
    }

    @Test
    void refusesAlteredEntry() {
        EtcdKeys keys = setUp("/altered", "test");
        String key = keys.entry(append(keys));
        append(keys);
        byte[] value = bed.inspect(etcd -> etcd.get(key).first().orElseThrow().bytes());
        value[3] ^= 1;
        bed.commit(new EtcdTransaction().put(key, value));

        assertRefused(options(keys.prefix()), "damaged");
    }

    @Test
    void refusesAlteredSnapshot() {
        EtcdKeys keys = setUp("/chunk", "test");
        EtcdValue chunk = bed.inspect(etcd -> etcd.list(keys.chunks()).getFirst());
        byte[] value = chunk.bytes();
        value[value.length - 6] ^= 1;
        bed.commit(new EtcdTransaction().put(chunk.key(), value));

        assertRefused(options(keys.prefix()), "damaged", "cannot be unpacked");
    }

    @Test
    void refusesToRestoreIntoAUsedPrefix() {
        EtcdOptions used = bed.etcd.options().withPrefix(setUp("/used", "test").prefix());
        Backup backup = EtcdBackups.read(used, InstantSource.system());
        long revision = bed.etcdRevision();

        assertThatThrownBy(() -> EtcdBackups.restore(backup, Duration.ZERO, used, "our CA"))
                .isInstanceOf(BackupException.class)
                .hasMessageContaining("/used is not empty");
        assertThat(bed.etcdRevision()).isEqualTo(revision);
    }

    @Test
    @Tag("long")
    void givesUpOnAnEtcdThatDoesNotAnswer() throws Exception {
        CuttableLink link = bed.link();
        link.cut();

        assertRefused(bed.options("a", link.options()), "check that etcd runs and has a quorum");
    }

    private ControlOptions options(String prefix) {
        return bed.options("a", bed.etcd.options().withPrefix(prefix));
    }

    private EtcdKeys setUp(String prefix, String cluster) {
        EtcdKeys keys = new EtcdKeys(prefix);
        bed.inspect(etcd -> EtcdIdentity.readOrCreate(etcd, keys, cluster, Instant.EPOCH));
        return keys;
    }

    private EntryId append(EtcdKeys keys) {
        var entry = new EtcdEntry(EntryId.random(0), Instant.EPOCH, new EtcdEntry.Election());
        bed.inspect(
                etcd -> etcd.commit(new StoredLog(etcd, keys).add(entry, new EtcdTransaction())));
        return entry.id();
    }

    private void assertRefused(ControlOptions options, String... messageParts) {
        long revision = bed.etcdRevision();

        assertThatThrownBy(() -> bed.start(options))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll(messageParts);
        assertThat(bed.etcdRevision()).isEqualTo(revision);
    }
}
