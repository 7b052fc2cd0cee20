package dev.portolan.control.engines.atomix;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.atomix.storage.StorageLevel;
import io.atomix.storage.journal.SegmentedJournal;
import io.atomix.utils.serializer.Namespaces;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Tests the startup scan that finds the intact entries of a journal, against files written by
 * Atomix itself. The scan must report corruption first, because Atomix silently deletes all
 * segments after a corrupt entry when it opens the journal.
 */
class AtomixJournalScanTest {
    private static final int SEGMENT_BYTES = 64 * 1024;
    private static final int ENTRY_BYTES = 1_000;

    @TempDir private Path directory;

    @Test
    void missingOrEmptyDirectoryHasEmptyJournal() throws IOException {
        assertThat(AtomixJournalScan.of(directory.resolve("none")))
                .isEqualTo(new AtomixJournalScan(1, 0));
        assertThat(AtomixJournalScan.of(directory).isEmpty()).isTrue();
        appendEntries(0);
        assertThat(AtomixJournalScan.of(directory).isEmpty()).isTrue();
    }

    @Test
    void findsLastIndexInOneOrManySegments() throws IOException {
        appendEntries(5);
        assertThat(AtomixJournalScan.of(directory)).isEqualTo(new AtomixJournalScan(1, 5));
        appendEntries(200);
        assertThat(segmentCount()).isGreaterThan(2);
        assertThat(AtomixJournalScan.of(directory)).isEqualTo(new AtomixJournalScan(1, 205));
    }

    @Test
    void stopsAtCorruptionInLastSegment() throws IOException {
        appendEntries(5);
        flipBit("control-1.log", 64 + 3 * (ENTRY_BYTES + 8));

        assertThat(AtomixJournalScan.of(directory).lastIndex()).isBetween(2L, 3L);
    }

    @Test
    void rejectsCorruptionThatWouldMakeAtomixDeleteLaterSegments() throws IOException {
        appendEntries(205);
        int before = segmentCount();
        flipBit("control-1.log", 64 + 3 * (ENTRY_BYTES + 8));

        assertThatThrownBy(() -> AtomixJournalScan.of(directory))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("control-1.log is damaged after entry")
                .hasMessageContaining("control-2.log starts at entry");
        assertThat(segmentCount()).isEqualTo(before);

        appendEntries(0);
        assertThat(segmentCount()).isEqualTo(1);
    }

    @Test
    void refusesAJournalWhoseSnapshotIsMissing() throws IOException {
        appendEntries(205);
        Files.delete(directory.resolve("control-1.log"));

        assertThatThrownBy(() -> AtomixJournalScan.of(directory))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("the snapshot of the earlier entries is missing");
        Files.createFile(directory.resolve("control-100.snapshot"));
        assertThat(AtomixJournalScan.of(directory).lastIndex()).isEqualTo(205);
    }

    private void appendEntries(int entries) {
        try (SegmentedJournal<byte[]> journal =
                SegmentedJournal.<byte[]>builder()
                        .withName("control")
                        .withDirectory(directory.toFile())
                        .withStorageLevel(StorageLevel.DISK)
                        .withNamespace(Namespaces.BASIC)
                        .withMaxSegmentSize(SEGMENT_BYTES)
                        .withMaxEntrySize(2 * ENTRY_BYTES)
                        .build()) {
            for (int i = 0; i < entries; i++) {
                journal.writer().append(new byte[ENTRY_BYTES - 4]);
            }
            journal.writer().flush();
        }
    }

    private int segmentCount() throws IOException {
        try (var files = Files.list(directory)) {
            return (int) files.filter(file -> file.toString().endsWith(".log")).count();
        }
    }

    private void flipBit(String name, int offset) throws IOException {
        Path file = directory.resolve(name);
        byte[] bytes = Files.readAllBytes(file);
        bytes[offset] ^= 1;
        Files.write(file, bytes);
    }
}
