package dev.portolan.replication.generation;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The live directories of a group's claims, which its pods write. Scans them, copies them into a
 * snapshot, and restores them from one. Not thread-safe; the caller must keep pods from writing
 * meanwhile.
 */
final class LiveVolumes {
    private final TreeMap<String, Path> byClaim;

    LiveVolumes(Map<String, Path> byClaim) {
        this.byClaim = new TreeMap<>(byClaim);
    }

    /** Returns manifest entries for the current content. */
    List<ManifestEntry> scan() throws IOException {
        List<ManifestEntry> entries = new ArrayList<>();
        for (var directory : byClaim.entrySet()) {
            entries.addAll(
                    VolumeScanner.scan(
                            directory.getKey(), directory.getValue(), VolumeScanner.NO_COPY));
        }
        return entries;
    }

    /**
     * Copies each volume to a subdirectory of {@code content} named after its claim.
     *
     * @return the manifest entries of the copy
     */
    List<ManifestEntry> copyTo(Path content) throws IOException {
        List<ManifestEntry> entries = new ArrayList<>();
        for (var directory : byClaim.entrySet()) {
            Path target = content.resolve(directory.getKey());
            Files.createDirectories(target);
            entries.addAll(
                    VolumeScanner.scan(
                            directory.getKey(),
                            directory.getValue(),
                            path -> {
                                Path file = target.resolve(path);
                                Files.createDirectories(DurableFileOps.parent(file));
                                return Files.newOutputStream(file);
                            }));
        }
        return entries;
    }

    /**
     * Durably replaces the volumes' content with the given entries. Safe to repeat after an
     * interruption.
     *
     * @param generationDirectory the directory that holds the snapshot
     */
    void restore(List<ManifestEntry> entries, Path generationDirectory) throws IOException {
        for (Path directory : byClaim.values()) {
            DurableFileOps.deleteContents(directory);
        }
        for (ManifestEntry entry : entries) {
            restore(entry, GenerationLayout.contentPath(generationDirectory, entry));
        }
        for (Path directory : byClaim.values()) {
            DurableFileOps.syncTree(directory, Set.of());
        }
        // Set directory modes last and children first, because a mode may forbid writing.
        for (ManifestEntry entry : entries.reversed()) {
            if (entry instanceof ManifestEntry.Directory directoryEntry) {
                DurableFileOps.setDirectoryPermissions(
                        resolve(entry), directoryEntry.permissions());
            }
        }
    }

    private void restore(ManifestEntry entry, Path source) throws IOException {
        Path path = resolve(entry);
        switch (entry) {
            case ManifestEntry.Directory directory -> Files.createDirectories(path);
            case ManifestEntry.Symlink link ->
                    Files.createSymbolicLink(path, Path.of(link.target()));
            case ManifestEntry.RegularFile file -> {
                Files.copy(source, path);
                DurableFileOps.setPermissions(path, file.permissions());
            }
        }
    }

    private Path resolve(ManifestEntry entry) throws IOException {
        Path directory = byClaim.get(entry.claim());
        if (directory == null) {
            throw new IOException(
                    "claim " + entry.claim() + " has no volume directory on this member");
        }
        return directory.resolve(entry.path());
    }
}
