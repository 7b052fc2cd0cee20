package dev.portolan.control.raft.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Tests a second attempt to lock a data directory from the same process. The attempt must not open
 * the lock file, because on POSIX closing any descriptor of a file releases the process's lock.
 */
class DirectoryLockTest {
    @Test
    void secondAttemptFailsWithoutOpeningTheLockFile(@TempDir Path directory) throws IOException {
        try (var _ = DirectoryLock.acquire(directory)) {
            // Opening the file would create it again.
            Files.delete(directory.resolve("in-use"));

            assertThatThrownBy(() -> DirectoryLock.acquire(directory.resolve(".")))
                    .hasMessageContaining("is in use");
            assertThat(directory).isEmptyDirectory();
        }
        DirectoryLock.acquire(directory).close();
    }
}
