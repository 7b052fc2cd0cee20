package dev.portolan.replication.bucket;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** The short-lived files through which objects pass. They should never reach the disk. */
final class ScratchFiles {
    private ScratchFiles() {}

    /**
     * Returns a stream that replaces the content of an existing file. An empty file is not
     * truncated, because ext4 writes a truncated file to the disk as soon as it is closed (see
     * {@code auto_da_alloc} in ext4(5)).
     */
    static OutputStream overwrite(Path file) throws IOException {
        return Files.newOutputStream(
                file,
                Files.size(file) == 0
                        ? StandardOpenOption.WRITE
                        : StandardOpenOption.TRUNCATE_EXISTING);
    }
}
