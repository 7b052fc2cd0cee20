package dev.portolan.control.engines.embedded;

import com.google.common.util.concurrent.Uninterruptibles;

import dev.portolan.control.engines.leader.AppliedIndex;
import dev.portolan.control.engines.leader.LeaderClient;
import dev.portolan.control.engines.leader.LeaderEndpoint;
import dev.portolan.control.engines.leader.LeadershipLostException;
import dev.portolan.control.engines.leader.NotLeaderException;
import dev.portolan.control.engines.leader.RemoteLeader;
import dev.portolan.control.engines.leader.RemoteStateMachines;
import dev.portolan.control.raft.OutboundMessage;
import dev.portolan.control.raft.Raft;
import dev.portolan.control.raft.RaftMembership;
import dev.portolan.control.raft.RaftMessageCodec;
import dev.portolan.control.raft.RaftSnapshot;
import dev.portolan.control.raft.RaftStatus;
import dev.portolan.control.raft.disk.CloseableStack;
import dev.portolan.control.raft.disk.FatalHandler;
import dev.portolan.control.raft.journal.Journal;
import dev.portolan.control.raft.journal.NodeDirectory;
import dev.portolan.control.raft.peer.MessageKind;
import dev.portolan.control.raft.peer.PeerIdentity;
import dev.portolan.control.raft.peer.PeerTransport;
import dev.portolan.control.store.log.DurableLog;
import dev.portolan.control.store.log.LeadershipNotifier;
import dev.portolan.control.store.log.LogIndex;
import dev.portolan.control.store.log.StateMachine;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.NodeAddress;
import dev.portolan.model.control.NodeName;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoreException.Reason;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Collection;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * The embedded log engine. It wires together the {@link Raft} algorithm, the {@link RaftLoop} that
 * drives it over the {@link Journal} and the peer transport, and the {@link ApplyLoop} that applies
 * committed entries.
 */
public final class RaftCommandLog implements DurableLog, RaftAdmin {
    private static final Logger LOG = LoggerFactory.getLogger(RaftCommandLog.class);
    private static final MessageKind RAFT =
            new MessageKind(70, "raft", RaftMessageCodec.MAX_MESSAGE_BYTES, 0);

    private static final MessageKind ADMIN = new MessageKind(71, "admin", 4 * 1024, 16 * 1024);

    /**
     * The timeout for local requests to the Raft loop, which responds immediately unless the disk
     * stalls.
     */
    private static final Duration LOOP_TIMEOUT = Duration.ofSeconds(10);

    private final NodeDirectory directory;
    private final PeerTransport transport;
    private final StateMachine stateMachine;
    private final FatalHandler fatalHandler;
    private final AppliedIndex applied = new AppliedIndex();
    private final LeadershipNotifier leadership = new LeadershipNotifier();
    private final ApplyLoop applyLoop;
    private final RaftLoop loop;
    private final LeaderClient leaderClient;
    private final long startupCommitIndex;
    private final AtomicBoolean closing = new AtomicBoolean();
    private final CompletableFuture<Function<byte[], byte[]>> adminHandler =
            new CompletableFuture<>();

