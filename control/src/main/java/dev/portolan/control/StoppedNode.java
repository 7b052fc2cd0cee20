package dev.portolan.control;

import dev.portolan.control.backup.Backup;
import dev.portolan.control.backup.BackupException;
import dev.portolan.control.backup.BackupLabel;
import dev.portolan.control.backup.Replay;
import dev.portolan.control.journal.Remains;
import dev.portolan.control.log.LogIndex;
import dev.portolan.control.raft.Entry;
import dev.portolan.control.raft.Position;
import dev.portolan.control.raft.Snapshot;
import dev.portolan.control.snapshot.SnapshotException;
import dev.portolan.control.state.FederationState;
import dev.portolan.control.state.FormatException;
import dev.portolan.model.control.Term;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Builds a backup from the data directory ({@link ControlOptions#dataDir}) of a stopped control node. Used for disaster recovery after a majority of the nodes is lost.
 */
public final class StoppedNode {
    private static final Logger LOG = LoggerFactory.getLogger(StoppedNode.class);

    private StoppedNode() {}

    /**
 * The data recovered from one node.
 * @param damage the position and cause of the corruption that cut the log short, if any
 */
    public record Left(Backup backup, Optional<String> damage) {}

    /**
 * The snapshot from which log replay starts.
 */
    private record Start(Position covered, StateSnapshots.Restored state) {}

    /**
 * Loads the node's newest intact snapshot and replays the log after it, up to its end or the first corrupt entry. Leaves the snapshot and the log unchanged.
 * @throws BackupException if the directory holds no node, the node is running, or too little data is intact
 */
    public static Left read(Path directory) {
        try (Remains remains = Remains.open(directory)) {
            Start start = start(directory, remains);
            Replay replay = new Replay(start.state().state(), start.state().index());
            remains.readBehind(start.covered(), entry -> apply(entry, replay));
            BackupLabel label =
                    new BackupLabel(
                            remains.cluster(),
                            remains.written(),
                            false,
                            replay.index(),
                            replay.confirmed(),
                            replay.state().revision(),
                            replay.state().size());
            return new Left(new Backup(label, replay.state()), remains.damage());
        } catch (IOException | IllegalStateException | SnapshotException | FormatException e) {
            throw new BackupException("cannot create a backup from " + directory + ": " + e.getMessage(), e);
        }
    }

    private static Start start(Path directory, Remains remains) {
        Optional<SnapshotException> damage = Optional.empty();
        for (Snapshot snapshot : remains.snapshots()) {
            try {
                return new Start(
                        snapshot.last(),
                        FileSnapshots.read(
                                directory.resolve(FileSnapshots.FOLDER),
                                new LogIndex(snapshot.last().index()),
                                snapshot.state()));
            } catch (SnapshotException e) {
                LOG.warn("{} used=false cause=\"{}\"", snapshot, e.getMessage());
                damage = Optional.of(e);
            }
        }
        if (damage.isPresent()) {
            throw damage.get();
        }
        return new Start(
                Position.START,
                new StateSnapshots.Restored(LogIndex.NONE, FederationState.empty()));
    }

    private static void apply(Entry entry, Replay replay) {
        if (entry.kind() == Entry.Kind.COMMAND) {
            replay.apply(new LogIndex(entry.index()), new Term(entry.term()), entry.payload());
        }
    }
}
