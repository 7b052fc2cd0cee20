package dev.portolan.control.engines;

import dev.portolan.control.raft.LogEntry;
import dev.portolan.control.raft.LogPosition;
import dev.portolan.control.raft.RaftSnapshot;
import dev.portolan.control.raft.journal.OfflineJournal;
import dev.portolan.control.store.FileSnapshotStore;
import dev.portolan.control.store.StateSnapshotStore;
import dev.portolan.control.store.backup.Backup;
import dev.portolan.control.store.backup.BackupException;
import dev.portolan.control.store.backup.BackupMetadata;
import dev.portolan.control.store.backup.OfflineLogReplay;
import dev.portolan.control.store.log.LogIndex;
import dev.portolan.control.store.snapshot.SnapshotException;
import dev.portolan.control.store.state.FederationState;
import dev.portolan.control.store.state.StateFormatException;
import dev.portolan.model.control.Term;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Builds a backup from the data directory ({@link ControlOptions#dataDir}) of a stopped control
 * node. Used for disaster recovery after a majority of the nodes is lost.
 */
public final class OfflineBackup {
    private static final Logger LOG = LoggerFactory.getLogger(OfflineBackup.class);

    private OfflineBackup() {}

    /**
     * The data recovered from one node.
     *
     * @param damage the position and cause of the corruption that cut the log short, if any
     */
    public record Recovered(Backup backup, Optional<String> damage) {}

    /** The snapshot from which log replay starts. */
    private record ReplayStart(LogPosition lastIncluded, StateSnapshotStore.LoadedSnapshot state) {}

    /**
     * Loads the node's newest intact snapshot and replays the log after it, up to its end or the
     * first corrupt entry. Leaves the snapshot and the log unchanged.
     *
     * @throws BackupException if the directory holds no node, the node is running, or too little
     *     data is intact
     */
    public static Recovered read(Path directory) {
        try (OfflineJournal nodeFiles = OfflineJournal.open(directory)) {
            ReplayStart start = findReplayStart(directory, nodeFiles);
            OfflineLogReplay replay =
                    new OfflineLogReplay(start.state().state(), start.state().index());
            nodeFiles.forEachEntryAfter(start.lastIncluded(), entry -> apply(entry, replay));
            BackupMetadata metadata =
                    new BackupMetadata(
                            nodeFiles.cluster(),
                            nodeFiles.lastModified(),
                            false,
                            replay.index(),
                            replay.committedIndex(),
                            replay.state().revision(),
                            replay.state().size());
            return new Recovered(new Backup(metadata, replay.state()), nodeFiles.corruption());
        } catch (IOException | IllegalStateException | SnapshotException | StateFormatException e) {
            throw new BackupException(
                    "cannot create a backup from " + directory + ": " + e.getMessage(), e);
        }
    }

    private static ReplayStart findReplayStart(Path directory, OfflineJournal nodeFiles) {
        Optional<SnapshotException> damage = Optional.empty();
        for (RaftSnapshot snapshot : nodeFiles.snapshots()) {
            try {
                return new ReplayStart(
                        snapshot.lastIncluded(),
                        FileSnapshotStore.readOffline(
                                directory.resolve(FileSnapshotStore.DIRECTORY_NAME),
                                snapshot.data()));
            } catch (SnapshotException e) {
                LOG.warn("{} used=false cause=\"{}\"", snapshot, e.getMessage());
                damage = Optional.of(e);
            }
        }
        if (damage.isPresent()) {
            throw damage.get();
        }
        return new ReplayStart(
                LogPosition.START,
                new StateSnapshotStore.LoadedSnapshot(LogIndex.NONE, FederationState.empty()));
    }

    private static void apply(LogEntry entry, OfflineLogReplay replay) {
        if (entry.kind() == LogEntry.Kind.COMMAND) {
            replay.apply(new LogIndex(entry.index()), new Term(entry.term()), entry.payload());
        }
    }
}
