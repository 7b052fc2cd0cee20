package dev.portolan.control.engines.atomix;

import dev.portolan.control.engines.atomix.wire.AtomixRpcs;
import dev.portolan.control.engines.leader.AppliedIndex;
import dev.portolan.control.raft.disk.DurableIndexFile;
import dev.portolan.control.raft.disk.FatalHandler;
import dev.portolan.control.raft.peer.PeerTransport;
import dev.portolan.control.store.log.StateMachine;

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
 * The Atomix Raft server with the guards that work around its defects. {@link FsyncGuard} syncs
 * entries before they are acknowledged, {@link AtomixVoteFile} prevents a second vote in a term,
 * and {@link ReadAheadGuard} keeps readers from returning truncated entries. Stops the process on
 * errors after which Atomix would continue with corrupt state.
 */
final class AtomixServer {
    private static final Logger LOG = LoggerFactory.getLogger(AtomixServer.class);
    private static final Duration BULK_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);
    private static final int THREADS = 2;

    /**
     * The delay before the apply thread waits for a snapshot file. Must be below the ten seconds
     * after which Atomix completes a snapshot and compacts the log.
     */
    private static final Duration SNAPSHOT_SYNC_DELAY = Duration.ofSeconds(5);

    /**
     * Atomix adds entries to a batch until it reaches 32 KiB, so a batch may end with an entry of
     * maximum size.
     */
    private static final int MAX_BULK_MESSAGE_BYTES = AtomixOptions.MAX_ENTRY_BYTES + 256 * 1024;

    private final AtomixOptions options;
    private final FatalHandler fatalHandler;
    private final DurableIndexFile durableIndex;
    private final AtomixPeerProtocol protocol;
    private final RaftContext raft;
    private final FsyncGuard fsync;
    private final AppliedIndex appliedIndex;
    private final AtomixServiceType serviceType;
    private final AtomixInitialState initialState;
    private volatile boolean closed;

    /**
     * @param durableIndex persists the highest index synced to disk
     * @param state receives the committed commands
     * @param appliedIndex advanced after each command
     * @throws IOException if the directory cannot be used
     */
    AtomixServer(
            AtomixOptions options,
            PeerTransport transport,
            DurableIndexFile durableIndex,
            StateMachine state,
            AppliedIndex appliedIndex,
            FatalHandler onFatal)
            throws IOException {
        this.options = options;
        this.durableIndex = durableIndex;
        this.appliedIndex = appliedIndex;
        this.initialState = AtomixInitialState.read(options.directory());
        this.fatalHandler =
                (message, cause) -> {
                    if (!closed) {
                        onFatal.stop(message, cause);
                    }
                };
        CompletableFuture<AtomixStateMachine> service = new CompletableFuture<>();
        this.serviceType = new AtomixServiceType(service::join);
        this.protocol =
                new AtomixPeerProtocol(
                        transport,
                        new AtomixRpcs(AtomixServiceType.entryCodec(), MAX_BULK_MESSAGE_BYTES),
                        new AtomixVoteFile(options.directory().resolve("ballot")),
                        options.timing().electionTimeout(),
                        BULK_TIMEOUT);
        Path journalDirectory = options.journalDirectory();
        this.raft =
                new RaftContext(
                        "control",
                        MemberId.from(options.self().value()),
                        new StaticMembership(options.selfAddress(), options.peers()),
                        protocol,
                        AtomixJournal.storage(journalDirectory, options.segmentBytes()),
                        serviceType,
                        ThreadModel.SHARED_THREAD_POOL.factory("control-log-%d", THREADS, LOG),
                        true);
        this.fsync =
                new FsyncGuard(
                        new AtomixJournal(
                                raft.getLogWriter(), new DirectorySyncer(journalDirectory)),
                        durableIndex::advanceTo,
                        fatalHandler);
        service.complete(
                new AtomixStateMachine(
                        state,
                        initialState,
                        appliedIndex,
                        fsync,
                        raft::getTerm,
                        fatalHandler,
                        task ->
                                raft.getServiceManager()
                                        .executor()
                                        .schedule(SNAPSHOT_SYNC_DELAY, task)));
    }

    /** Returns Atomix's server context. Most of it may be used only on the Raft thread. */
    RaftContext raft() {
        return raft;
    }

    FsyncGuard fsync() {
        return fsync;
    }

    boolean isClosed() {
        return closed;
    }

    /**
     * Installs the guards and checks the stored state. Call before {@link #bootstrap}.
     *
     * @param onRoleChange called on the Raft thread
     * @throws IllegalStateException if a guard fails its self-check or the directory belongs to
     *     other peers
     */
    void installGuards(Consumer<RaftServer.Role> onRoleChange) {
        checkGuards();
        checkPeers();
        ReadAheadGuard readAhead = ReadAheadGuard.of(raft);
        protocol.initializeGuards(
                fsync,
                new AppendEntriesGuard.ServerHooks(
                        raft.getThreadContext(),
                        () -> raft.getLogWriter().getLastIndex(),
                        this::beforeTruncate,
                        readAhead::discardBuffers));
        raft.setElectionTimeout(options.timing().electionTimeout());
        raft.setHeartbeatInterval(options.timing().heartbeatInterval());
        raft.addRoleChangeListener(onRoleChange);
    }

    /** Forms or rejoins the Raft cluster in the background. */
    void bootstrap() {
        if (raft.getTerm() < initialState.term()) {
            raft.setTerm(initialState.term());
        }
        Set<MemberId> members =
                options.peers().stream()
                        .map(peer -> MemberId.from(peer.node().value()))
                        .collect(Collectors.toSet());
        var _ =
                raft.getCluster()
                        .bootstrap(members)
                        .whenComplete((done, error) -> {
                            if (error != null) {
                                fatalHandler.stop(
                                        "this node could not join the control cluster", error);
                            }
                        });
    }

    /**
     * Opens the session for a term that this node has just won. Called and completed on the Raft
     * thread.
     */
    CompletableFuture<LeaderSession> openLeaderSession() {
        return LeaderSession.open(
                raft,
                fsync,
                appliedIndex::get,
                serviceType,
                initialState.sessionName(raft.getTerm()));
    }

    /**
     * Returns true if the guards are active and the session's first entry is on disk; otherwise
     * reports a fatal error. Called on the Raft thread before a new leader serves requests.
     */
    boolean verifyDurability(LeaderSession session) {
        fsync.syncBeforeApply(session.term(), raft.getLogWriter().getLastIndex());
        if (protocol.isGuarded() && session.isDurable()) {
            return true;
        }
        fatalHandler.stop(
                "the fsync guard is not active: entries could be acknowledged before they are on"
                        + " disk",
                new IllegalStateException(
                        "guarded=" + protocol.isGuarded() + " forced=" + session.isDurable()));
        return false;
    }

    /**
     * Marks the server as closed, which suppresses fatal errors.
     *
     * @return true on the first call
     */
    synchronized boolean beginClose() {
        boolean first = !closed;
        closed = true;
        return first;
    }

    /** Stops the server without notifying its peers. */
    void close(Runnable onRaftThread) {
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        raft.getThreadContext()
                .execute(() -> {
                    onRaftThread.run();
                    raft.transition(RaftServer.Role.INACTIVE);
                    stopped.complete(null);
                });
        try {
            stopped.get(CLOSE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn("log=closing cause=\"the Raft thread does not respond\"", e);
        }
        raft.close();
    }

    /**
     * Lowers the durable index before a truncation, but never below the commit index. Called on the
     * Raft thread.
     */
    private void beforeTruncate(long lastRetainedIndex) {
        durableIndex.rewindTo(Math.max(lastRetainedIndex, raft.getCommitIndex()));
    }

    private void checkGuards() {
        if (raft.getStorage().storageLevel() != StorageLevel.DISK) {
            throw new IllegalStateException(
                    "the journal must use storage level DISK, not "
                            + raft.getStorage().storageLevel());
        }
        long before = fsync.fsyncCount();
        fsync.syncBeforeAck(raft.getTerm());
        if (fsync.fsyncCount() != before + 1) {
            throw new IllegalStateException(
                    "self-check failed: the fsync guard did not sync the journal");
        }
        long last = raft.getLogWriter().getLastIndex();
        if (durableIndex.index() < last) {
            throw new IllegalStateException(
                    "self-check failed: entry "
                            + last
                            + " was synced, but the recorded durable index is "
                            + durableIndex.index());
        }
    }

    private void checkPeers() {
        Set<String> storedPeers =
                raft.getCluster().getMembers().stream()
                        .map(member -> member.memberId().id())
                        .collect(Collectors.toSet());
        Set<String> configuredPeers =
                options.peers().stream()
                        .map(peer -> peer.node().value())
                        .collect(Collectors.toSet());
        if (!storedPeers.isEmpty() && !storedPeers.equals(configuredPeers)) {
            throw new IllegalStateException(
                    options.directory()
                            + " belongs to a control cluster of "
                            + storedPeers
                            + ", but the settings list "
                            + configuredPeers
                            + "; configure the peers that it was created with");
        }
    }
}
