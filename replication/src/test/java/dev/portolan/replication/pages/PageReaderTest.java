package dev.portolan.replication.pages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.Namespace;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

final class PageReaderTest {
    @Test
    void keepsFewFilesOpenWhenEachSnapshotHasLeftAPack(@TempDir Path directory) throws IOException {
        var store =
                new PageStore(
                        directory, StoreBudget.of(1 << 26, _ -> 1 << 26), Namespace.of("shop"));
        store.load();
        List<PageDigest> digests = new ArrayList<>();
        for (int i = 1; i <= 40; i++) {
            ByteBuffer page = ByteBuffer.allocate(Integer.BYTES).putInt(0, i);
            digests.add(PageDigest.of(page));
            store.add(digests.getLast(), page);
            store.sync();
        }

        try (PageReader reader = store.reader()) {
            for (PageDigest digest : digests) {
                assertThat(reader.verify(digest, Integer.BYTES)).isTrue();
            }

            assertThat(openFilesIn(directory.toRealPath())).hasSizeBetween(1, 16);
        } finally {
            store.close();
        }
    }

    private static List<Path> openFilesIn(Path directory) throws IOException {
        List<Path> open = new ArrayList<>();
        try (var descriptors = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
            for (Path descriptor : descriptors) {
                try {
                    open.add(Files.readSymbolicLink(descriptor));
                } catch (NoSuchFileException _) {
                    // Another thread has closed it.
                }
            }
        }
        return open.stream().filter(file -> file.startsWith(directory)).toList();
    }
}
