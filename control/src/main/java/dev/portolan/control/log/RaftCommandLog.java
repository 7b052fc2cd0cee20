package dev.portolan.control.log;

import dev.portolan.control.disk.FatalHandler;
import dev.portolan.control.disk.Opened;
import dev.portolan.control.journal.Journal;
import dev.portolan.control.journal.NodeDirectory;
import dev.portolan.control.peer.MessageKind;
import dev.portolan.control.peer.PeerIdentity;
import dev.portolan.control.peer.PeerTransport;
import dev.portolan.control.raft.Letter;
import dev.portolan.control.raft.Members;
import dev.portolan.control.raft.MessageCodec;
import dev.portolan.control.raft.Raft;
import dev.portolan.control.raft.Snapshot;
import dev.portolan.control.raft.Status;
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
 * The embedded log engine. It wires together the {@link Raft} algorithm, the {@link RaftLoop} that drives it over the {@link Journal} and the peer transport, and the {@link Applier} that applies committed entries.
 */
public final class RaftCommandLog implements DurableLog, Steering {
    private static final Logger LOG = LoggerFactory.getLogger(RaftCommandLog.class);
    private static final MessageKind RAFT = new MessageKind(70, "raft", MessageCodec.LARGEST, 0);

    private static final MessageKind STEER = new MessageKind(71, "steer", 4 * 1024, 16 * 1024);

    /**
 * The timeout for local requests to the Raft loop, which responds immediately unless the disk stalls.
 */
    private static final Duration ANSWERING = Duration.ofSeconds(10);

    private final NodeDirectory directory;
    private final PeerTransport transport;
    private final ReplicatedState state;
    private final FatalHandler fatal;
    private final AppliedIndex applied = new AppliedIndex();
    private final LeaderState leadership = new LeaderState();
    private final Applier applier;
    private final RaftLoop loop;
    private final LeaderCalls calls;
    private final long remembered;
    private final AtomicBoolean closing = new AtomicBoolean();
    private final CompletableFuture<Function<byte[], byte[]>> answers = new CompletableFuture<>();

    /**
 * Saves snapshots off the Raft and apply threads, because the time needed grows with the state.
 */
    private final ExecutorService snapshots =
            Executors.newSingleThreadExecutor(
                    Thread.ofPlatform().daemon().name("raft-snapshot").factory());

    private RaftCommandLog(
            RaftOptions options,
            NodeDirectory directory,
            PeerTransport transport,
            ReplicatedState state,
            FatalHandler fatal) {
        this.directory = directory;
        this.transport = transport;
        this.state = state;
        this.fatal = fatal;
        Members founding = options.join() ? Members.NONE : Members.founding(options.peers());
        this.applier =
                new Applier(
                        state, applied, founding, this::save, () -> tell(new Input.Nudge()), fatal);
        directory.journal().snapshot().ifPresent(applier::begin);
        long start = System.nanoTime();
        Raft raft =
                new Raft(
                        options.self(),
                        directory.disk(),
                        options.timing(),
                        directory.journal(),
                        directory.ballots(),
                        founding,
                        new SecureRandom(),
                        0);
        this.remembered = raft.committed();
        this.loop =
                new RaftLoop(
                        options.self(),
                        raft,
                        directory.journal(),
                        applier,
                        applied,
                        leadership,
                        new Network(transport, options),
                        options.timing().election(),
                        () -> System.nanoTime() - start,
                        fatal);
        Duration patience = options.timing().election().multipliedBy(2);
        Leader here = new RaftLeader(loop);
        Leader there = new RemoteLeader(transport, this::otherLeader);
        this.calls =
                new LeaderCalls(() -> loop.isLeading() ? here : there, applied, loop::isClosed);
        RemoteLeader.serve(transport, here, patience);
        RemoteStates.serve(transport, state);
        Executor threads = task -> Thread.ofVirtual().name("steering").start(task);
        transport.handle(
                STEER, question -> answers.thenApplyAsync(how -> how.apply(question), threads));
        transport.whileArriving(from -> loop.offer(new Input.Arriving(from)));
        transport.hear(RAFT, (from, bytes) -> loop.receive(from, MessageCodec.CODEC.decode(bytes)));
    }

