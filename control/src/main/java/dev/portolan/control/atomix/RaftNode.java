package dev.portolan.control.atomix;

import dev.portolan.control.atomix.wire.RaftMessages;
import dev.portolan.control.disk.ConfirmedRecord;
import dev.portolan.control.disk.FatalHandler;
import dev.portolan.control.log.AppliedIndex;
import dev.portolan.control.log.ReplicatedState;
import dev.portolan.control.peer.PeerTransport;

import io.atomix.cluster.MemberId;
import io.atomix.protocols.raft.RaftServer;
import io.atomix.protocols.raft.impl.RaftContext;
import io.atomix.storage.StorageLevel;
import io.atomix.utils.concurrent.ThreadModel;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The Atomix Raft server with its guards: {@link FsyncGuard}, {@link Ballot} and {@link ReadAhead}. Stops the process on errors after which Atomix would continue with corrupt state.
 */
final class RaftNode {
    private static final Logger LOG = LoggerFactory.getLogger(RaftNode.class);
    private static final Duration BULK_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration CLOSING = Duration.ofSeconds(10);
    private static final int THREADS = 2;

    /**
 * The delay before the apply thread waits for a snapshot file. Must be below the ten seconds after which Atomix completes a snapshot and compacts the log.
 */
    private static final Duration BEFORE_COMPACTION = Duration.ofSeconds(5);

    /**
 * Atomix adds entries to a batch until it reaches 32 KiB, so a batch may end with an entry of maximum size.
 */
    private static final int LARGEST_BULK = AtomixOptions.LARGEST_ENTRY + 256 * 1024;

    private final AtomixOptions options;
    private final FatalHandler fatal;
    private final ConfirmedRecord record;
    private final RaftPeers peers;
    private final RaftContext raft;
    private final FsyncGuard fsync;
    private final AppliedIndex applied;
    private final LogType type;
    private volatile boolean closed;

    /**
 * @param record persists the highest index synced to disk
 * @param state receives the committed commands
 * @param applied advanced after each command
 * @throws IOException if the directory cannot be used
 */
    RaftNode(
            AtomixOptions options,
            PeerTransport transport,
            ConfirmedRecord record,
            ReplicatedState state,
            AppliedIndex applied,
            FatalHandler stop)
            throws IOException {
        this.options = options;
        this.record = record;
        this.applied = applied;
        this.fatal =
                (what, cause) -> {
                    if (!closed) {
                        stop.stop(what, cause);
                    }
                };
        CompletableFuture<AppliedLog> service = new CompletableFuture<>();
        this.type = new LogType(service::join);
        this.peers =
                new RaftPeers(
                        transport,
                        new RaftMessages(LogType.entries(), LARGEST_BULK),
                        new Ballot(options.directory().resolve("ballot")),
                        options.timing().election(),
                        BULK_TIMEOUT);
        Path files = options.journal();
        this.raft =
                new RaftContext(
                        "control",
                        MemberId.from(options.self().value()),
                        new StaticMembership(options.selfPeer(), options.peers()),
                        peers,
                        RaftJournal.storage(files, options.segmentBytes()),
                        type,
                        ThreadModel.SHARED_THREAD_POOL.factory("control-log-%d", THREADS, LOG),
                        true);
        this.fsync =
                new FsyncGuard(
                        new RaftJournal(raft.getLogWriter(), new NamesOnDisk(files)),
                        record::raise,
                        fatal);
        service.complete(
                new AppliedLog(
                        state,
                        applied,
                        fsync,
                        raft::getTerm,
                        fatal,
                        task ->
                                raft.getServiceManager()
                                        .executor()
                                        .schedule(BEFORE_COMPACTION, task)));
    }

    /**
 * Returns Atomix's server context. Most of it may be used only on the Raft thread.
 */
    RaftContext raft() {
        return raft;
    }

    FsyncGuard fsync() {
        return fsync;
    }

    /**
 * Returns a handler that ignores errors once this server is closed.
 */
    FatalHandler fatal() {
        return fatal;
    }

    boolean isClosed() {
        return closed;
    }

