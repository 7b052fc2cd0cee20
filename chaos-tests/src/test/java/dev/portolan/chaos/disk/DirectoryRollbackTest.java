package dev.portolan.chaos.disk;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

class DirectoryRollbackTest {
    @Test
    void restoresFilesOfARemovedDirectory(@TempDir Path data, @TempDir Path retained)
            throws IOException {
        long root = (Long) Files.getAttribute(data, "unix:ino");
        long removedDirectory = Long.MAX_VALUE;
        Files.writeString(retained.resolve("7"), "entries");

        new DirectoryRollback(data, retained)
                .undo(
                        List.of(
                                new UndoRecord.Remove(2, root, "journal", removedDirectory, true),
                                new UndoRecord.Remove(1, removedDirectory, "segment", 7, false)));

        assertThat(data.resolve("journal/segment")).hasContent("entries");
    }
}