    /**
 * Starts this node. On return the state machine has been restored from the latest snapshot, and leader election continues in the background.
 * @throws IllegalStateException if the directory is in use, is corrupt or belongs to another node or cluster, or if peers would reject this node's certificate
 * @throws UncheckedIOException if the directory or the port cannot be used
 */
    public static RaftCommandLog start(
            RaftOptions options, ReplicatedState state, FatalHandler fatal) {
        Opened opened = new Opened();
        try {
            NodeDirectory directory =
                    opened.add(
                            NodeDirectory.open(
                                    options.directory(),
                                    options.cluster(),
                                    options.self(),
                                    new SecureRandom(),
                                    fatal));
            PeerTransport transport = opened.add(transport(options));
            state.meet(new RemoteStates(transport, options.self()));
            RaftCommandLog log = new RaftCommandLog(options, directory, transport, state, fatal);
            log.applier.start();
            log.loop.start();
            transport.start();
            return log;
        } catch (IOException e) {
            opened.closeAfter(e);
            throw new UncheckedIOException(e);
        } catch (RuntimeException e) {
            opened.closeAfter(e);
            throw e;
        }
    }

    private static PeerTransport transport(RaftOptions options) throws IOException {
        if (options.credentials().isEmpty()) {
            return PeerTransport.alone();
        }
        return PeerTransport.within(
                options.peers().stream().collect(Collectors.toMap(NodeAddress::node, peer -> peer)),
                new PeerIdentity(options.cluster(), options.self()),
                options.credentials().get());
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

    @Override
    public Leadership leadership() {
        return leadership;
    }

    @Override
    public CompletableFuture<LogIndex> recalled() {
        return applied.reached(remembered).thenApply(LogIndex::new);
    }

    @Override
    public void compact() {
        applier.snapshot();
    }

    @Override
    public long forced() {
        return directory.journal().forced();
    }

    @Override
    public Status status() {
        CompletableFuture<Status> status = new CompletableFuture<>();
        loop.put(new Input.Ask(status));
        return answerOf(status, ANSWERING, Reason.CLOSED);
    }

    @Override
    public boolean change(Function<Status, Members> next, Duration patience) {
        CompletableFuture<Long> index = new CompletableFuture<>();
        loop.put(new Input.Change(next, index));
        try {
            answerOf(index, patience, Reason.AMBIGUOUS);
            return true;
        } catch (NotLeaderException e) {
            return false;
        }
    }

    @Override
    public boolean handOver(NodeName to) {
        CompletableFuture<Boolean> begun = new CompletableFuture<>();
        loop.put(new Input.HandOver(to, begun));
        return answerOf(begun, ANSWERING, Reason.CLOSED);
    }

    @Override
    public Optional<byte[]> askLeader(byte[] question, Duration patience) {
        NodeName leader = otherLeader();
        if (leader == null) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    transport
                            .call(leader, STEER, question, answer -> answer, patience)
                            .get(patience.toMillis(), TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException e) {
            LOG.info("leader={} answered=false cause=\"{}\"", leader, e.getMessage());
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException(Reason.AMBIGUOUS, "interrupted while waiting for the leader's response", e);
        }
    }

    @Override
    public void answer(Function<byte[], byte[]> how) {
        answers.complete(how);
    }

    /**
 * Waits for a result from the Raft loop, and maps timeouts and lost leadership to {@link StoreException}.
 */
    private static <T> T answerOf(CompletableFuture<T> answer, Duration patience, Reason inDoubt) {
        try {
            return answer.get(patience.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof LostException
                    || !(e.getCause() instanceof RuntimeException known)) {
                throw new StoreException(Reason.AMBIGUOUS, String.valueOf(e.getMessage()), e);
            }
            throw known;
        } catch (TimeoutException e) {
            throw new StoreException(inDoubt, "timed out waiting for Raft to complete the request", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException(inDoubt, "interrupted while waiting for Raft to complete the request", e);
        }
    }

    @Override
    public void close() {
        if (closing.getAndSet(true)) {
            return;
        }
        leadership.close();
        loop.close();
        applier.close();
        applied.close();
        snapshots.shutdownNow();
        transport.close();
        try {
            directory.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
 * Makes a snapshot durable in the background, then has the Raft loop compact the journal.
 */
    private void save(Snapshot taken) {
        snapshots.execute(() -> {
            try {
                state.awaitSnapshot();
                directory.journal().save(taken);
                tell(new Input.Taken(taken));
            } catch (RuntimeException | Error e) {
                if (!loop.isClosed()) {
                    fatal.stop("a snapshot could not be written", e);
                }
            }
        });
    }

    private void tell(Input input) {
        loop.put(input);
    }

    private @Nullable NodeName otherLeader() {
        return loop.isLeading() ? null : loop.leader();
    }

    /**
 * Connects the Raft loop to the peer transport.
 */
    private record Network(PeerTransport transport, RaftOptions options)
            implements RaftLoop.Surroundings {
        @Override
        public void send(Letter letter) {
            transport.tell(letter.to(), RAFT, MessageCodec.CODEC.encode(letter.message()));
        }

        @Override
        public void meet(Collection<NodeAddress> peers) {
            transport.meet(peers.stream().map(options::route).toList());
        }
    }
}
