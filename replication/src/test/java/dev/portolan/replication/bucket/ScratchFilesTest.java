package dev.portolan.replication.bucket;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;

class ScratchFilesTest {
    @TempDir Path directory;

    @Test
    void anEmptyFileIsNotTruncated() throws IOException {
        // A truncation sets the modification time, even if the size stays the same.
        FileTime past = FileTime.fromMillis(1000);
        Path file = Files.setLastModifiedTime(Files.createFile(directory.resolve("file")), past);

        ScratchFiles.overwrite(file).close();

        assertThat(Files.getLastModifiedTime(file)).isEqualTo(past);
    }

    @Test
    void nothingRemainsOfALongerEarlierAttempt() throws IOException {
        Path file = Files.writeString(directory.resolve("file"), "an earlier attempt");

        try (OutputStream out = ScratchFiles.overwrite(file)) {
            out.write('x');
        }

        assertThat(file).hasContent("x");
    }
}
