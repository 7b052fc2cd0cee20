package dev.portolan.control;

import dev.portolan.control.log.LogIndex;
import dev.portolan.control.log.Others;
import dev.portolan.control.snapshot.BackgroundSnapshots;
import dev.portolan.control.snapshot.RemoteSnapshots;
import dev.portolan.control.snapshot.SnapshotException;
import dev.portolan.control.snapshot.SnapshotFetch;
import dev.portolan.control.snapshot.SnapshotFiles;
import dev.portolan.control.snapshot.SnapshotServer;
import dev.portolan.control.state.FederationState;
import dev.portolan.control.state.SnapshotCodec;
import dev.portolan.model.control.NodeName;
import dev.portolan.model.resource.StoreException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * Snapshot storage in files in the node's data directory. The Raft snapshot holds only the log index that identifies a file. A node that lacks the file downloads it, or a later one, from its peers.
 */
final class FileSnapshots implements StateSnapshots {
    private static final Logger LOG = LoggerFactory.getLogger(FileSnapshots.class);

    /**
 * The subdirectory of the data directory that holds the files.
 */
    static final String FOLDER = "snapshots";

    /**
 * The first byte of a file reference. Differs from every format byte of {@link SnapshotCodec}, because older logs store the encoded state inline.
 */
    private static final byte IN_A_FILE = 'F';

    private static final Duration WRITING = Duration.ofMinutes(10);
    private static final Duration ASK_AGAIN = Duration.ofSeconds(1);

    private final Path folder;
    private final Duration fetching;
    private volatile Others others = Others.NONE;
    // Guarded by this. Opened lazily, after the log has locked the data directory.
    private @Nullable Opened opened;

    private record Opened(
            SnapshotFiles files, BackgroundSnapshots background, SnapshotServer server) {}

    /**
 * @param fetching the time allowed for finding a peer that can supply a missing file
 */
    FileSnapshots(Path folder, Duration fetching) {
        this.folder = folder;
        this.fetching = fetching;
    }

    @Override
    public byte[] take(LogIndex index, FederationState state) {
        opened().background().begin(index, target -> SnapshotCodec.write(state, target));
        return inAFile(index);
    }

    /**
 * Writes a snapshot durably into the directory of a stopped node, and returns the same file reference as {@link #take}.
 */
    static byte[] place(Path folder, LogIndex index, FederationState state) {
        SnapshotFiles.in(folder).write(index, target -> SnapshotCodec.write(state, target));
        return inAFile(index);
    }

    private static byte[] inAFile(LogIndex index) {
        return ByteBuffer.allocate(1 + Long.BYTES).put(IN_A_FILE).putLong(index.value()).array();
    }

    @Override
    public void awaitTaken() {
        opened().background().awaitWritten(WRITING);
    }

    @Override
    public Restored restore(LogIndex index, byte[] taken) {
        Optional<LogIndex> named = named(taken);
        if (named.isEmpty()) {
            return new Restored(index, SnapshotCodec.decode(taken));
        }
        SnapshotFiles files = opened().files();
        LogIndex found =
                files.indexes().contains(named.get()) ? named.get() : fetch(named.get(), files);
        return read(files, found);
    }

    /**
 * Reads a snapshot of a stopped node. Unlike {@link #restore}, never contacts peers.
 * @throws SnapshotException if the file is damaged or missing
 */
    static Restored read(Path folder, LogIndex index, byte[] taken) {
        return named(taken)
                .map(named -> read(SnapshotFiles.in(folder), named))
                .orElseGet(() -> new Restored(index, SnapshotCodec.decode(taken)));
    }

    private static Restored read(SnapshotFiles files, LogIndex index) {
        return new Restored(index, files.read(index, SnapshotCodec::read));
    }

    /**
 * Returns the index of the referenced file, or empty if the data holds the state inline.
 */
    private static Optional<LogIndex> named(byte[] taken) {
        return taken.length == 0 || taken[0] != IN_A_FILE
                ? Optional.empty()
                : Optional.of(new LogIndex(ByteBuffer.wrap(taken, 1, Long.BYTES).getLong()));
    }

    @Override
    public void meet(Others nodes) {
        others = nodes;
    }

    @Override
    public byte[] answer(byte[] question) {
        return opened().server().answer(question);
    }

    @Override
    public synchronized void close() {
        if (opened != null) {
            opened.background().close();
        }
    }

    private synchronized Opened opened() {
        if (opened == null) {
            SnapshotFiles files = SnapshotFiles.in(folder);
            opened = new Opened(files, new BackgroundSnapshots(files), new SnapshotServer(files));
        }
        return opened;
    }

    /**
 * Tries each peer in turn until a download succeeds or the timeout expires.
 */
    private LogIndex fetch(LogIndex atLeast, SnapshotFiles files) {
        long end = System.nanoTime() + fetching.toNanos();
        while (System.nanoTime() < end) {
            for (NodeName node : others.nodes()) {
                Optional<LogIndex> fetched = fetch(atLeast, files, node);
                if (fetched.isPresent()) {
                    return fetched.get();
                }
            }
            pause();
        }
        throw new SnapshotException(
                "the snapshot at index " + atLeast.value() + " is missing from " + folder + " and could not be fetched from " + others.nodes() + " within " + fetching.toSeconds() + " s: start the other nodes, then restart this one");
    }

    private Optional<LogIndex> fetch(LogIndex atLeast, SnapshotFiles files, NodeName node) {
        try {
            return new SnapshotFetch(files)
                    .fetch(
                            atLeast,
                            new RemoteSnapshots(
                                    node.value(), question -> others.ask(node, question)));
        } catch (SnapshotException | StoreException e) {
            LOG.warn(
                    "snapshot={} fetched=false from={} cause=\"{}\"",
                    atLeast.value(),
                    node,
                    e.getMessage());
            return Optional.empty();
        }
    }

    private static void pause() {
        try {
            Thread.sleep(ASK_AGAIN);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SnapshotException("interrupted while fetching a snapshot", e);
        }
    }
}
