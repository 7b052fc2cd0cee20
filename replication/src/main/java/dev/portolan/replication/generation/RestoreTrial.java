package dev.portolan.replication.generation;

import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.linux.Descriptor;
import dev.portolan.replication.linux.ErrnoException;
import dev.portolan.replication.linux.FileStatus;
import dev.portolan.replication.linux.FileType;
import dev.portolan.replication.linux.Inode;
import dev.portolan.replication.linux.OpenDirectory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A sample of a generation's metadata, which shows whether a file system would accept a restore
 * without changing its content. Safe on a volume that is in use. Use an instance on one thread.
 */
public final class RestoreTrial {
    /** The name is fixed, so that the next trial removes what a crash has left. */
    private static final String NAME = ".portolan-trial-restore";

    /** The most owners, and the most attribute names, that are tried for one claim. */
    private static final int MAX_DISTINCT = 32;

    private final Map<String, List<FileMetadata>> samplesByClaim = new HashMap<>();

    private RestoreTrial() {}

    /** Samples the first entry with each owner, and the first with each attribute name. */
    static RestoreTrial sample(ManifestReader entries) throws IOException {
        var trial = new RestoreTrial();
        Set<List<Integer>> owners = new HashSet<>();
        Set<String> attributes = new HashSet<>();
        long attributeBytes = 0;
        String claim = "";
        while (entries.next()) {
            if (entries.path().depth() == 0) {
                claim = entries.path().name();
                owners.clear();
                attributes.clear();
            }
            FileMetadata metadata = entries.entry().metadata();
            if (metadata.equals(FileMetadata.none(metadata.type()))) {
                continue;
            }
            boolean newOwner =
                    owners.size() < MAX_DISTINCT
                            && owners.add(List.of(metadata.uid(), metadata.gid()));
            boolean newAttribute =
                    attributes.size() < MAX_DISTINCT
                            && attributes.addAll(metadata.attributes().keySet());
            if ((newOwner || newAttribute)
                    && attributeBytes < GenerationLimits.MAX_ATTRIBUTE_BYTES) {
                attributeBytes +=
                        metadata.attributes().entrySet().stream()
                                .mapToInt(each -> each.getKey().length() + each.getValue().length())
                                .sum();
                trial.samplesByClaim.computeIfAbsent(claim, _ -> new ArrayList<>()).add(metadata);
            }
        }
        return trial;
    }

    /**
     * Tries one claim's sample in a file system, and returns the reason why a restore would fail.
     *
     * @param checkpoint runs before each step, and throws to end the trial
     * @throws ReplicationException if the trial is inconclusive
     */
    public Optional<String> run(
            String claim, Path volume, boolean skipOwners, Runnable checkpoint) {
        try (Inode root = Inode.ofTrusted(volume);
                OpenDirectory directory = root.openDirectory()) {
            for (FileMetadata metadata : samplesByClaim.getOrDefault(claim, List.of())) {
                checkpoint.run();
                apply(metadata, directory, skipOwners);
            }
            checkEmptiable(directory, 0, checkpoint);
            return Optional.empty();
        } catch (IOException e) {
            if (ErrnoException.isOutOfSpace(e)) {
                throw new ReplicationException("the volume is full, until a restore empties it", e);
            }
            // The path of a temporary volume differs in each trial, and means nothing to a user.
            return Optional.of(String.valueOf(e.getMessage()).replace(volume.toString(), claim));
        }
    }

    private static void apply(FileMetadata metadata, OpenDirectory parent, boolean skipOwners)
            throws IOException {
        removeTemporary(parent);
        // Only a directory accepts a default ACL.
        try (Descriptor temporary =
                metadata.type() == FileType.DIRECTORY
                        ? parent.createDirectory(NAME)
                        : parent.createFile(NAME)) {
            metadata.applyTo(temporary, skipOwners);
        } finally {
            removeTemporary(parent);
        }
    }

    private static void removeTemporary(OpenDirectory parent) throws IOException {
        FileStatus status = parent.status(NAME);
        if (status != null) {
            parent.delete(NAME, status.type());
        }
    }

    /** Walks the tree as {@link VolumeRestorer} does when it empties a volume. */
    private static void checkEmptiable(OpenDirectory directory, int depth, Runnable checkpoint)
            throws IOException {
        if (depth > GenerationLimits.MAX_DEPTH) {
            throw new IOException(
                    "cannot empty the volume: it has more than "
                            + GenerationLimits.MAX_DEPTH
                            + " levels");
        }
        for (String name : directory.list(GenerationLimits.MAX_NAME_HEAP_BYTES)) {
            checkpoint.run();
            try (Inode inode = directory.find(name)) {
                if (inode == null || (depth == 0 && name.equals(VolumeScanner.LOST_AND_FOUND))) {
                    continue;
                }
                FileStatus status = inode.status();
                if (status.isMountPoint()) {
                    throw new IOException(
                            "cannot empty the volume: " + inode + " is a mount point");
                }
                if (status.type() == FileType.DIRECTORY) {
                    try (OpenDirectory child = inode.openDirectory()) {
                        checkEmptiable(child, depth + 1, checkpoint);
                    }
                }
            }
        }
    }
}
