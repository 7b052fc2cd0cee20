package dev.portolan.replication.generation;

import dev.portolan.model.volume.Divergence;
import dev.portolan.model.volume.Epoch;
import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.linux.FileStatus;
import dev.portolan.replication.linux.FileType;
import dev.portolan.replication.linux.Inode;
import dev.portolan.replication.linux.OpenDirectory;
import dev.portolan.replication.pages.NamespaceShares;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lists and discards the directories in which {@link GenerationStore#preserveDivergence} has saved
 * a group's unreplicated writes. They count towards the namespace's share of the disk. One thread
 * updates; any thread may read.
 */
public final class DivergenceDirectories {
    private static final Logger LOG = LoggerFactory.getLogger(DivergenceDirectories.class);
    private static final Pattern NAME = Pattern.compile("divergence-e([0-9]{1,18})");

    private record Measured(Divergence divergence, long allocatedBytes) {}

    private final Path root;
    private final NamespaceShares.Account disk;
    private volatile List<Measured> retained = List.of();

    /**
     * @param root the directory of the group's {@link GenerationStore}
     */
    public DivergenceDirectories(Path root, NamespaceShares.Account disk) {
        this.root = root.toAbsolutePath();
        this.disk = disk;
    }

    /** Returns the directories that the last {@link #update} found, oldest first. */
    public List<Divergence> retained() {
        return retained.stream().map(Measured::divergence).toList();
    }

    /**
     * Deletes the directories of the given epochs, and lists the others. A directory never changes,
     * so it is measured only once.
     *
     * @throws ReplicationException if a directory cannot be listed or deleted
     */
    public void update(List<Epoch> discard) {
        List<Measured> found = new ArrayList<>();
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(root, "divergence-e*")) {
            for (Path directory : entries) {
                Matcher name = NAME.matcher(directory.getFileName().toString());
                if (name.matches()) {
                    var epoch = new Epoch(Long.parseLong(name.group(1)));
                    if (discard.contains(epoch)) {
                        delete(directory);
                    } else {
                        found.add(describe(epoch, directory.resolve("content")));
                    }
                }
            }
        } catch (IOException e) {
            throw new ReplicationException("cannot list or discard the divergences in " + root, e);
        }
        found.sort(Comparator.comparing(measured -> measured.divergence().epoch()));
        retained = List.copyOf(found);
        disk.set(found.stream().mapToLong(Measured::allocatedBytes).sum());
    }

    /**
     * Renames first, so that a crash leaves no partial copy. The store removes staging directories.
     */
    private void delete(Path directory) throws IOException {
        Path staging = root.resolve("staging-discarded-" + directory.getFileName());
        Files.move(directory, staging, StandardCopyOption.ATOMIC_MOVE);
        DurableFileOps.sync(root);
        DurableFileOps.deleteRecursively(staging);
        LOG.info("event=divergence-discarded folder={}", directory);
    }

    private Measured describe(Epoch epoch, Path content) {
        return retained.stream()
                .filter(known -> known.divergence().epoch().equals(epoch))
                .findFirst()
                .orElseGet(() -> measure(epoch, content));
    }

    /** Counts what can be walked, because a failure must not hide that the directory exists. */
    private static Measured measure(Epoch epoch, Path content) {
        var size = new TreeSize();
        try (Inode inode = Inode.ofTrusted(content);
                OpenDirectory directory = inode.openDirectory()) {
            size.add(directory);
        } catch (IOException e) {
            LOG.warn(
                    "event=divergence-not-measured folder={} reason=\"{}\"",
                    content,
                    e.getMessage());
        }
        return new Measured(
                new Divergence(epoch, size.fileBytes, content.toString()), size.allocatedBytes);
    }

    /** Walks by descriptors, because a tenant's names need not be UTF-8 or fit into a path. */
    private static final class TreeSize {
        private long fileBytes;
        private long allocatedBytes;

        void add(OpenDirectory directory) throws IOException {
            for (String name : directory.list(GenerationLimits.MAX_NAME_HEAP_BYTES)) {
                FileStatus status = directory.status(name);
                if (status == null) {
                    continue;
                }
                allocatedBytes += status.allocatedBytes();
                if (status.type() == FileType.REGULAR) {
                    fileBytes += status.sizeBytes();
                } else if (status.type() == FileType.DIRECTORY) {
                    try (OpenDirectory child = directory.openDirectory(name)) {
                        add(child);
                    }
                }
            }
        }
    }
}
