package dev.portolan.control;

import dev.portolan.control.log.CommandLog;
import dev.portolan.control.state.Command;
import dev.portolan.control.state.CommandCodec;
import dev.portolan.control.state.FeatureLevel;
import dev.portolan.control.state.Request;
import dev.portolan.control.state.RequestId;
import dev.portolan.control.state.Result;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoreException.Reason;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Proposes commands to the log and waits until the local state machine has applied them.
 * 
 * <p>A command with an unknown outcome is retried under the same {@link RequestId}, which the state machine deduplicates. After the timeout it is reported as ambiguous and never sent again. Thread-safe.
 */
final class Proposer {
    private static final Duration PAUSE = Duration.ofMillis(20);

    private final CommandLog log;
    private final Replica replica;
    private final String label;
    private final Duration patience;
    private final ReentrantLock opening = new ReentrantLock();
    // Written under sessionLock.
    private volatile @Nullable Client client;

    /**
 * A client session: the name under which requests are deduplicated, and the last sequence number used.
 */
    private record Client(String name, AtomicLong sequence) {
        RequestId next() {
            return new RequestId(name, sequence.incrementAndGet());
        }
    }

    /**
 * The result of sending a request.
 * @param certain true if no earlier attempt of the request can have had a different result
 */
    private record Outcome(Result result, boolean certain) {}

    /**
 * @param label a human-readable prefix for this node's session names
 */
    Proposer(CommandLog log, Replica replica, String label, Duration patience) {
        this.log = log;
        this.replica = replica;
        this.label = label;
        this.patience = patience;
    }

    /**
 * Commits a command and returns the state machine's result.
 * @throws StoreException if no result arrives in time; with {@code AMBIGUOUS} if the command may have been applied or may still be
 */
    Result propose(Command command) {
        long end = System.nanoTime() + patience.toNanos();
        while (true) {
            Client sender = client(end);
            RequestId id = sender.next();
            Outcome outcome = send(id, command, end);
            switch (outcome.result()) {
                case Result.Forgotten forgotten -> {
                    if (!outcome.certain()) {
                        throw new StoreException(
                                Reason.AMBIGUOUS,
                                "request " + id + " is outside the deduplication window and may already have been applied");
                    }
                    renew(sender);
                }
                case Result.NotYet notYet ->
                        throw new StoreException(
                                Reason.UNAVAILABLE,
                                "the control cluster is at feature level " + replica.state().level() + ", but the command requires level " + notYet.needed());
                case Result result -> {
                    return result;
                }
            }
        }
    }

    /**
 * Returns this node's session, opening one if necessary.
 */
    private Client client(long end) {
        Client known = client;
        if (known != null) {
            return known;
        }
        opening.lock();
        try {
            Client opened = client;
            if (opened == null) {
                opened = open(end);
                client = opened;
            }
            return opened;
        } finally {
            opening.unlock();
        }
    }

    private Client open(long end) {
        String unique = label + "/" + UUID.randomUUID();
        if (!replica.state().level().includes(FeatureLevel.OPENED_CLIENTS)) {
            return new Client(unique, new AtomicLong());
        }
        Result result = send(new RequestId(unique, 1), new Command.OpenClient(label), end).result();
        if (result instanceof Result.Opened opened) {
            return new Client(opened.client(), new AtomicLong());
        }
        throw new StoreException(Reason.UNAVAILABLE, "cannot open a client session: unexpected result " + result);
    }

    /**
 * Drops the session if the state machine has evicted it, so that the next request opens a new one.
 */
    private void renew(Client forgotten) {
        if (replica.state().knowsClient(forgotten.name())) {
            return;
        }
        opening.lock();
        try {
            if (forgotten.equals(client)) {
                client = null;
            }
        } finally {
            opening.unlock();
        }
    }

    private Outcome send(RequestId id, Command command, long end) {
        byte[] bytes = CommandCodec.encode(new Request(id, command));
        CompletableFuture<Replica.Answer> answer = replica.expect(id);
        try {
            return send(bytes, answer, end);
        } finally {
            replica.forget(id);
        }
    }

    private Outcome send(byte[] bytes, CompletableFuture<Replica.Answer> answer, long end) {
        boolean inDoubt = false;
        while (true) {
            try {
                log.propose(bytes, Duration.ofNanos(Math.max(0, end - System.nanoTime())));
                return outcome(
                        answer.get(Math.max(0, end - System.nanoTime()), TimeUnit.NANOSECONDS),
                        inDoubt);
            } catch (StoreException e) {
                if (answer.isDone()) {
                    return outcome(answer.join(), inDoubt);
                }
                inDoubt |= e.reason() == Reason.AMBIGUOUS;
                if (e.reason() != Reason.AMBIGUOUS || System.nanoTime() > end - PAUSE.toNanos()) {
                    throw inDoubt && e.reason() != Reason.AMBIGUOUS
                            ? new StoreException(
                                    Reason.AMBIGUOUS, String.valueOf(e.getMessage()), e)
                            : e;
                }
                pause(e);
            } catch (TimeoutException e) {
                throw new StoreException(
                        Reason.AMBIGUOUS, "timed out waiting for the command to be applied on this node", e);
            } catch (ExecutionException e) {
                throw new IllegalStateException("the result future failed unexpectedly", e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new StoreException(
                        Reason.AMBIGUOUS, "interrupted while waiting for the result", e);
            }
        }
    }

    private static Outcome outcome(Replica.Answer answer, boolean inDoubt) {
        return new Outcome(answer.result(), answer.applied() && !inDoubt);
    }

    private static void pause(StoreException doubt) {
        try {
            Thread.sleep(PAUSE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw doubt;
        }
    }
}
