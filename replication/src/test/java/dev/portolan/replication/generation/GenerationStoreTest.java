package dev.portolan.replication.generation;

import static dev.portolan.replication.generation.StoreFixture.GROUP;
import static dev.portolan.replication.generation.StoreFixture.MIB;
import static dev.portolan.replication.generation.StoreFixture.flipByte;
import static dev.portolan.replication.generation.StoreFixture.names;
import static dev.portolan.replication.generation.StoreFixture.packs;
import static dev.portolan.replication.generation.StoreFixture.randomBytes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.volume.Retention;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Map;

/** Checks the retention of volume snapshots (generations), and the handling of damaged ones. */
class GenerationStoreTest {
    @TempDir Path directory;
    private StoreFixture fixture;

    @BeforeEach
    void createFixture() throws IOException {
        fixture = new StoreFixture(directory);
    }

    @Test
    void opensRemainingGenerationsWhenAManifestIsDamaged() throws IOException {
        GenerationManifest first = write(1);
        write(2);
        flipByte(fixture.root.resolve("e5-g2.manifest"), 50);
        GenerationStore reopened = GenerationStore.open(GROUP, fixture.root);
        assertThat(reopened.all()).containsExactly(first);
        assertThat(names(fixture.root))
                .containsExactly("damaged-e5-g2.manifest", "e5-g1.manifest", "packs");
        reopened.quarantine(first);
        assertThat(names(fixture.root)).containsExactly("damaged-e5-g1.manifest", "packs");
    }

    @Test
    void aFailedRestoreQuarantinesTheGenerationAndLeavesTheVolume() throws IOException {
        GenerationManifest first = write(1);
        write(2);
        flipByte(packs(fixture.root).getLast(), 70_000);
        Path precious = Files.writeString(fixture.restored.resolve("precious"), "still here");
        assertThatThrownBy(() -> fixture.restoreFrom(fixture.store))
                .hasMessageContaining("page 4 of data/db is missing or does not match its digest");
        assertThat(precious).exists();
        assertThat(fixture.store.all()).containsExactly(first);
        fixture.restoreFrom(fixture.store);
        assertThat(fixture.restored.resolve("db")).hasBinaryContent(randomBytes(MIB, 1));
    }

    @Test
    void aSnapshotRepairsAPageThatRottedUnderAnUnchangedFile() throws IOException {
        write(1);
        Path pack = packs(fixture.root).getFirst();
        FileTime time = Files.getLastModifiedTime(pack);
        flipByte(pack, MIB - 1);
        Files.setLastModifiedTime(pack, time);
        fixture.snapshot();
        fixture.restoreFrom(fixture.store);
        assertThat(fixture.restored.resolve("db")).hasBinaryContent(randomBytes(MIB, 1));
    }

    @Test
    void retainsTheConfiguredNumberAndFreesTheRest() throws IOException {
        fixture.store.retain(new Retention(3, 0, 0));
        Files.write(fixture.volume.resolve("cold"), randomBytes(MIB / 8, 0));
        for (int i = 1; i <= 70; i++) {
            write(i);
        }
        GenerationStore reopened = GenerationStore.open(GROUP, fixture.root);
        assertThat(reopened.all())
                .extracting(manifest -> manifest.id().toString())
                .containsExactly("e5-g70", "e5-g69", "e5-g68");
        reopened.all().forEach(reopened::verify);
        assertThat(packs(fixture.root).stream().mapToLong(pack -> pack.toFile().length()).sum())
                .isLessThan(12 * MIB);
    }

    @Test
    void aPauseThatFailsAtItsEndDiscardsTheSnapshot() throws IOException {
        Files.writeString(fixture.volume.resolve("db"), "content");
        assertThatThrownBy(() ->
                        fixture.snapshot(
                                () -> {},
                                () -> {
                                    throw new IllegalStateException("thawed early");
                                }))
                .hasMessage("thawed early");
        assertThat(names(fixture.root)).containsExactly("packs");
        assertThat(packs(fixture.root)).isEmpty();
    }

    @Test
    void volumesMatchAGenerationOnlyUntilTheyAreWritten() throws IOException {
        GenerationManifest manifest = write(1);
        assertThat(fixture.store.matchesVolumes(manifest, Map.of("data", fixture.volume))).isTrue();
        flipByte(fixture.volume.resolve("db"), 5);
        assertThat(fixture.store.matchesVolumes(manifest, Map.of("data", fixture.volume)))
                .isFalse();
    }

    private GenerationManifest write(int seed) throws IOException {
        Files.write(fixture.volume.resolve("db"), randomBytes(MIB, seed));
        return fixture.snapshot();
    }
}
