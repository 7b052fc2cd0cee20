package dev.portolan.control.engines.atomix;

import dev.portolan.control.engines.leader.AppliedIndex;
import dev.portolan.control.engines.leader.LeaderClient;
import dev.portolan.control.engines.leader.LeaderEndpoint;
import dev.portolan.control.engines.leader.RemoteLeader;
import dev.portolan.control.engines.leader.RemoteStateMachines;
import dev.portolan.control.raft.disk.CloseableStack;
import dev.portolan.control.raft.disk.DirectoryLock;
import dev.portolan.control.raft.disk.DurableIndexFile;
import dev.portolan.control.raft.disk.FatalHandler;
import dev.portolan.control.raft.disk.LocalDisk;
import dev.portolan.control.raft.peer.PeerIdentity;
import dev.portolan.control.raft.peer.PeerTransport;
import dev.portolan.control.store.log.DurableLog;
import dev.portolan.control.store.log.LeadershipNotifier;
import dev.portolan.control.store.log.LogIndex;
import dev.portolan.control.store.log.StateMachine;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;

import io.atomix.protocols.raft.cluster.RaftMember;
import io.atomix.protocols.raft.impl.RaftContext;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * The command log on Atomix Raft 3.1.12. Routes proposals and read-index requests to the current
 * leader.
 *
 * <p>{@link AtomixServer} runs the Atomix server with guards, which are wrappers that add the
 * fsyncs and durable votes that Atomix omits. {@link AtomixLeaderTracker} tracks whether this node
 * leads. The durable index, in the file {@code confirmed}, is the last entry synced to disk; a node
 * whose journal ends before it refuses to start.
 */
public final class AtomixCommandLog implements DurableLog {
    private static final Logger LOG = LoggerFactory.getLogger(AtomixCommandLog.class);

    private final AtomixOptions options;
    private final DirectoryLock lock;
    private final DurableIndexFile durableIndex;
    private final PeerTransport transport;
    private final StateMachine state;
    private final AtomixServer node;
    private final RaftContext raft;
    private final AtomixLeaderTracker leaderTracker;
    private final LeaderEndpoint localLeader;
    private final LeaderClient calls;
    private final AppliedIndex appliedIndex = new AppliedIndex();
    private final LeadershipNotifier leadership = new LeadershipNotifier();

    private AtomixCommandLog(
            AtomixOptions options,
            DirectoryLock lock,
            DurableIndexFile durableIndex,
            PeerTransport transport,
            StateMachine state,
            FatalHandler fatalHandler)
            throws IOException {
        this.options = options;
        this.lock = lock;
        this.durableIndex = durableIndex;
        this.transport = transport;
        this.state = state;
        this.node =
                new AtomixServer(
                        options, transport, durableIndex, state, appliedIndex, fatalHandler);
        this.raft = node.raft();
        this.leaderTracker =
                new AtomixLeaderTracker(
                        options.self(), options.timing().electionTimeout(), node, leadership);
        this.localLeader =
                new AtomixLocalLeader(
                        leaderTracker,
                        options.peers().size() == 1,
                        options.timing().electionTimeout().multipliedBy(2));
        LeaderEndpoint remoteLeader = new RemoteLeader(transport, this::remoteLeaderName);
        this.calls =
                new LeaderClient(
                        () -> leaderTracker.isLeading() ? localLeader : remoteLeader,
                        appliedIndex,
                        node::isClosed);
    }

    /**
     * Opens the log on this node. The leader election runs in the background.
     *
     * @throws IllegalStateException if a guard fails its self-check, the directory is in use or
     *     belongs to other peers, the peers would reject this node's certificate, or acknowledged
     *     entries are missing from the journal
     * @throws UncheckedIOException if the directory or the port cannot be used
     */
    public static AtomixCommandLog start(
            AtomixOptions options, StateMachine state, FatalHandler fatalHandler) {
        CloseableStack resources = new CloseableStack();
        try {
            DirectoryLock lock = resources.add(DirectoryLock.acquire(options.directory()));
            AtomixJournalScan journal = AtomixJournalScan.of(options.journalDirectory());
            DurableIndexFile durableIndex =
                    resources.add(
                            DurableIndexFile.open(
                                    LocalDisk.at(options.directory()),
                                    "confirmed",
                                    journal.lastIndex(),
                                    "the journal ends at entry " + journal.lastIndex(),
                                    fatalHandler));
            Thread.ofVirtual().name("durable-index").start(durableIndex::syncPeriodically);
            PeerTransport transport = resources.add(createTransport(options));
            state.setPeers(new RemoteStateMachines(transport, options.self()));
            RemoteStateMachines.serve(transport, state);
            AtomixCommandLog log =
                    new AtomixCommandLog(
                            options, lock, durableIndex, transport, state, fatalHandler);
            // The log now owns the resources opened above.
            resources = new CloseableStack();
            resources.add(log);
            log.startServing();
            return log;
        } catch (IOException e) {
            resources.closeOnFailure(e);
            throw new UncheckedIOException(e);
        } catch (RuntimeException e) {
            resources.closeOnFailure(e);
            throw e;
        }
    }

    private static PeerTransport createTransport(AtomixOptions options) throws IOException {
        if (options.peers().size() == 1) {
            return PeerTransport.standalone();
        }
        return PeerTransport.withStaticPeers(
                options.peers().stream().collect(Collectors.toMap(NodeAddress::node, peer -> peer)),
                new PeerIdentity(options.cluster(), options.self()),
                options.credentials().orElseThrow());
    }

    private void startServing() {
        RemoteLeader.serve(
                transport, localLeader, options.timing().electionTimeout().multipliedBy(2));
        node.installGuards(leaderTracker::onRoleChange);
        transport.start();
        node.bootstrap();
    }

    @Override
    public LogIndex propose(byte[] command, Duration timeout) {
        return calls.propose(command, timeout);
    }

    @Override
    public LogIndex readIndex(Duration timeout) {
        return calls.readIndex(timeout);
    }

    /** Completes at once with index 0, because Atomix applies nothing until it has a leader. */
    @Override
    public CompletableFuture<LogIndex> whenReplayed() {
        return CompletableFuture.completedFuture(new LogIndex(0));
    }

    @Override
    public Leadership leadership() {
        return leadership;
    }

    @Override
    public void compact() {
        var _ = raft.compact();
    }

    @Override
    public long syncCount() {
        return node.fsync().fsyncCount();
    }

    @Override
    public void close() {
        if (!node.beginClose()) {
            return;
        }
        leadership.close();
        appliedIndex.close();
        transport.close();
        node.close(leaderTracker::stop);
        state.stopWriting();
        try (lock;
                durableIndex) {
            LOG.debug("log=closed confirmed={}", durableIndex.index());
        } catch (IOException e) {
            LOG.warn(
                    "log=closing cause=\"cannot close the durable index or the directory lock\"",
                    e);
        }
    }

    private @Nullable NodeName remoteLeaderName() {
        RaftMember leader = raft.getLeader();
        return leader == null || leader.memberId().id().equals(options.self().value())
                ? null
                : new NodeName(leader.memberId().id());
    }
}
