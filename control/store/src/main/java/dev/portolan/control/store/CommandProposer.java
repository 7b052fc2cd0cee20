package dev.portolan.control.store;

import dev.portolan.control.store.log.CommandLog;
import dev.portolan.control.store.state.CommandCodec;
import dev.portolan.control.store.state.CommandRequest;
import dev.portolan.control.store.state.RequestId;
import dev.portolan.control.store.state.StoreCommand;
import dev.portolan.control.store.state.StoreResult;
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

/**
 * Proposes commands to the log and waits until the local state machine has applied them.
 *
 * <p>A command with an unknown outcome is retried under the same {@link RequestId}, which the state
 * machine deduplicates. After the timeout it is reported as ambiguous and never sent again.
 * Thread-safe.
 */
public final class CommandProposer {
    private static final Duration RETRY_DELAY = Duration.ofMillis(20);

    private final CommandLog log;
    private final StateMachineReplica replica;
    private final String label;
    private final Duration timeout;
    private final Object sessionLock = new Object();
    // Written under sessionLock.
    private volatile @Nullable Session session;

    /**
     * A client session: the name under which requests are deduplicated, and the last sequence
     * number used.
     */
    private record Session(String name, AtomicLong sequence) {
        RequestId nextRequestId() {
            return new RequestId(name, sequence.incrementAndGet());
        }
    }

    /**
     * The result of sending a request.
     *
     * @param definitive true if no earlier attempt of the request can have had a different result
     */
    private record Outcome(StoreResult result, boolean definitive) {}

    /**
     * @param label a human-readable prefix for this node's session names
     */
    public CommandProposer(
            CommandLog log, StateMachineReplica replica, String label, Duration timeout) {
        this.log = log;
        this.replica = replica;
        this.label = label;
        this.timeout = timeout;
    }

    /**
     * Commits a command and returns the state machine's result.
     *
     * @throws StoreException if no result arrives in time; with {@code AMBIGUOUS} if the command
     *     may have been applied or may still be
     */
    public StoreResult propose(StoreCommand command) {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        while (true) {
            Session current = currentSession(deadlineNanos);
            RequestId id = current.nextRequestId();
            Outcome outcome = send(id, command, deadlineNanos);
            switch (outcome.result()) {
                case StoreResult.RequestExpired expired -> {
                    if (!outcome.definitive()) {
                        throw new StoreException(
                                Reason.AMBIGUOUS,
                                "request "
                                        + id
                                        + " is outside the deduplication window and may already"
                                        + " have been applied");
                    }
                    dropIfExpired(current);
                }
                case StoreResult result -> {
                    return result;
                }
            }
        }
    }

    /** Returns this node's session, opening one if necessary. */
    private Session currentSession(long deadlineNanos) {
        Session existing = session;
        if (existing != null) {
            return existing;
        }
        synchronized (sessionLock) {
            Session opened = session;
            if (opened == null) {
                opened = openSession(deadlineNanos);
                session = opened;
            }
            return opened;
        }
    }

    /** Registers a session. A failure is never ambiguous: the caller's command is not sent yet. */
    private Session openSession(long deadlineNanos) {
        var id = new RequestId(label + "/" + UUID.randomUUID(), 1);
        StoreResult result;
        try {
            result = send(id, new StoreCommand.OpenSession(label), deadlineNanos).result();
        } catch (StoreException e) {
            throw e.reason() == Reason.AMBIGUOUS
                    ? new StoreException(
                            Reason.UNAVAILABLE,
                            "cannot open a client session: " + e.getMessage(),
                            e)
                    : e;
        }
        if (result instanceof StoreResult.SessionOpened opened) {
            return new Session(opened.client(), new AtomicLong());
        }
        throw new StoreException(
                Reason.UNAVAILABLE, "cannot open a client session: unexpected result " + result);
    }

    /**
     * Drops the session if the state machine has evicted it, so that the next request opens a new
     * one.
     */
    private void dropIfExpired(Session expired) {
        if (replica.state().hasSession(expired.name())) {
            return;
        }
        synchronized (sessionLock) {
            if (expired.equals(session)) {
                session = null;
            }
        }
    }

    private Outcome send(RequestId id, StoreCommand command, long deadlineNanos) {
        byte[] bytes = CommandCodec.encode(new CommandRequest(id, command));
        CompletableFuture<StateMachineReplica.Completion> completion = replica.register(id);
        try {
            return send(bytes, completion, deadlineNanos);
        } finally {
            replica.unregister(id);
        }
    }

    private Outcome send(
            byte[] bytes,
            CompletableFuture<StateMachineReplica.Completion> completion,
            long deadlineNanos) {
        boolean mayHaveCommitted = false;
        while (true) {
            try {
                log.propose(bytes, Duration.ofNanos(remainingNanos(deadlineNanos)));
                var completed = completion.get(remainingNanos(deadlineNanos), TimeUnit.NANOSECONDS);
                return outcome(completed, mayHaveCommitted);
            } catch (StoreException e) {
                if (completion.isDone()) {
                    return outcome(completion.join(), mayHaveCommitted);
                }
                mayHaveCommitted |= e.reason() == Reason.AMBIGUOUS;
                if (e.reason() != Reason.AMBIGUOUS
                        || deadlineNanos - System.nanoTime() < RETRY_DELAY.toNanos()) {
                    throw mayHaveCommitted && e.reason() != Reason.AMBIGUOUS
                            ? new StoreException(
                                    Reason.AMBIGUOUS, String.valueOf(e.getMessage()), e)
                            : e;
                }
                sleepBeforeRetry(e);
            } catch (TimeoutException e) {
                throw new StoreException(
                        Reason.AMBIGUOUS,
                        "timed out waiting for the command to be applied on this node",
                        e);
            } catch (ExecutionException e) {
                throw new IllegalStateException("the result future failed unexpectedly", e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new StoreException(
                        Reason.AMBIGUOUS, "interrupted while waiting for the result", e);
            }
        }
    }

    private static Outcome outcome(
            StateMachineReplica.Completion completion, boolean mayHaveCommitted) {
        return new Outcome(completion.result(), completion.appliedLocally() && !mayHaveCommitted);
    }

    private static long remainingNanos(long deadlineNanos) {
        return Math.max(0, deadlineNanos - System.nanoTime());
    }

    private static void sleepBeforeRetry(StoreException ambiguousFailure) {
        try {
            Thread.sleep(RETRY_DELAY);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw ambiguousFailure;
        }
    }
}
