package dev.portolan.control.engines;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;

import dev.portolan.control.engines.atomix.AtomixInitialState;
import dev.portolan.control.raft.LogPosition;
import dev.portolan.control.raft.RaftMembership;
import dev.portolan.control.raft.RaftSnapshot;
import dev.portolan.control.raft.disk.DataDirectories;
import dev.portolan.control.raft.journal.NodeDirectory;
import dev.portolan.control.store.FileSnapshotStore;
import dev.portolan.control.store.backup.Backup;
import dev.portolan.control.store.backup.BackupException;
import dev.portolan.control.store.backup.BackupMetadata;
import dev.portolan.control.store.log.LogIndex;
import dev.portolan.control.store.state.FederationState;
import dev.portolan.control.store.state.RestoredState;
import dev.portolan.control.store.state.SnapshotCodec;
import dev.portolan.model.control.NodeAddress;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * Restores a backup into the data directory of the first node of a new control cluster.
 *
 * <p>With the embedded engine, all other nodes must join that node with empty disks. If each
 * restored a file of its own, their logs could match in index and term while their states differ.
 */
public final class BackupRestorer {
    private static final String TEMP_SUFFIX = ".unfinished";

    private BackupRestorer() {}

    /**
     * Creates the data directory ({@link ControlOptions#dataDir}) of a single-node cluster from a
     * backup, atomically and durably. The revision jumps ahead, so that revisions that clients saw
     * after the backup are not issued again.
     *
     * @param directory must be missing or empty
     * @param self the node's name and advertised address
     * @param age the age of the backup, which determines how far the revision jumps; see {@link
     *     RestoredState}
     * @param random the source of the disk ID, by which peers recognize this data directory
     * @return the initial state of the new cluster
     * @throws BackupException if the directory is not empty or cannot be written
     */
    public static FederationState restore(
            Backup backup, Duration age, Path directory, NodeAddress self, RandomGenerator random) {
        FederationState state = RestoredState.from(backup.state(), age);
        create(
                directory,
                target -> writeDataDirectory(backup.metadata(), state, target, self, random));
        return state;
    }

    /**
     * Like {@link #restore}, for one node of the Atomix engine. Its membership is fixed, so every
     * node restores the same backup. They must get the same state at any time, so the revision
     * jumps as far as for the oldest backup.
     */
    public static FederationState restoreToAtomix(Backup backup, Path directory) {
        FederationState state =
                RestoredState.from(backup.state(), ChronoUnit.CENTURIES.getDuration());
        create(
                directory,
                target ->
                        AtomixInitialState.write(
                                target, state.term(), SnapshotCodec.encode(state)));
        return state;
    }

    private interface DirectoryWriter {
        void writeTo(Path directory) throws IOException;
    }

    private static void create(Path directory, DirectoryWriter writer) {
        Path target = directory.toAbsolutePath();
        Path tempDirectory = target.resolveSibling(target.getFileName() + TEMP_SUFFIX);
        try {
            requireEmpty(directory);
            deleteRecursively(tempDirectory);
            writer.writeTo(tempDirectory);
            Files.move(tempDirectory, target, StandardCopyOption.ATOMIC_MOVE);
            DataDirectories.sync(target.getParent());
        } catch (IOException | UncheckedIOException | IllegalStateException e) {
            cleanUpAfterFailure(tempDirectory, e);
            throw new BackupException(
                    "cannot create %s (%s): choose another location"
                            .formatted(directory, e.getMessage()),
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
                        directory
                                + " is not empty: a restore starts a new control cluster. If the"
                                + " old cluster is permanently lost, move this directory away");
            }
        }
    }

    private static void writeDataDirectory(
            BackupMetadata metadata,
            FederationState state,
            Path directory,
            NodeAddress self,
            RandomGenerator random)
            throws IOException {
        LogIndex index = new LogIndex(Math.max(1, metadata.index().value()));
        byte[] snapshotData =
                FileSnapshotStore.writeOffline(
                        directory.resolve(FileSnapshotStore.DIRECTORY_NAME), index, state);
        long term = state.term().value();
        try (NodeDirectory node =
                NodeDirectory.open(
                        directory,
                        metadata.cluster(),
                        self.node(),
                        random,
                        (message, cause) -> {
                            throw new BackupException(message, cause);
                        })) {
            node.hardState().save(term, Optional.empty());
            node.journal()
                    .installSnapshot(
                            new RaftSnapshot(
                                    new LogPosition(index.value(), term),
                                    RaftMembership.initial(List.of(self)),
                                    snapshotData));
        }
    }

    private static void cleanUpAfterFailure(Path tempDirectory, Exception cause) {
        try {
            deleteRecursively(tempDirectory);
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
    }

    private static void deleteRecursively(Path tempDirectory) throws IOException {
        if (Files.exists(tempDirectory)) {
            MoreFiles.deleteRecursively(tempDirectory, RecursiveDeleteOption.ALLOW_INSECURE);
        }
    }
}
