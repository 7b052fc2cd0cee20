package dev.portolan.control.engines.atomix;

import static org.assertj.core.api.Assertions.assertThat;

import io.atomix.storage.StorageLevel;
import io.atomix.storage.journal.JournalReader;
import io.atomix.storage.journal.SegmentedJournal;
import io.atomix.utils.serializer.Namespaces;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Tests the workaround for an Atomix defect: after a log truncation, a reader still returns the old
 * entries from its read-ahead buffer. The unguarded test shows that the defect exists.
 */
class ReadAheadGuardTest {
    @TempDir private Path directory;

    @Test
    void readerSeesRewrittenEntriesAfterBuffersAreDiscarded() {
        try (SegmentedJournal<String> journal = journal()) {
            JournalReader<String> reader = readerBeforeTruncation(journal);

            new ReadAheadGuard(List.of(reader)).discardBuffers();

            assertThat(remainingEntries(reader))
                    .containsExactly(
                            "old-2",
                            "old-3",
                            "old-4",
                            "old-5",
                            "written-anew-6",
                            "written-anew-7",
                            "written-anew-8",
                            "written-anew-9",
                            "written-anew-10",
                            "written-anew-11",
                            "written-anew-12");
        }
    }

    @Test
    void unguardedReaderReturnsTruncatedEntries() {
        try (SegmentedJournal<String> journal = journal()) {
            JournalReader<String> reader = readerBeforeTruncation(journal);

            assertThat(remainingEntries(reader)).contains("old-6").doesNotContain("written-anew-6");
        }
    }

    /** Returns a reader that buffered entries 6 to 10 before they were truncated and replaced. */
    private static JournalReader<String> readerBeforeTruncation(SegmentedJournal<String> journal) {
        var writer = journal.writer();
        for (int i = 1; i <= 10; i++) {
            writer.append("old-" + i);
        }
        JournalReader<String> reader = journal.openReader(1);
        reader.next();
        writer.truncate(5);
        for (int i = 6; i <= 12; i++) {
            writer.append("written-anew-" + i);
        }
        return reader;
    }

    private SegmentedJournal<String> journal() {
        return SegmentedJournal.<String>builder()
                .withName("test")
                .withDirectory(directory.toFile())
                .withStorageLevel(StorageLevel.DISK)
                .withNamespace(Namespaces.BASIC)
                .build();
    }

    private static List<String> remainingEntries(JournalReader<String> reader) {
        List<String> entries = new ArrayList<>();
        while (reader.hasNext()) {
            entries.add(reader.next().entry());
        }
        return entries;
    }
}
