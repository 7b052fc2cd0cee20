package dev.portolan.control.store;

import dev.portolan.control.store.log.LogIndex;
import dev.portolan.control.store.log.StateMachinePeers;
import dev.portolan.control.store.snapshot.BackgroundSnapshotWriter;
import dev.portolan.control.store.snapshot.SnapshotClient;
import dev.portolan.control.store.snapshot.SnapshotDirectory;
import dev.portolan.control.store.snapshot.SnapshotException;
import dev.portolan.control.store.snapshot.SnapshotFetcher;
import dev.portolan.control.store.snapshot.SnapshotServer;
import dev.portolan.control.store.state.FederationState;
import dev.portolan.control.store.state.SnapshotCodec;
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
 * Snapshot storage in files in the node's data directory. The Raft snapshot holds only the log
 * index that identifies a file. A node that lacks the file downloads it, or a later one, from its
 * peers.
 */
public final class FileSnapshotStore implements StateSnapshotStore {
    private static final Logger LOG = LoggerFactory.getLogger(FileSnapshotStore.class);

    /** The subdirectory of the data directory that holds the files. */
    public static final String DIRECTORY_NAME = "snapshots";

    /**
     * The first byte of a file reference. Differs from every format byte of {@link SnapshotCodec},
     * because the Atomix engine passes the state of a restored backup inline.
     */
    private static final byte FILE_REFERENCE_TAG = 'F';

    private static final Duration WRITE_TIMEOUT = Duration.ofMinutes(10);
    private static final Duration FETCH_RETRY_DELAY = Duration.ofSeconds(1);

    private final Path directory;
    private final Duration fetchTimeout;
    private volatile StateMachinePeers peers = StateMachinePeers.NONE;
    // Guarded by this. Opened lazily, after the log has locked the data directory.
    private @Nullable Components components;

    private record Components(
            SnapshotDirectory files, BackgroundSnapshotWriter background, SnapshotServer server) {}

    /**
     * @param fetchTimeout the time allowed for finding a peer that can supply a missing file
     */
    public FileSnapshotStore(Path directory, Duration fetchTimeout) {
        this.directory = directory;
        this.fetchTimeout = fetchTimeout;
    }

    @Override
    public byte[] take(LogIndex index, FederationState state) {
        components().background().submit(index, target -> SnapshotCodec.write(state, target));
        return fileReference(index);
    }

    /**
     * Writes a snapshot durably into the directory of a stopped node, and returns the same file
     * reference as {@link #take}.
     */
    public static byte[] writeOffline(Path directory, LogIndex index, FederationState state) {
        SnapshotDirectory.open(directory)
                .write(index, target -> SnapshotCodec.write(state, target));
        return fileReference(index);
    }

    private static byte[] fileReference(LogIndex index) {
        return ByteBuffer.allocate(1 + Long.BYTES)
                .put(FILE_REFERENCE_TAG)
                .putLong(index.value())
                .array();
    }

    @Override
    public void awaitDurable() {
        components().background().awaitWritten(WRITE_TIMEOUT);
    }

    @Override
    public LoadedSnapshot restore(LogIndex index, byte[] snapshotData) {
        Optional<LogIndex> fileIndex = referencedIndex(snapshotData);
        if (fileIndex.isEmpty()) {
            return new LoadedSnapshot(index, SnapshotCodec.decode(snapshotData));
        }
        SnapshotDirectory files = components().files();
        LogIndex availableIndex =
                files.indexes().contains(fileIndex.get())
                        ? fileIndex.get()
                        : fetch(fileIndex.get(), files);
        return read(files, availableIndex);
    }

    /**
     * Reads a snapshot of a stopped node. Unlike {@link #restore}, never contacts peers.
     *
     * @throws SnapshotException if the file is damaged or missing
     */
    public static LoadedSnapshot readOffline(Path directory, byte[] snapshotData) {
        return referencedIndex(snapshotData)
                .map(fileIndex -> read(SnapshotDirectory.inspect(directory), fileIndex))
                .orElseThrow(() ->
                        new SnapshotException("the Raft snapshot names no file in " + directory));
    }

    private static LoadedSnapshot read(SnapshotDirectory files, LogIndex index) {
        return new LoadedSnapshot(index, files.read(index, SnapshotCodec::read));
    }

    /** Returns the index of the referenced file, or empty if the data holds the state inline. */
    private static Optional<LogIndex> referencedIndex(byte[] snapshotData) {
        return snapshotData.length == 0 || snapshotData[0] != FILE_REFERENCE_TAG
                ? Optional.empty()
                : Optional.of(new LogIndex(ByteBuffer.wrap(snapshotData, 1, Long.BYTES).getLong()));
    }

    @Override
    public void setPeers(StateMachinePeers nodes) {
        peers = nodes;
    }

    @Override
    public byte[] handlePeerRequest(byte[] request) {
        return components().server().handle(request);
    }

    @Override
    public synchronized void close() {
        if (components != null) {
            components.background().close();
        }
    }

    private synchronized Components components() {
        if (components == null) {
            SnapshotDirectory files = SnapshotDirectory.open(directory);
            components =
                    new Components(
                            files, new BackgroundSnapshotWriter(files), new SnapshotServer(files));
        }
        return components;
    }

    /** Tries each peer in turn until a download succeeds or the timeout expires. */
    private LogIndex fetch(LogIndex minIndex, SnapshotDirectory files) {
        long deadlineNanos = System.nanoTime() + fetchTimeout.toNanos();
        while (System.nanoTime() - deadlineNanos < 0) {
            for (NodeName node : peers.nodes()) {
                Optional<LogIndex> fetched = fetch(minIndex, files, node);
                if (fetched.isPresent()) {
                    return fetched.get();
                }
            }
            sleepBeforeRetry();
        }
        throw new StoreException(
                StoreException.Reason.UNAVAILABLE,
                "the snapshot at index "
                        + minIndex.value()
                        + " is missing from "
                        + directory
                        + " and could not be fetched from "
                        + peers.nodes()
                        + " within "
                        + fetchTimeout.toSeconds()
                        + " s: check that they run, and that this disk has room");
    }

    private Optional<LogIndex> fetch(LogIndex minIndex, SnapshotDirectory files, NodeName node) {
        try {
            var source = new SnapshotClient(node.value(), request -> peers.query(node, request));
            return new SnapshotFetcher(files).fetch(minIndex, source);
        } catch (SnapshotException | StoreException e) {
            LOG.warn(
                    "snapshot={} fetched=false from={} cause=\"{}\"",
                    minIndex.value(),
                    node,
                    e.getMessage());
            return Optional.empty();
        }
    }

    private static void sleepBeforeRetry() {
        try {
            Thread.sleep(FETCH_RETRY_DELAY);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SnapshotException("interrupted while fetching a snapshot", e);
        }
    }
}
