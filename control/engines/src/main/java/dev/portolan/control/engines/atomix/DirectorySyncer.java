package dev.portolan.control.engines.atomix;

import dev.portolan.control.raft.disk.DataDirectories;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Syncs a directory in which Atomix creates files. A new file can disappear in a power failure,
 * even after its own fsync, unless its directory is synced too. Thread-safe.
 */
final class DirectorySyncer {
    private final Path directory;
    // Guarded by this. The directory listing at the last sync.
    private Set<Path> syncedNames = Set.of();

    DirectorySyncer(Path directory) {
        this.directory = directory;
    }

    /**
     * Syncs the directory if files were added or removed since the last call.
     *
     * @return true if it was synced
     */
    synchronized boolean syncIfChanged() throws IOException {
        Set<Path> names;
        try (Stream<Path> files = Files.list(directory)) {
            names = files.collect(Collectors.toUnmodifiableSet());
        }
        if (names.equals(syncedNames)) {
            return false;
        }
        DataDirectories.sync(directory);
        syncedNames = names;
        return true;
    }
}
