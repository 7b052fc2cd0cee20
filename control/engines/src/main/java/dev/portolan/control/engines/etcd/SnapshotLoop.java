package dev.portolan.control.engines.etcd;

import dev.portolan.control.raft.disk.FatalHandler;
import dev.portolan.control.store.state.FederationState;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * The thread that bounds the space in etcd. Once the log is as large as the state, the leader
 * writes a snapshot and deletes the log before it.
 *
 * <p>Deleted keys take space until etcd is compacted. A compaction affects all of etcd's clients
 * and ends their slow watches, so the leader asks for one only if etcd holds no key outside the
 * prefix.
 */
final class SnapshotLoop implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotLoop.class);
    private static final long MIN_LOG_BYTES = 8L << 20;
    private static final Duration CONNECTION_WAIT = Duration.ofSeconds(5);

    /** The state at the last entry of a segment. */
    record Candidate(EtcdPosition position, FederationState state) {}

    private final EtcdSession session;
    private final EtcdKeys keys;
    private final BlockingQueue<Candidate> candidates;
    private final BooleanSupplier isLeader;
    private final FatalHandler fatalHandler;
    private final Thread thread =
            Thread.ofPlatform().name("etcd-snapshots").daemon().unstarted(this::run);

    /** The index that a requested snapshot must include; 0 for none. */
    private final AtomicLong requestedIndex = new AtomicLong();

    /** The segment of this node's last attempt at a snapshot. Owned by the thread. */
    private long attemptedSegment;

    private volatile boolean closed;

    SnapshotLoop(
            EtcdSession session,
            EtcdKeys keys,
            BlockingQueue<Candidate> candidates,
            BooleanSupplier isLeader,
            FatalHandler fatalHandler) {
        this.session = session;
        this.keys = keys;
        this.candidates = candidates;
        this.isLeader = isLeader;
        this.fatalHandler = fatalHandler;
    }

    void start() {
        thread.start();
    }

    /** Ends the current segment, and has this node write a snapshot there, whatever its role. */
    void request(Instant now) {
        EtcdPosition position = session.position();
        requestedIndex.set(position.index());
        EntryId id = EntryId.random(position.segment() + 1);
        var entry = new EtcdEntry(id, now, new EtcdEntry.Commands(List.of()));
        try {
            var _ =
                    new StoredLog(session.connection(), keys)
                            .append(position, entry, new EtcdTransaction());
        } catch (EtcdException e) {
            LOG.warn("event=etcd-snapshot-failed cause=\"{}\"", e.reason());
        }
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }

    private void run() {
        try {
            while (!closed) {
                consider(candidates.take());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            if (!closed) {
                fatalHandler.stop("cannot write a snapshot to etcd", e);
            }
        }
    }

    private void consider(Candidate candidate) {
        try {
            if (isLeader.getAsBoolean() || requestedIndex.get() > 0) {
                writeIfDue(session.awaitConnection(CONNECTION_WAIT), candidate);
            }
        } catch (EtcdException e) {
            if (!closed) {
                LOG.warn("event=etcd-snapshot-failed cause=\"{}\"", e.reason());
            }
        }
    }

    private void writeIfDue(EtcdConnection etcd, Candidate candidate) {
        StoredSnapshot snapshots = new StoredSnapshot(etcd, keys);
        StoredSnapshot.Current previous = snapshots.current();
        EtcdPosition position = candidate.position();
        long requested =
                requestedIndex.getAndUpdate(index -> index <= position.index() ? 0 : index);
        boolean isDue =
                requested > 0
                        || isDue(
                                position.segment(),
                                previous.manifest().position().segment(),
                                attemptedSegment,
                                previous.manifest().stateBytes());
        if (!isDue || position.index() <= previous.manifest().index()) {
            return;
        }
        attemptedSegment = position.segment();
        OptionalLong revision = snapshots.replace(previous, position, candidate.state());
        if (revision.isPresent()) {
            boolean compacted = compactIfDedicated(etcd, revision.getAsLong());
            LOG.info(
                    "event=etcd-snapshot index={} revision={} etcd_compacted={}",
                    position.index(),
                    candidate.state().revision(),
                    compacted);
        }
    }

    /**
     * Returns true if the log has grown by the size of the state since the last snapshot or
     * attempt. A failed attempt leaves up to that size in etcd, so retrying at every segment would
     * fill the quota.
     *
     * @param attempted ignored if it lies ahead, as it does after etcd was restored
     */
    static boolean isDue(long segment, long stored, long attempted, long stateBytes) {
        long since = attempted <= segment ? Math.max(stored, attempted) : stored;
        return (segment - since) * EtcdPosition.SEGMENT_BYTES
                >= Math.max(MIN_LOG_BYTES, stateBytes);
    }

    private boolean compactIfDedicated(EtcdConnection etcd, long revision) {
        try {
            if (etcd.firstKey(EtcdKeys.UNBOUNDED, keys.root()).isPresent()
                    || etcd.firstKey(EtcdKeys.endOf(keys.root()), EtcdKeys.UNBOUNDED).isPresent()) {
                return false;
            }
            etcd.compact(revision);
            return true;
        } catch (EtcdException e) {
            if (e.kind() == EtcdException.Kind.DENIED) {
                return false;
            }
            throw e;
        }
    }
}
