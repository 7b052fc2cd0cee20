package dev.portolan.control.engines.etcd;

import dev.portolan.control.raft.disk.FatalHandler;
import dev.portolan.control.store.log.CommandLog;
import dev.portolan.control.store.log.LogIndex;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoreException.Reason;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The thread that appends this node's commands. Commands that arrive during one transaction share
 * the next. Sends nothing while etcd is known to be unavailable, so that those writes fail with a
 * definite outcome. Thread-safe.
 */
final class GroupCommitWriter implements AutoCloseable {
    private static final int MAX_QUEUED_COMMANDS = 16_384;
    private static final Duration CONNECTION_WAIT = Duration.ofMillis(200);
    private static final Duration APPLY_TIMEOUT = Duration.ofSeconds(10);

    /**
     * A command. Its proposer, when giving up, and the writer, before sending, race to claim it.
     */
    private record Proposal(
            ByteBuffer command, AtomicBoolean claimed, CompletableFuture<LogIndex> applied) {
        boolean claim() {
            return claimed.compareAndSet(false, true);
        }
    }

    private final EtcdSession session;
    private final EtcdKeys keys;
    private final InstantSource clock;
    private final FatalHandler fatalHandler;
    private final BlockingQueue<Proposal> queue = new LinkedBlockingQueue<>(MAX_QUEUED_COMMANDS);
    private final AtomicLong commits = new AtomicLong();
    private final Thread thread =
            Thread.ofPlatform().name("etcd-writer").daemon().unstarted(this::run);

    /** The proposals taken from the queue but not yet sent. Owned by the thread. */
    private final Deque<Proposal> backlog = new ArrayDeque<>();

    private volatile boolean closed;

    GroupCommitWriter(
            EtcdSession session, EtcdKeys keys, InstantSource clock, FatalHandler fatalHandler) {
        this.session = session;
        this.keys = keys;
        this.clock = clock;
        this.fatalHandler = fatalHandler;
    }

    void start() {
        thread.start();
    }

    /** Implements {@link CommandLog#propose}. */
    LogIndex propose(byte[] command, Duration timeout) {
        if (command.length > CommandLog.MAX_COMMAND_BYTES) {
            throw new StoreException(
                    Reason.TOO_LARGE,
                    "the command has %d bytes, but the limit is %d"
                            .formatted(command.length, CommandLog.MAX_COMMAND_BYTES));
        }
        var proposal =
                new Proposal(
                        ByteBuffer.wrap(command), new AtomicBoolean(), new CompletableFuture<>());
        if (!queue.offer(proposal)) {
            throw new StoreException(Reason.UNAVAILABLE, "too many writes are waiting for etcd");
        }
        if (closed) {
            failAsClosed(proposal);
        }
        try {
            return proposal.applied().get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            StoreException cause = (StoreException) Objects.requireNonNull(e.getCause());
            throw new StoreException(cause.reason(), String.valueOf(cause.getMessage()), cause);
        } catch (TimeoutException e) {
            throw abandon(
                    proposal,
                    session.connection().isOpen()
                            ? "etcd did not commit the write in time"
                            : session.outage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw abandon(proposal, "interrupted while waiting for etcd");
        }
    }

    /** Returns the number of entries that this writer has appended. */
    long commitCount() {
        return commits.get();
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
    }

    private static StoreException abandon(Proposal proposal, String message) {
        proposal.applied().cancel(false);
        return new StoreException(
                proposal.claim() ? Reason.UNAVAILABLE : Reason.AMBIGUOUS, message);
    }

    private void run() {
        try {
            while (!closed) {
                if (backlog.isEmpty()) {
                    backlog.add(queue.take());
                }
                queue.drainTo(backlog, MAX_QUEUED_COMMANDS - backlog.size());
                backlog.removeIf(proposal -> proposal.applied().isDone());
                if (session.tryAwaitConnection(CONNECTION_WAIT)) {
                    send(session.connection(), claimBatch());
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            fatalHandler.stop("cannot append to the log in etcd", e);
        } finally {
            queue.drainTo(backlog);
            backlog.forEach(GroupCommitWriter::failAsClosed);
        }
    }

    /** Returns the commands that fit into one entry, or a single larger one. */
    private List<Proposal> claimBatch() {
        List<Proposal> batch = new ArrayList<>();
        int bytes = 0;
        while (!backlog.isEmpty()) {
            int size = EtcdEntry.sizeOf(backlog.getFirst().command());
            if (!batch.isEmpty() && bytes + size > EtcdEntry.MAX_PAYLOAD_BYTES) {
                break;
            }
            Proposal proposal = backlog.removeFirst();
            if (proposal.claim()) {
                batch.add(proposal);
                bytes += size;
            }
        }
        return batch;
    }

    private void send(EtcdConnection etcd, List<Proposal> batch) {
        if (batch.isEmpty()) {
            return;
        }
        try {
            List<ByteBuffer> commands = batch.stream().map(Proposal::command).toList();
            Optional<LogIndex> index = append(new StoredLog(etcd, keys), commands);
            if (index.isPresent()) {
                batch.forEach(proposal -> proposal.applied().complete(index.get()));
                return;
            }
            for (Proposal refused : batch.reversed()) {
                refused.claimed().set(false);
                backlog.addFirst(refused);
            }
        } catch (EtcdException e) {
            Reason reason =
                    e.kind() == EtcdException.Kind.NO_SPACE ? Reason.UNAVAILABLE : Reason.AMBIGUOUS;
            var failure = new StoreException(reason, e.reason(), e);
            batch.forEach(proposal -> proposal.applied().completeExceptionally(failure));
        }
    }

    /** Returns empty if no command was appended, because this node was behind. */
    private Optional<LogIndex> append(StoredLog log, List<ByteBuffer> commands) {
        long segment = session.position().writableSegment();
        ByteBuffer command = commands.getFirst();
        int limit = EtcdEntry.MAX_PAYLOAD_BYTES;
        if (command.remaining() <= limit) {
            return append(log, EntryId.random(segment), new EtcdEntry.Commands(commands));
        }
        EntryId first = EntryId.random(segment);
        var rest =
                new EtcdEntry.LastFragment(
                        first, command.slice(limit, command.remaining() - limit));
        return append(log, first, new EtcdEntry.FirstFragment(command.slice(0, limit)))
                .flatMap(_ -> append(log, EntryId.random(segment), rest));
    }

    /**
     * Waits until the entry is applied. This keeps segments small, because the next entry then
     * knows the size of this one, and it makes a last fragment conditional on its first.
     */
    private Optional<LogIndex> append(StoredLog log, EntryId id, EtcdEntry.Payload payload) {
        EtcdPosition position = session.position();
        var entry = new EtcdEntry(id, clock.instant(), payload);
        Optional<StoredLog.Head> head = log.append(position, entry, new EtcdTransaction());
        if (head.isPresent()) {
            commits.incrementAndGet();
            session.awaitApplied(log.etcd(), head.get().index(), APPLY_TIMEOUT);
        } else if (log.contains(position.entry())) {
            session.awaitApplied(log.etcd(), log.head().index(), APPLY_TIMEOUT);
        } else {
            log.etcd().fail(EtcdException.unavailable("etcd no longer has this node's last entry"));
        }
        return head.map(end -> new LogIndex(end.index()));
    }

    private static void failAsClosed(Proposal proposal) {
        if (proposal.claim()) {
            proposal.applied()
                    .completeExceptionally(new StoreException(Reason.CLOSED, "the log is closed"));
        }
    }
}
