package dev.portolan.control;

import dev.portolan.control.backup.Backup;
import dev.portolan.control.backup.BackupException;
import dev.portolan.control.backup.BackupLabel;
import dev.portolan.control.disk.Directories;
import dev.portolan.control.journal.NodeDirectory;
import dev.portolan.control.log.LogIndex;
import dev.portolan.control.raft.Members;
import dev.portolan.control.raft.Position;
import dev.portolan.control.raft.Snapshot;
import dev.portolan.control.state.FederationState;
import dev.portolan.control.state.Restored;
import dev.portolan.model.control.NodeAddress;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Restores a backup into the data directory of the first node of a new control cluster.
 * 
 * <p>All other nodes must join that node with empty disks. If each restored a file of its own, their logs could match in index and term while their states differ.
 */
public final class FirstNode {
    private static final String UNFINISHED = ".unfinished";

    private FirstNode() {}

    /**
 * Creates the data directory ({@link ControlOptions#dataDir}) of a single-node cluster from a backup, atomically and durably.
 * @param directory must be missing or empty
 * @param self the node's name and advertised address
 * @param age the age of the backup, which determines how far the revision jumps; see {@link Restored}
 * @param random the source of the new disk ID
 * @return the initial state of the new cluster
 * @throws BackupException if the directory is not empty or cannot be written
 */
    public static FederationState restore(
            Backup backup, Duration age, Path directory, NodeAddress self, RandomGenerator random) {
        Path whole = directory.toAbsolutePath();
        Path unfinished = whole.resolveSibling(whole.getFileName() + UNFINISHED);
        try {
            requireEmpty(directory);
            delete(unfinished);
            FederationState state = Restored.from(backup.state(), age);
            write(backup.label(), state, unfinished, self, random);
            Files.move(unfinished, whole, StandardCopyOption.ATOMIC_MOVE);
            Directories.force(whole.getParent());
            return state;
        } catch (IOException | UncheckedIOException | IllegalStateException e) {
            clear(unfinished, e);
            throw new BackupException(
                    "cannot create " + directory + " (" + e.getMessage() + "): choose another location",
                    e);
        }
    }

    private static void requireEmpty(Path directory) throws IOException {
        if (!Files.exists(directory)) {
            return;
        }
        try (Stream<Path> files = Files.list(directory)) {
            if (files.findAny().isPresent()) {
                throw new BackupException(
                        directory + " is not empty: a restore starts a new control cluster. If the old cluster is permanently lost, move this directory away");
            }
        }
    }

    private static void write(
            BackupLabel label,
            FederationState state,
            Path directory,
            NodeAddress self,
            RandomGenerator random)
            throws IOException {
        LogIndex index = new LogIndex(Math.max(1, label.index().value()));
        byte[] placed = FileSnapshots.place(directory.resolve(FileSnapshots.FOLDER), index, state);
        long term = state.term().value();
        try (NodeDirectory node =
                NodeDirectory.open(
                        directory,
                        label.cluster(),
                        self.node(),
                        random,
                        (what, cause) -> {
                            throw new BackupException(what, cause);
                        })) {
            node.ballots().record(term, Optional.empty());
            node.journal()
                    .restart(
                            new Snapshot(
                                    new Position(index.value(), term),
                                    Members.founding(List.of(self)),
                                    placed));
        }
    }

    private static void clear(Path unfinished, Exception cause) {
        try {
            delete(unfinished);
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
    }

    private static void delete(Path unfinished) throws IOException {
        if (!Files.exists(unfinished)) {
            return;
        }
        try (Stream<Path> files = Files.walk(unfinished)) {
            for (Path file : files.toList().reversed()) {
                Files.delete(file);
            }
        }
    }
}
