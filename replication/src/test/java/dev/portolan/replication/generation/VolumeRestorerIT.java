package dev.portolan.replication.generation;

import static dev.portolan.replication.generation.StoreFixture.MIB;
import static dev.portolan.replication.generation.StoreFixture.randomBytes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.portolan.replication.pages.PageReader;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** Checks a restore into an empty volume, which overlaps with the check of its pages. */
class VolumeRestorerIT {
    private static final byte[] CONTENT = randomBytes(9 * MIB, 1);

    @TempDir Path directory;
    private StoreFixture fixture;
    private Path manifest;

    @BeforeEach
    void takeASnapshot() throws IOException {
        fixture = new StoreFixture(directory);
        Files.write(Files.createDirectory(fixture.volume.resolve("base")).resolve("db"), CONTENT);
        manifest = fixture.store.manifestFile(fixture.snapshot());
    }

    @Test
    void writesWhileTheCheckRuns() throws IOException {
        restoreDuring(this::awaitWritten);

        assertThat(fixture.restored.resolve("base/db")).hasBinaryContent(CONTENT);
    }

    @Test
    void aCheckThatFailsAfterTheLastWriteEmptiesTheVolume() {
        assertThatThrownBy(() ->
                        restoreDuring(() -> {
                            awaitWritten();
                            throw new DamagedGenerationException("a page is damaged");
                        }))
                .hasMessage("a page is damaged");

        assertThat(fixture.restored).isEmptyDirectory();
    }

    @Test
    void aFailureWhileAFileIsOpenEmptiesTheVolume() throws IOException {
        Files.write(StoreFixture.packs(fixture.root).getFirst(), new byte[MIB]);

        assertThatThrownBy(() -> restoreDuring(() -> {})).hasMessageContaining("is lost");

        assertThat(fixture.restored).isEmptyDirectory();
    }

    private void awaitWritten() {
        await().until(() ->
                fixture.restored.resolve("base/db").toFile().length() == CONTENT.length);
    }

    private void restoreDuring(ParallelTasks.Task check) throws IOException {
        try (ManifestReader entries = ManifestReader.open(manifest);
                PageReader reader = fixture.store.pages().reader();
                var restorer = new VolumeRestorer(reader, false)) {
            restorer.restoreDuring(check, entries, Map.of("data", fixture.restored));
        }
    }
}
