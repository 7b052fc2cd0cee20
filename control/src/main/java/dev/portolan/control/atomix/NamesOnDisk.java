package dev.portolan.control.atomix;

import dev.portolan.control.disk.Directories;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Syncs a directory in which Atomix creates files. A new file can disappear in a power failure, even after its own fsync, unless its directory is synced too. Thread-safe.
 */
final class NamesOnDisk {
    private final Path directory;
    // Guarded by this. The directory listing at the last sync.
    private Set<Path> forced = Set.of();

    NamesOnDisk(Path directory) {
        this.directory = directory;
    }

    /**
 * Syncs the directory if files were added or removed since the last call.
 * @return true if it was synced
 */
    synchronized boolean forceChanges() throws IOException {
        Set<Path> names;
        try (Stream<Path> files = Files.list(directory)) {
            names = files.collect(Collectors.toUnmodifiableSet());
        }
        if (names.equals(forced)) {
            return false;
        }
        Directories.force(directory);
        forced = names;
        return true;
    }
}
