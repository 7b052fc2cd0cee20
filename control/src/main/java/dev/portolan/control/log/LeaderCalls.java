package dev.portolan.control.log;

import dev.portolan.control.peer.PeerTransport;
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
 * The client side of the log: sends proposals and ReadIndex requests to the current leader, and waits until this node has applied the returned index. Blocking and thread-safe.
 */
public final class LeaderCalls {
    private static final Duration RETRY = Duration.ofMillis(20);

    /**
 * The limit on concurrent proposals from this node.
 */
    private static final int IN_FLIGHT = 1_024;

    private final Supplier<Leader> leader;
    private final AppliedIndex applied;
    private final BooleanSupplier closed;
    private final Expiry expiry;
    private final Semaphore inFlight = new Semaphore(IN_FLIGHT);

    /**
 * Creates a client.
 * @param leader supplies the currently known leader for each attempt
 */
    public LeaderCalls(Supplier<Leader> leader, AppliedIndex applied, BooleanSupplier closed) {
        this.leader = leader;
        this.applied = applied;
        this.closed = closed;
        this.expiry = new Expiry(closed);
    }

    /**
 * See {@link CommandLog#propose}.
 */
    public LogIndex propose(byte[] command, Duration patience) {
        if (command.length > CommandLog.LARGEST_COMMAND) {
            throw new StoreException(
                    Reason.TOO_LARGE,
                    "the command has " + command.length + " bytes; the limit is " + CommandLog.LARGEST_COMMAND);
        }
        Deadline deadline = Deadline.in(patience);
        if (!enter(deadline)) {
            throw unavailable("this node already has " + IN_FLIGHT + " commands in flight");
        }
        try {
            return ask(there -> there.append(command, deadline.left()), deadline, Reason.AMBIGUOUS);
        } finally {
            inFlight.release();
        }
    }

    /**
 * See {@link CommandLog#readIndex}.
 */
    public LogIndex readIndex(Duration patience) {
        Deadline deadline = Deadline.in(patience);
        return ask(there -> there.confirmedIndex(deadline.left()), deadline, Reason.UNAVAILABLE);
    }

    /**
 * Calls the leader, retrying until the deadline while that is safe.
 * @param inDoubt the failure reason to report if the last attempt may have taken effect
 */
    private LogIndex ask(
            Function<Leader, CompletableFuture<Long>> question, Deadline deadline, Reason inDoubt) {
        while (!deadline.isOver()) {
            if (closed.getAsBoolean()) {
                throw new StoreException(Reason.CLOSED, "the log is closed");
            }
            try {
                return new LogIndex(
                        expiry.await(
                                question.apply(leader.get()).thenCompose(applied::reached),
                                deadline));
            } catch (ExecutionException e) {
                boolean harmless =
                        inDoubt == Reason.UNAVAILABLE
                                || e.getCause() instanceof NotLeaderException
                                || e.getCause() instanceof PeerTransport.NotSentException;
                if (!harmless) {
                    throw new StoreException(
                            inDoubt, "the leader's response was lost: " + e.getCause(), e);
                }
                pause(deadline);
            } catch (TimeoutException e) {
                throw new StoreException(
                        inDoubt,
                        "timed out waiting for the leader or for this node to catch up; the applied index is " + applied.get(),
                        e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new StoreException(inDoubt, "interrupted while waiting for the leader's response", e);
            }
        }
        throw unavailable("the control cluster has no leader that this node can reach");
    }

    private boolean enter(Deadline deadline) {
        try {
            return inFlight.tryAcquire(deadline.leftNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw unavailable("interrupted before the command was sent");
        }
    }

    private static void pause(Deadline deadline) {
        try {
            TimeUnit.NANOSECONDS.sleep(Math.min(RETRY.toNanos(), deadline.leftNanos()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw unavailable("interrupted while waiting for a leader");
        }
    }

    private static StoreException unavailable(String message) {
        return new StoreException(Reason.UNAVAILABLE, message);
    }
}
