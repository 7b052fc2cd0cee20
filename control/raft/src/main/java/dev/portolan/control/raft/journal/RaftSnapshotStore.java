package dev.portolan.control.raft.journal;

import dev.portolan.control.raft.RaftMessageCodec;
import dev.portolan.control.raft.RaftSnapshot;
import dev.portolan.control.raft.disk.Disk;
import dev.portolan.control.raft.wire.WireCodec;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Storage for Raft snapshots, one atomically written file each. The newest two are retained.
 * Thread-safe.
 */
final class RaftSnapshotStore {
    private static final Logger LOG = LoggerFactory.getLogger(RaftSnapshotStore.class);
    private static final String SUFFIX = ".snapshot";
    private static final int FORMAT = 1;
    private static final int RETAINED_SNAPSHOTS = 2;
    private static final WireCodec<RaftSnapshot> CODEC =
            new WireCodec<>(
                    "snapshot", RaftMessageCodec::writeSnapshot, RaftMessageCodec::readSnapshot);

    private final Disk disk;

    RaftSnapshotStore(Disk disk) {
        this.disk = disk;
    }

    /** Durably writes a snapshot and deletes the ones that are no longer retained. */
    synchronized void save(RaftSnapshot snapshot) throws IOException {
        file(snapshot.lastIncluded().index() + SUFFIX).write(snapshot);
        List<String> names = fileNames();
        for (String old : names.subList(Math.min(RETAINED_SNAPSHOTS, names.size()), names.size())) {
            disk.delete(old);
        }
        // A crash during an earlier save may have left its temporary file.
        for (String name : disk.listFiles()) {
            if (name.endsWith(SUFFIX + Disk.TEMP_SUFFIX)) {
                disk.delete(name);
            }
        }
    }

    /** Returns the newest intact snapshot. */
    synchronized Optional<RaftSnapshot> newest() throws IOException {
        return readAll().stream().findFirst();
    }

    /** Returns the intact snapshots, newest first. */
    synchronized List<RaftSnapshot> readAll() throws IOException {
        List<RaftSnapshot> intact = new ArrayList<>();
        for (String name : fileNames()) {
            try {
                intact.add(file(name).read());
            } catch (CorruptFileException e) {
                LOG.warn("snapshot={} used=false cause=\"{}\"", name, e.problem());
            }
        }
        return intact;
    }

    private ChecksummedFile<RaftSnapshot> file(String name) {
        return new ChecksummedFile<>(disk, name, "PTLNMARK", FORMAT, CODEC);
    }

    /** Lists the snapshot files, newest first. */
    private List<String> fileNames() throws IOException {
        return disk.listFiles().stream()
                .filter(name -> NumberedFileNames.matches(name, SUFFIX))
                .sorted(Comparator.comparingLong(NumberedFileNames::number).reversed())
                .toList();
    }
}
