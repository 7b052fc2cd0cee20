package dev.portolan.replication.agent;

import dev.portolan.replication.ReplicationException;

import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** A deadline on the monotonic clock, which starts when it is created. */
final class PollingDeadline implements StorageSnapshots.Deadline {
    private final AgentClock clock;
    private final Duration limit;
    private final Duration pollInterval;
    private final BooleanSupplier wanted;
    private final long startNanos;

    /**
     * @param wanted returns false to cancel the wait
     */
    PollingDeadline(
            AgentClock clock, Duration limit, Duration pollInterval, BooleanSupplier wanted) {
        this.clock = clock;
        this.limit = limit;
        this.pollInterval = pollInterval;
        this.wanted = wanted;
        startNanos = clock.nanos().getAsLong();
    }

    @Override
    public void check(String waitingFor) {
        if (!wanted.getAsBoolean()) {
            throw new ReplicationException("cancelled while waiting for " + waitingFor);
        }
        if (clock.nanos().getAsLong() - startNanos > limit.toNanos()) {
            throw new ReplicationException(
                    "timed out after " + limit.toSeconds() + " s waiting for " + waitingFor);
        }
    }

    @Override
    public void await(Supplier<Optional<String>> step) {
        for (Optional<String> pending = step.get(); pending.isPresent(); pending = step.get()) {
            check(pending.get());
            try {
                Thread.sleep(pollInterval);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new ReplicationException("interrupted while waiting for " + pending.get());
            }
        }
    }
}
