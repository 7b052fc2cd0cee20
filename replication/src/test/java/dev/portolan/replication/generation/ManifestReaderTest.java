package dev.portolan.replication.generation;

import static dev.portolan.replication.generation.StoreFixture.EPOCH;
import static dev.portolan.replication.generation.StoreFixture.GROUP;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.base.Splitter;

import dev.portolan.model.volume.Generation;
import dev.portolan.replication.linux.FileType;
import dev.portolan.replication.pages.StoreBudget;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;

/** Checks that a manifest from a peer cannot name a place outside its volume. */
class ManifestReaderTest {
    private static final EntryPath ROOT = EntryPath.root("data");
    private static final ManifestEntry LINK =
            new ManifestEntry(
                    ROOT.child("out"),
                    FileMetadata.none(FileType.SYMLINK),
                    new ManifestEntry.Symlink("../../bank"));

    @TempDir Path directory;

    @Test
    void noEntryLeadsThroughASymbolicLink() throws IOException {
        assertThat(summarize(folder(ROOT), LINK, folder(ROOT.child("outer"))).group())
                .isEqualTo(GROUP);
        assertThatThrownBy(() -> summarize(folder(ROOT), LINK, folder(LINK.path().child("a"))))
                .hasMessageContaining("a is not below a directory");
        assertThatThrownBy(() -> summarize(folder(ROOT), LINK, folder(LINK.path())))
                .hasMessageContaining("data/out is listed twice");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ".", "..", "a/b", "a\0b"})
    void aNameCannotBeAPath(String name) {
        assertThatThrownBy(() -> ROOT.child(name)).hasMessageContaining("is not a file name");
    }

    @Test
    void aHardLinkCannotReachAnotherClaim() {
        var link = new ManifestEntry.HardLink(EntryPath.root("bank").child("key"));
        assertThatThrownBy(() ->
                        new ManifestEntry(
                                ROOT.child("key"), FileMetadata.none(FileType.REGULAR), link))
                .hasMessageContaining("not a valid entry");
    }

    private static ManifestEntry folder(EntryPath path) {
        return new ManifestEntry(
                path, FileMetadata.none(FileType.DIRECTORY), new ManifestEntry.Directory());
    }

    private GenerationManifest summarize(ManifestEntry... entries) throws IOException {
        Path file = Files.createTempFile(directory, "manifest", "");
        var header =
                new ManifestReader.Header(
                        GROUP, new GenerationId(EPOCH, new Generation(1)), Instant.EPOCH, true);
        try (var writer =
                new ManifestWriter(
                        file, StoreBudget.of(directory).heap().open(GROUP.namespace()))) {
            writer.writeHeader(header);
            for (ManifestEntry entry : entries) {
                writer.write(entry);
            }
            writer.endEntries();
            writer.finish(header);
        }
        return ManifestReader.summarize(file);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "0:1",
                "3:0",
                "-1:0",
                "0:0 1:1",
                "2:0 0:1",
                "0:0 3:2",
                "9223372036854775807:0"
            })
    void twoPagesMustLieWithinAFileOfFourInAscendingRuns(String runs) {
        ByteBuffer table = ByteBuffer.allocate(64);
        Splitter.on(' ')
                .omitEmptyStrings()
                .split(runs)
                .forEach(run ->
                        table.putLong(Long.parseLong(run.replaceAll(":.*", "")))
                                .putInt(Integer.parseInt(run.replaceAll(".*:", ""))));

        assertThatThrownBy(() -> new PageDigests(64 << 10, table.flip(), ByteBuffer.allocate(64)))
                .hasMessageContaining("do not fit a file");
    }

    @Test
    void aSegmentMustContinueItsFile() throws IOException {
        EntryPath file = ROOT.child("out");

        assertThat(summarize(folder(ROOT), segment(file, 0), segment(file, 2)).group())
                .isEqualTo(GROUP);
        assertThatThrownBy(() -> summarize(folder(ROOT), LINK, segment(file, 2)))
                .hasMessageContaining("does not continue it");
        assertThatThrownBy(() -> summarize(folder(ROOT), segment(file, 2)))
                .hasMessageContaining("does not continue it");
        assertThatThrownBy(() -> segment(file, 4)).hasMessageContaining("not a valid entry");
    }

    private static ManifestEntry segment(EntryPath file, long number) {
        return ManifestEntry.ofSegment(
                file.withSegment(number),
                FileMetadata.none(FileType.REGULAR),
                new PageDigests.Builder().build(3 * ManifestEntry.SEGMENT_BYTES),
                false);
    }
}
