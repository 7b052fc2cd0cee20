package dev.portolan.control.engines.etcd;

import dev.portolan.control.engines.leader.ReadIndexBatcher;
import dev.portolan.control.raft.disk.FatalHandler;
import dev.portolan.control.store.StateMachineReplica;
import dev.portolan.control.store.log.DurableLog;
import dev.portolan.control.store.log.LogIndex;
import dev.portolan.control.store.state.StateFormatException;
import dev.portolan.model.control.ControlCluster;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoreException.Reason;

import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The command log in etcd. Every node appends for itself and applies what it watches; the leader
 * matters only to the control loops and for snapshots. Nodes keep nothing on disk.
 *
 * <p>The commands of one group commit share a {@link LogIndex}. Indexes, unlike revisions and
 * terms, go back if etcd is restored. See docs/decisions/0020-etcd-engine.md.
 */
public final class EtcdCommandLog implements DurableLog {
    private final EtcdNodeOptions options;
    private final EtcdSession session;
    private final LogFollower follower;
    private final GroupCommitWriter writer;
    private final LeaseElection election;
    private final SnapshotLoop snapshots;
    private final LogIndex loadedIndex;
    private final ReadIndexBatcher reads =
            new ReadIndexBatcher(() ->
                    CompletableFuture.supplyAsync(
                            this::catchUpWithHead, Thread::startVirtualThread));
    private volatile boolean closed;

    private EtcdCommandLog(
            EtcdNodeOptions options, StateMachineReplica stateMachine, FatalHandler fatalHandler) {
        this.options = options;
        // Only the newest candidate waits while a snapshot is being written.
        BlockingQueue<SnapshotLoop.Candidate> candidates = new ArrayBlockingQueue<>(1);
        var synchronizer =
                new LogSynchronizer(
                        options,
                        stateMachine,
                        (position, state) -> {
                            candidates.clear();
                            candidates.add(new SnapshotLoop.Candidate(position, state));
                        });
        var endpoints = new EtcdEndpoints(options.etcd(), options.leaseDuration());
        endpoints.prefer(options.firstEndpoint());
        this.session =
                endpoints.connectPatiently(etcd -> {
                    synchronizer.synchronize(etcd);
                    return new EtcdSession(etcd, synchronizer.position());
                });
        this.loadedIndex = appliedIndex();
        this.election = new LeaseElection(options, session, endpoints, fatalHandler);
        this.follower =
                new LogFollower(
                        endpoints,
                        options.keys(),
                        synchronizer,
                        session,
                        election::checkTerm,
                        fatalHandler);
        this.writer = new GroupCommitWriter(session, options.keys(), options.clock(), fatalHandler);
        this.snapshots =
                new SnapshotLoop(
                        session,
                        options.keys(),
                        candidates,
                        () -> leadership().leaderTerm().isPresent(),
                        fatalHandler);
    }

    /**
     * Connects to etcd, sets up the prefix if it is unused, and loads the state.
     *
     * @param fatalHandler called if this node can no longer follow the log; must end the process
     * @throws IllegalStateException if etcd is unreachable or must not be used; the message says
     *     what to do
     */
    public static EtcdCommandLog start(
            EtcdNodeOptions options, StateMachineReplica stateMachine, FatalHandler fatalHandler) {
        EtcdCommandLog log;
        try {
            log = new EtcdCommandLog(options, stateMachine, fatalHandler);
        } catch (StateFormatException e) {
            throw new IllegalStateException(
                    "cannot load the state under the etcd prefix "
                            + options.etcd().prefix()
                            + ": "
                            + e.getMessage(),
                    e);
        }
        try {
            log.follower.start();
            log.election.start();
            log.writer.start();
            log.snapshots.start();
            return log;
        } catch (RuntimeException e) {
            log.close();
            throw e;
        }
    }

    public ControlCluster cluster() {
        return new EtcdControlCluster(options, session, election::lastSeen);
    }

    @Override
    public LogIndex propose(byte[] command, Duration timeout) {
        return writer.propose(command, timeout);
    }

    /** Reads the head from a quorum of etcd, and waits until this node has applied it. */
    @Override
    public LogIndex readIndex(Duration timeout) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (!closed) {
            try {
                return new LogIndex(
                        reads.readIndex()
                                .get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS));
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof EtcdException cause)) {
                    throw new IllegalStateException("cannot read the head of the log", e);
                }
                if (cause.kind() == EtcdException.Kind.DENIED
                        || System.nanoTime() - deadlineNanos >= 0) {
                    throw new StoreException(Reason.UNAVAILABLE, cause.reason(), cause);
                }
            } catch (TimeoutException e) {
                throw new StoreException(
                        Reason.UNAVAILABLE,
                        session.connection().isOpen()
                                ? "etcd did not confirm the read in time"
                                : session.outage(),
                        e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new StoreException(
                        Reason.UNAVAILABLE, "interrupted while waiting for etcd", e);
            }
        }
        throw new StoreException(Reason.CLOSED, "the log is closed");
    }

    private LogIndex appliedIndex() {
        return new LogIndex(session.position().index());
    }

    @Override
    public Leadership leadership() {
        return election.leadership();
    }

    @Override
    public CompletableFuture<LogIndex> whenReplayed() {
        return CompletableFuture.completedFuture(loadedIndex);
    }

    @Override
    public void compact() {
        Thread.startVirtualThread(() -> snapshots.request(options.clock().instant()));
    }

    /** Returns the number of etcd transactions that carried this node's commands. */
    @Override
    public long syncCount() {
        return writer.commitCount();
    }

    /**
     * Removes this node from {@link ControlCluster#knownNodeNames}. As after a crash, its short
     * lease, and any leadership, last until they expire.
     */
    @Override
    public void close() {
        closed = true;
        election.close();
        snapshots.close();
        writer.close();
        follower.close();
    }

    private long catchUpWithHead() {
        EtcdConnection etcd = session.awaitConnection(EtcdEndpoints.RETRY_DELAY);
        EtcdPosition applied = session.position();
        StoredLog.Head head = new StoredLog(etcd, options.keys()).head();
        if (head.index() <= applied.index() && !head.entry().equals(applied.entry())) {
            throw etcd.fail(EtcdException.unavailable("etcd no longer has this node's last entry"));
        }
        session.awaitApplied(etcd, head.index(), options.leaseDuration());
        return head.index();
    }
}
