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
 * The live directories of a group's claims, which its pods write. Scans them, copies them into a snapshot, and restores them from one. Not thread-safe; the caller must keep pods from writing meanwhile.
 */
final class VolumeFolders {
    private final TreeMap<String, Path> byClaim;

    VolumeFolders(Map<String, Path> byClaim) {
        this.byClaim = new TreeMap<>(byClaim);
    }

    /**
 * Returns manifest entries for the current content.
 */
    List<Entry> read() throws IOException {
        List<Entry> entries = new ArrayList<>();
        for (var folder : byClaim.entrySet()) {
            entries.addAll(
                    FolderReader.read(folder.getKey(), folder.getValue(), FolderReader.NOWHERE));
        }
        return entries;
    }

    /**
 * Copies each volume to a subdirectory of {@code content} named after its claim.
 * @return the manifest entries of the copy
 */
    List<Entry> copyTo(Path content) throws IOException {
        List<Entry> entries = new ArrayList<>();
        for (var folder : byClaim.entrySet()) {
            Path target = content.resolve(folder.getKey());
            Files.createDirectories(target);
            entries.addAll(
                    FolderReader.read(
                            folder.getKey(),
                            folder.getValue(),
                            path -> {
                                Path file = target.resolve(path);
                                Files.createDirectories(Disk.parent(file));
                                return Files.newOutputStream(file);
                            }));
        }
        return entries;
    }

    /**
 * Durably replaces the volumes' content with the given entries. Safe to repeat after an interruption.
 * @param generation the directory that holds the snapshot
 */
    void putBack(List<Entry> entries, Path generation) throws IOException {
        for (Path folder : byClaim.values()) {
            Disk.empty(folder);
        }
        for (Entry entry : entries) {
            putBack(entry, GenerationFolders.place(generation, entry));
        }
        for (Path folder : byClaim.values()) {
            Disk.syncTree(folder, Set.of());
        }
        // Set directory modes last and children first, because a mode may forbid writing.
        for (Entry entry : entries.reversed()) {
            if (entry instanceof Entry.Folder inner) {
                Disk.permitFolder(place(entry), inner.permissions());
            }
        }
    }

    private void putBack(Entry entry, Path from) throws IOException {
        Path path = place(entry);
        switch (entry) {
            case Entry.Folder folder -> Files.createDirectories(path);
            case Entry.Link link -> Files.createSymbolicLink(path, Path.of(link.target()));
            case Entry.Content file -> {
                Files.copy(from, path);
                Disk.permit(path, file.permissions());
            }
        }
    }

    private Path place(Entry entry) throws IOException {
        Path folder = byClaim.get(entry.claim());
        if (folder == null) {
            throw new IOException("claim " + entry.claim() + " has no volume directory on this member");
        }
        return folder.resolve(entry.path());
    }
}
