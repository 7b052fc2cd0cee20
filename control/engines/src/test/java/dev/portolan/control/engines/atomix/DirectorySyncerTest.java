package dev.portolan.control.engines.atomix;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

class DirectorySyncerTest {
    @TempDir private Path directory;

    @Test
    void syncsOnlyWhenFilesWereAddedOrRemoved() throws IOException {
        DirectorySyncer syncer = new DirectorySyncer(directory);
        Path first = Files.createFile(directory.resolve("control-1.log"));
        assertThat(syncer.syncIfChanged()).isTrue();
        assertThat(syncer.syncIfChanged()).isFalse();

        Files.createFile(directory.resolve("control-2.log"));
        assertThat(syncer.syncIfChanged()).isTrue();
        Files.writeString(first, "content");
        assertThat(syncer.syncIfChanged()).isFalse();

        Files.delete(first);
        assertThat(syncer.syncIfChanged()).isTrue();
    }
}
