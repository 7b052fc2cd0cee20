package dev.portolan.control.atomix;

import dev.portolan.control.disk.ConfirmedRecord;
import dev.portolan.control.disk.DirectoryLock;
import dev.portolan.control.disk.FatalHandler;
import dev.portolan.control.disk.Folder;
import dev.portolan.control.disk.Opened;
import dev.portolan.control.log.AppliedIndex;
import dev.portolan.control.log.DurableLog;
import dev.portolan.control.log.Leader;
import dev.portolan.control.log.LeaderCalls;
import dev.portolan.control.log.LeaderState;
import dev.portolan.control.log.LogIndex;
import dev.portolan.control.log.RemoteLeader;
import dev.portolan.control.log.RemoteStates;
import dev.portolan.control.log.ReplicatedState;
import dev.portolan.control.peer.PeerIdentity;
import dev.portolan.control.peer.PeerTransport;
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
 * The command log on Atomix Raft 3.1.12. Routes proposals and read-index requests to the current leader. {@link RaftNode} runs the guarded Atomix server, and {@link LeaderWatch} tracks whether this node leads.
 */
public final class AtomixCommandLog implements DurableLog {
    private static final Logger LOG = LoggerFactory.getLogger(AtomixCommandLog.class);

    private final AtomixOptions options;
    private final DirectoryLock lock;
    private final ConfirmedRecord record;
    private final PeerTransport transport;
    private final RaftNode node;
    private final RaftContext raft;
    private final LeaderWatch watch;
    private final Leader here;
    private final LeaderCalls calls;
    private final AppliedIndex applied = new AppliedIndex();
    private final LeaderState leadership = new LeaderState();

    private AtomixCommandLog(
            AtomixOptions options,
            DirectoryLock lock,
            ConfirmedRecord record,
            PeerTransport transport,
            ReplicatedState state,
            FatalHandler fatal)
            throws IOException {
        this.options = options;
        this.lock = lock;
        this.record = record;
        this.transport = transport;
        this.node = new RaftNode(options, transport, record, state, applied, fatal);
        this.raft = node.raft();
        this.watch = new LeaderWatch(options.self(), options.timing().election(), node, leadership);
        this.here =
                new LocalLeader(
                        watch,
                        options.peers().size() == 1,
                        options.timing().election().multipliedBy(2));
        Leader there = new RemoteLeader(transport, this::otherLeader);
        this.calls =
                new LeaderCalls(() -> watch.isLeading() ? here : there, applied, node::isClosed);
    }

    /**
 * Opens the log on this node. The leader election runs in the background.
 * @throws IllegalStateException if a guard fails its self-check, the directory is in use or belongs to other peers, the peers would reject this node's certificate, or acknowledged entries are missing from the journal
 * @throws UncheckedIOException if the directory or the port cannot be used
 */
    public static AtomixCommandLog start(
            AtomixOptions options, ReplicatedState state, FatalHandler fatal) {
        Opened opened = new Opened();
        try {
            DirectoryLock lock = opened.add(DirectoryLock.of(options.directory()));
            JournalScan journal = JournalScan.of(options.journal());
            ConfirmedRecord record =
                    opened.add(
                            ConfirmedRecord.open(
                                    Folder.at(options.directory()),
                                    "confirmed",
                                    journal.last(),
                                    "the journal ends at entry " + journal.last(),
                                    fatal));
            Thread.ofVirtual().name("confirmed-record").start(record::forceNowAndThen);
            PeerTransport transport = opened.add(transport(options));
            state.meet(new RemoteStates(transport, options.self()));
            RemoteStates.serve(transport, state);
            AtomixCommandLog log =
                    new AtomixCommandLog(options, lock, record, transport, state, fatal);
            // The log now owns the resources opened above.
            opened = new Opened();
            opened.add(log);
            log.run();
            return log;
        } catch (IOException e) {
            opened.closeAfter(e);
            throw new UncheckedIOException(e);
        } catch (RuntimeException e) {
            opened.closeAfter(e);
            throw e;
        }
    }

    private static PeerTransport transport(AtomixOptions options) throws IOException {
        if (options.peers().size() == 1) {
            return PeerTransport.alone();
        }
        return PeerTransport.among(
                options.peers().stream().collect(Collectors.toMap(NodeAddress::node, peer -> peer)),
                new PeerIdentity(options.cluster(), options.self()),
                options.credentials().orElseThrow());
    }

    private void run() {
        RemoteLeader.serve(transport, here, options.timing().election().multipliedBy(2));
        node.guard(watch::onRole);
        transport.start();
        node.join();
    }

    @Override
    public LogIndex propose(byte[] command, Duration patience) {
        return calls.propose(command, patience);
    }

    @Override
    public LogIndex readIndex(Duration patience) {
        return calls.readIndex(patience);
    }

    @Override
    public LogIndex applied() {
        return new LogIndex(applied.get());
    }

    /**
 * Completes at once with index 0, because Atomix applies nothing until it has a leader.
 */
    @Override
    public CompletableFuture<LogIndex> recalled() {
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
    public long forced() {
        return node.fsync().forced();
    }

    @Override
    public void close() {
        if (!node.beginClose()) {
            return;
        }
        leadership.close();
        applied.close();
        transport.close();
        node.close(watch::stop);
        try (lock;
                record) {
            LOG.debug("log=closed confirmed={}", record.confirmed());
        } catch (IOException e) {
            LOG.warn("log=closing cause=\"cannot close the durable index or the directory lock\"", e);
        }
    }

    private @Nullable NodeName otherLeader() {
        RaftMember leader = raft.getLeader();
        return leader == null || leader.memberId().id().equals(options.self().value())
                ? null
                : new NodeName(leader.memberId().id());
    }
}