    /**
 * Installs the guards and checks the stored state. Call before {@link #join}.
 * @param onRole called on the Raft thread
 * @throws IllegalStateException if a guard fails its self-check or the directory belongs to other peers
 */
    void guard(Consumer<RaftServer.Role> onRole) {
        checkGuards();
        checkPeers();
        ReadAhead readAhead = ReadAhead.of(raft);
        peers.guardWith(
                fsync,
                new GuardedAppends.Server(
                        raft.getThreadContext(),
                        () -> raft.getLogWriter().getLastIndex(),
                        this::beforeCut,
                        readAhead::drop));
        raft.setElectionTimeout(options.timing().election());
        raft.setHeartbeatInterval(options.timing().heartbeat());
        raft.addRoleChangeListener(onRole);
    }

    /**
 * Forms or rejoins the Raft cluster in the background.
 */
    void join() {
        Set<MemberId> members =
                options.peers().stream()
                        .map(peer -> MemberId.from(peer.node().value()))
                        .collect(Collectors.toSet());
        var _ =
                raft.getCluster()
                        .bootstrap(members)
                        .whenComplete((done, error) -> {
                            if (error != null) {
                                fatal.stop(
                                        "this node could not join the control cluster",
                                        error);
                            }
                        });
    }

    /**
 * Opens the session for a term that this node has just won. Called and completed on the Raft thread.
 */
    CompletableFuture<LeaderSession> beginLeadership() {
        return LeaderSession.begin(raft, fsync, applied::get, type);
    }

    /**
 * Returns true if the guards are active and the session's first entry is on disk; otherwise reports a fatal error. Called on the Raft thread before a new leader serves requests.
 */
    boolean isGuarded(LeaderSession begun) {
        fsync.beforeApply(begun.term(), raft.getLogWriter().getLastIndex());
        if (peers.isGuarded() && begun.isForced()) {
            return true;
        }
        fatal.stop(
                "the fsync guard is not active: entries could be acknowledged before they are on disk",
                new IllegalStateException(
                        "guarded=" + peers.isGuarded() + " forced=" + begun.isForced()));
        return false;
    }

    /**
 * Marks the server as closed, which suppresses fatal errors.
 * @return true on the first call
 */
    synchronized boolean beginClose() {
        boolean first = !closed;
        closed = true;
        return first;
    }

    /**
 * Stops the server without notifying its peers.
 */
    void close(Runnable onRaftThread) {
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        raft.getThreadContext()
                .execute(() -> {
                    onRaftThread.run();
                    raft.transition(RaftServer.Role.INACTIVE);
                    stopped.complete(null);
                });
        try {
            stopped.get(CLOSING.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("log=closing cause=\"the Raft thread does not respond\"", e);
        }
        raft.close();
    }

    /**
 * Lowers the durable index before a truncation, but never below the commit index. Called on the Raft thread.
 */
    private void beforeCut(long lastKept) {
        record.lower(Math.max(lastKept, raft.getCommitIndex()));
    }

    private void checkGuards() {
        if (raft.getStorage().storageLevel() != StorageLevel.DISK) {
            throw new IllegalStateException(
                    "the journal must use storage level DISK, not " + raft.getStorage().storageLevel());
        }
        long before = fsync.forced();
        fsync.beforeConfirm(raft.getTerm());
        if (fsync.forced() != before + 1) {
            throw new IllegalStateException("self-check failed: the fsync guard did not sync the journal");
        }
        long last = raft.getLogWriter().getLastIndex();
        if (record.confirmed() < last) {
            throw new IllegalStateException(
                    "self-check failed: entry " + last + " was synced, but the recorded durable index is " + record.confirmed());
        }
    }

    private void checkPeers() {
        Set<String> known =
                raft.getCluster().getMembers().stream()
                        .map(member -> member.memberId().id())
                        .collect(Collectors.toSet());
        Set<String> given =
                options.peers().stream()
                        .map(peer -> peer.node().value())
                        .collect(Collectors.toSet());
        if (!known.isEmpty() && !known.equals(given)) {
            throw new IllegalStateException(
                    options.directory() + " belongs to a control cluster of " + known + ", but the settings list " + given + "; configure the peers that it was created with");
        }
    }
}
