package dev.portolan.control.engines.leader;

import dev.portolan.control.raft.peer.PeerTransport;
import dev.portolan.control.store.log.CommandLog;
import dev.portolan.control.store.log.LogIndex;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoreException.Reason;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The client side of the log: sends proposals and ReadIndex requests to the current leader, and
 * waits until this node has applied the returned index. Blocking and thread-safe.
 */
public final class LeaderClient {
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(20);

    /** The limit on concurrent proposals from this node. */
    private static final int MAX_IN_FLIGHT = 1_024;

    private final Supplier<LeaderEndpoint> leader;
    private final AppliedIndex applied;
    private final BooleanSupplier closed;
    private final TimeoutSweeper timeouts;
    private final Semaphore inFlight = new Semaphore(MAX_IN_FLIGHT);

    /**
     * Creates a client.
     *
     * @param leader supplies the currently known leader for each attempt
     */
    public LeaderClient(
            Supplier<LeaderEndpoint> leader, AppliedIndex applied, BooleanSupplier closed) {
        this.leader = leader;
        this.applied = applied;
        this.closed = closed;
        this.timeouts = new TimeoutSweeper(closed);
    }

    /** See {@link CommandLog#propose}. */
    public LogIndex propose(byte[] command, Duration timeout) {
        if (command.length > CommandLog.MAX_COMMAND_BYTES) {
            throw new StoreException(
                    Reason.TOO_LARGE,
                    "the command has "
                            + command.length
                            + " bytes; the limit is "
                            + CommandLog.MAX_COMMAND_BYTES);
        }
        CallDeadline deadline = CallDeadline.after(timeout);
        if (!acquirePermit(deadline)) {
            throw unavailable("this node already has " + MAX_IN_FLIGHT + " commands in flight");
        }
        try {
            return callLeader(
                    endpoint -> endpoint.propose(command, deadline.remaining()),
                    deadline,
                    Reason.AMBIGUOUS);
        } finally {
            inFlight.release();
        }
    }

    /** See {@link CommandLog#readIndex}. */
    public LogIndex readIndex(Duration timeout) {
        CallDeadline deadline = CallDeadline.after(timeout);
        return callLeader(
                endpoint -> endpoint.readIndex(deadline.remaining()), deadline, Reason.UNAVAILABLE);
    }

    /**
     * Calls the leader, retrying until the deadline while that is safe. A read can always be
     * retried, a proposal only if it was certainly not appended.
     *
     * @param unknownOutcome the failure reason to report if the last attempt may have taken effect:
     *     {@code UNAVAILABLE} for a read, {@code AMBIGUOUS} for a proposal
     */
    private LogIndex callLeader(
            Function<LeaderEndpoint, CompletableFuture<Long>> request,
            CallDeadline deadline,
            Reason unknownOutcome) {
        while (!deadline.isExpired()) {
            if (closed.getAsBoolean()) {
                throw new StoreException(Reason.CLOSED, "the log is closed");
            }
            try {
                return new LogIndex(
                        timeouts.await(
                                request.apply(leader.get()).thenCompose(applied::whenApplied),
                                deadline));
            } catch (ExecutionException e) {
                boolean retryable =
                        unknownOutcome == Reason.UNAVAILABLE
                                || e.getCause() instanceof NotLeaderException
                                || e.getCause() instanceof PeerTransport.NotSentException;
                if (!retryable) {
                    throw new StoreException(
                            unknownOutcome, "the leader's response was lost: " + e.getCause(), e);
                }
                sleepBeforeRetry(deadline);
            } catch (TimeoutException e) {
                throw new StoreException(
                        unknownOutcome,
                        "timed out waiting for the leader or for this node to catch up; the applied"
                                + " index is "
                                + applied.get(),
                        e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new StoreException(
                        unknownOutcome, "interrupted while waiting for the leader's response", e);
            }
        }
        throw unavailable("the control cluster has no leader that this node can reach");
    }

    private boolean acquirePermit(CallDeadline deadline) {
        try {
            return inFlight.tryAcquire(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw unavailable("interrupted before the command was sent");
        }
    }

    private static void sleepBeforeRetry(CallDeadline deadline) {
        try {
            TimeUnit.NANOSECONDS.sleep(
                    Math.min(RETRY_INTERVAL.toNanos(), deadline.remainingNanos()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw unavailable("interrupted while waiting for a leader");
        }
    }

    private static StoreException unavailable(String message) {
        return new StoreException(Reason.UNAVAILABLE, message);
    }
}
