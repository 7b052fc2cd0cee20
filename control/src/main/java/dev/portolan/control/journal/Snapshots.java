package dev.portolan.control.journal;

import dev.portolan.control.disk.Disk;
import dev.portolan.control.peer.WireCodec;
import dev.portolan.control.peer.WireReader;
import dev.portolan.control.peer.WireWriter;
import dev.portolan.control.raft.Members;
import dev.portolan.control.raft.Position;
import dev.portolan.control.raft.Snapshot;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Storage for Raft snapshots, one atomically written file each. The newest two are retained. Thread-safe.
 */
final class Snapshots {
    private static final Logger LOG = LoggerFactory.getLogger(Snapshots.class);
    private static final String SUFFIX = ".snapshot";
    private static final int FORMAT = 1;
    private static final int KEPT = 2;
    private static final WireCodec<Snapshot> CODEC =
            new WireCodec<>("snapshot", Snapshots::write, Snapshots::read);

    private final Disk disk;

    Snapshots(Disk disk) {
        this.disk = disk;
    }

    /**
 * Durably writes a snapshot and deletes the ones that are no longer retained.
 */
    synchronized void save(Snapshot snapshot) throws IOException {
        file(snapshot.last().index() + SUFFIX).write(snapshot);
        List<String> names = names();
        for (String old : names.subList(Math.min(KEPT, names.size()), names.size())) {
            disk.delete(old);
        }
    }

    /**
 * Returns the newest intact snapshot.
 */
    synchronized Optional<Snapshot> newest() throws IOException {
        return all().stream().findFirst();
    }

    /**
 * Returns the intact snapshots, newest first.
 */
    synchronized List<Snapshot> all() throws IOException {
        List<Snapshot> whole = new ArrayList<>();
        for (String name : names()) {
            try {
                whole.add(file(name).read());
            } catch (DamagedException e) {
                LOG.warn("snapshot={} used=false cause=\"{}\"", name, e.found());
            }
        }
        return whole;
    }

    private SealedFile<Snapshot> file(String name) {
        return new SealedFile<>(disk, name, "PTLNMARK", FORMAT, CODEC);
    }

    /**
 * Lists the snapshot files, newest first.
 */
    private List<String> names() throws IOException {
        return disk.names().stream()
                .filter(name -> Numbered.is(name, SUFFIX))
                .sorted(Comparator.comparingLong(Numbered::number).reversed())
                .toList();
    }

    private static void write(WireWriter out, Snapshot snapshot) {
        out.number(snapshot.last().index());
        out.number(snapshot.last().term());
        out.bytes(Members.CODEC.encode(snapshot.members()));
        out.bytes(snapshot.state());
    }

    private static Snapshot read(WireReader in) {
        Position last = new Position(in.natural(), in.natural());
        return new Snapshot(last, Members.CODEC.decode(in.bytes()), in.bytes());
    }
}
