package dev.portolan.replication.generation;

import static dev.portolan.replication.generation.StoreFixture.EPOCH;
import static dev.portolan.replication.generation.StoreFixture.names;
import static dev.portolan.replication.generation.StoreFixture.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.fixture.ExternalPrograms;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/** Checks that a tenant cannot use its volume to read, write or gain anything on the host. */
@Timeout(60)
class HostileVolumeIT {
    @TempDir Path directory;
    private StoreFixture fixture;

    @BeforeEach
    void createFixture() throws IOException {
        fixture = new StoreFixture(directory);
    }

    @Test
    void namesThatAreSwappedDuringASnapshotLeadNowhere() throws IOException {
        shell(
                directory,
                "mkdir host; echo secret > host/f; cd volume; mkdir d0; echo mine | tee d0/f > f0;"
                        + " ln -s ../host d1; ln -s ../host/f f1; mkfifo f2");
        var stop = new AtomicBoolean();
        var swapper =
                CompletableFuture.runAsync(() -> {
                    while (!stop.get()) {
                        for (String name : List.of("d0", "d1", "f0", "f1", "f2")) {
                            StoreFixture.run(() -> {
                                Path swapped = fixture.volume.resolve(name.substring(0, 1));
                                Files.move(
                                        fixture.volume.resolve(name),
                                        swapped,
                                        StandardCopyOption.ATOMIC_MOVE);
                                Files.move(
                                        swapped,
                                        fixture.volume.resolve(name),
                                        StandardCopyOption.ATOMIC_MOVE);
                            });
                        }
                    }
                });
        try {
            for (int i = 0; i < 200; i++) {
                fixture.snapshot();
            }
        } finally {
            stop.set(true);
            swapper.join();
        }
        assertThat(fixture.store.pages().addedBytes()).isEqualTo("mine\n".length());
    }

    @Test
    void aRestoreFollowsNoLinkThatWasInTheVolume() throws IOException {
        shell(
                directory,
                "mkdir host volume/d; echo secret > host/f; echo mine | tee volume/d/f > volume/f;"
                        + " ln -s ../host restored/d; ln -s ../host/f restored/f");
        fixture.snapshot();
        fixture.assertComesBackFrom(fixture.store);
        assertThat(directory.resolve("host/f")).hasContent("secret");
    }

    @Test
    void theVolumesOwnPathMayPassThroughProc() throws IOException {
        Files.writeString(fixture.volume.resolve("f"), "mine");
        var viaProc =
                new StoreFixture(
                        directory.resolve("other"), Path.of("/proc/self/root" + fixture.volume));
        viaProc.snapshot();
        fixture.assertComesBackFrom(viaProc.store);
    }

    @Test
    void theStoreHoldsNoSetuidFileAndNoNode() throws IOException {
        ExternalPrograms.require("find");
        shell(
                fixture.volume,
                "echo x > su; chmod 6777 su; ln su again; mkfifo p; ln p q; mknod null c 1 3 ||"
                        + " true");
        fixture.snapshot();
        Path kept =
                fixture.store.preserveDivergence(
                        EPOCH, Instant.EPOCH, Map.of("data", fixture.volume));
        assertThat(names(kept.resolve("content/data"))).containsExactly("again", "su");
        assertThat(kept.resolve("content/data/su")).hasContent("x");
        assertThat(shell(fixture.root, "stat -c %a .; find . -perm /6002 -o ! -type f ! -type d"))
                .isEqualTo("700");
    }

    @Test
    void aTreeBeyondTheLimitsFailsItsSnapshotAndKeepsTheLastGeneration() throws IOException {
        GenerationManifest last = fixture.snapshot();
        assertThatThrownBy(
                        () -> ManifestReader.checkFileSize(GenerationLimits.MAX_MANIFEST_BYTES + 1))
                .hasMessageContaining("the manifest exceeds");
        shell(fixture.volume, "mkdir -p " + "d/".repeat(GenerationLimits.MAX_DEPTH + 1));
        assertThatThrownBy(fixture::snapshot).hasMessageContaining("more than 256 levels");
        assertThat(fixture.store.newest()).contains(last);
        assertThat(names(fixture.root)).containsExactly("e5-g1.manifest", "packs");
    }
}