    /**
     * Saves snapshots off the Raft and apply threads, because the time needed grows with the state.
     */
    private final ExecutorService snapshotExecutor =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().daemon().name("raft-snapshot").factory());

    private RaftCommandLog(
            RaftOptions options,
            NodeDirectory directory,
            PeerTransport transport,
            StateMachine stateMachine,
            FatalHandler fatalHandler) {
        this.directory = directory;
        this.transport = transport;
        this.stateMachine = stateMachine;
        this.fatalHandler = fatalHandler;
        RaftMembership initialMembership =
                options.join() ? RaftMembership.NONE : RaftMembership.initial(options.peers());
        this.applyLoop =
                new ApplyLoop(
                        stateMachine,
                        applied,
                        initialMembership,
                        this::saveSnapshot,
                        () -> enqueue(new RaftLoopEvent.WakeUp()),
                        fatalHandler);
        directory.journal().snapshot().ifPresent(applyLoop::restoreAtStartup);
        long start = System.nanoTime();
        Raft raft =
                new Raft(
                        options.self(),
                        directory.diskId(),
                        options.timing(),
                        directory.journal(),
                        directory.hardState(),
                        initialMembership,
                        new SecureRandom(),
                        0);
        this.startupCommitIndex = raft.commitIndex();
        this.loop =
                new RaftLoop(
                        options.self(),
                        raft,
                        directory.journal(),
                        applyLoop,
                        applied,
                        leadership,
                        new TransportAdapter(transport, options),
                        options.timing().electionTimeout(),
                        () -> System.nanoTime() - start,
                        fatalHandler);
        Duration timeout = options.timing().electionTimeout().multipliedBy(2);
        LeaderEndpoint localLeader = new LocalRaftLeader(loop);
        LeaderEndpoint remoteLeader = new RemoteLeader(transport, this::remoteLeaderName);
        this.leaderClient =
                new LeaderClient(
                        () -> loop.isLeader() ? localLeader : remoteLeader,
                        applied,
                        loop::isClosed);
        RemoteLeader.serve(transport, localLeader, timeout);
        RemoteStateMachines.serve(transport, stateMachine);
        Executor threads = task -> Thread.ofVirtual().name("raft-admin").start(task);
        transport.handle(
                ADMIN,
                request -> adminHandler.thenApplyAsync(handler -> handler.apply(request), threads));
        transport.onPartialMessage(from -> loop.offer(new RaftLoopEvent.PartialMessage(from)));
        transport.handleOneWay(
                RAFT, (from, bytes) -> loop.receive(from, RaftMessageCodec.CODEC.decode(bytes)));
    }

    /**
     * Starts this node. On return the state machine has been restored from the latest snapshot, and
     * leader election continues in the background.
     *
     * @throws IllegalStateException if the directory is in use, is corrupt or belongs to another
     *     node or cluster, or if peers would reject this node's certificate
     * @throws UncheckedIOException if the directory or the port cannot be used
     */
    public static RaftCommandLog start(
            RaftOptions options, StateMachine stateMachine, FatalHandler fatalHandler) {
        CloseableStack resources = new CloseableStack();
        try {
            NodeDirectory directory =
                    resources.add(
                            NodeDirectory.open(
                                    options.directory(),
                                    options.cluster(),
                                    options.self(),
                                    new SecureRandom(),
                                    fatalHandler));
            PeerTransport transport = resources.add(openTransport(options));
            stateMachine.setPeers(new RemoteStateMachines(transport, options.self()));
            RaftCommandLog log =
                    new RaftCommandLog(options, directory, transport, stateMachine, fatalHandler);
            log.applyLoop.start();
            log.loop.start();
            transport.start();
            return log;
        } catch (IOException e) {
            resources.closeOnFailure(e);
            throw new UncheckedIOException(e);
        } catch (RuntimeException e) {
            resources.closeOnFailure(e);
            throw e;
        }
    }

    private static PeerTransport openTransport(RaftOptions options) throws IOException {
        if (options.credentials().isEmpty()) {
            return PeerTransport.standalone();
        }
        return PeerTransport.withDynamicPeers(
                options.peers().stream().collect(Collectors.toMap(NodeAddress::node, peer -> peer)),
                new PeerIdentity(options.cluster(), options.self()),
                options.credentials().get());
    }

    @Override
    public LogIndex propose(byte[] command, Duration timeout) {
        return leaderClient.propose(command, timeout);
    }

    @Override
    public LogIndex readIndex(Duration timeout) {
        return leaderClient.readIndex(timeout);
    }

    @Override
    public Leadership leadership() {
        return leadership;
    }

    @Override
    public CompletableFuture<LogIndex> whenReplayed() {
        return applied.whenApplied(startupCommitIndex).thenApply(LogIndex::new);
    }

    @Override
    public void compact() {
        applyLoop.requestSnapshot();
    }

    @Override
    public long syncCount() {
        return directory.journal().syncCount();
    }

    @Override
    public RaftStatus status() {
        CompletableFuture<RaftStatus> status = new CompletableFuture<>();
        loop.put(new RaftLoopEvent.GetStatus(status));
        return await(status, LOOP_TIMEOUT, Reason.CLOSED);
    }

    @Override
    public boolean changeMembership(Function<RaftStatus, RaftMembership> update, Duration timeout) {
        CompletableFuture<Long> index = new CompletableFuture<>();
        loop.put(new RaftLoopEvent.ChangeMembership(update, index));
        try {
            await(index, timeout, Reason.AMBIGUOUS);
            return true;
        } catch (NotLeaderException e) {
            return false;
        }
    }

    @Override
    public boolean transferLeadership(NodeName to) {
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        loop.put(new RaftLoopEvent.TransferLeadership(to, started));
        return await(started, LOOP_TIMEOUT, Reason.CLOSED);
    }

    @Override
    public Optional<byte[]> forwardToLeader(byte[] request, Duration timeout) {
        NodeName leader = remoteLeaderName();
        if (leader == null) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    transport
                            .call(leader, ADMIN, request, response -> response, timeout)
                            .get(timeout.toMillis(), TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException e) {
            LOG.info("leader={} answered=false cause=\"{}\"", leader, e.getMessage());
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException(
                    Reason.AMBIGUOUS, "interrupted while waiting for the leader's response", e);
        }
    }

    @Override
    public void setRequestHandler(Function<byte[], byte[]> handler) {
        adminHandler.complete(handler);
    }

    /**
     * Waits for a result from the Raft loop, and maps timeouts and lost leadership to {@link
     * StoreException}.
     */
    private static <T> T await(
            CompletableFuture<T> response, Duration timeout, Reason timeoutReason) {
        try {
            return response.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof LeadershipLostException
                    || !(e.getCause() instanceof RuntimeException cause)) {
                throw new StoreException(Reason.AMBIGUOUS, String.valueOf(e.getMessage()), e);
            }
            throw cause;
        } catch (TimeoutException e) {
            throw new StoreException(
                    timeoutReason, "timed out waiting for Raft to complete the request", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException(
                    timeoutReason, "interrupted while waiting for Raft to complete the request", e);
        }
    }

    @Override
    public void close() {
        if (closing.getAndSet(true)) {
            return;
        }
        leadership.close();
        loop.close();
        applyLoop.close();
        applied.close();
        snapshotExecutor.shutdownNow();
        if (!Uninterruptibles.awaitTerminationUninterruptibly(snapshotExecutor, LOOP_TIMEOUT)) {
            LOG.warn("snapshot=abandoned cause=\"the write did not stop in time\"");
        }
        transport.close();
        stateMachine.stopWriting();
        try {
            directory.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Makes a snapshot durable in the background, then has the Raft loop compact the journal. */
    private void saveSnapshot(RaftSnapshot snapshot) {
        snapshotExecutor.execute(() -> {
            try {
                stateMachine.awaitSnapshot();
                directory.journal().saveSnapshot(snapshot);
                enqueue(new RaftLoopEvent.SnapshotSaved(snapshot));
            } catch (RuntimeException | Error e) {
                if (!loop.isClosed()) {
                    fatalHandler.stop("a snapshot could not be written", e);
                }
            }
        });
    }

    private void enqueue(RaftLoopEvent raftLoopEvent) {
        loop.put(raftLoopEvent);
    }

    private @Nullable NodeName remoteLeaderName() {
        return loop.isLeader() ? null : loop.leader();
    }

    /** Connects the Raft loop to the peer transport. */
    private record TransportAdapter(PeerTransport transport, RaftOptions options)
            implements RaftLoop.Transport {
        @Override
        public void send(OutboundMessage outbound) {
            transport.sendOneWay(
                    outbound.to(), RAFT, RaftMessageCodec.CODEC.encode(outbound.message()));
        }

        @Override
        public void updatePeers(Collection<NodeAddress> peers) {
            transport.updatePeers(peers.stream().map(options::resolve).toList());
        }
    }
}
