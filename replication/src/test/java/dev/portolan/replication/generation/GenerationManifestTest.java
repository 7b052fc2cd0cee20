package dev.portolan.replication.generation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Generation;
import dev.portolan.model.volume.GroupName;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.util.List;

/**
 * Checks that a volume snapshot's file list has no entry at or below a symbolic link. The list
 * comes from a peer, and restoring such an entry could write into another tenant's volume.
 */
final class GenerationManifestTest {
    @Test
    void noEntryLeadsThroughASymbolicLink() {
        assertThat(manifestWithLinkAndDirectory("outer").entries()).hasSize(2);
        assertThatThrownBy(() -> manifestWithLinkAndDirectory("out/a/b"))
                .hasMessage("data/out/a/b is below a symbolic link");
        assertThatThrownBy(() -> manifestWithLinkAndDirectory("out"))
                .hasMessage("data/out is listed twice");
    }

    private static GenerationManifest manifestWithLinkAndDirectory(String directory) {
        return new GenerationManifest(
                GroupName.parse("shop/db/default"),
                new GenerationId(new Epoch(1), new Generation(1)),
                Instant.EPOCH,
                false,
                List.of(
                        new ManifestEntry.Symlink("data", "out", "../../bank"),
                        new ManifestEntry.Directory("data", directory, 0777)));
    }
}
