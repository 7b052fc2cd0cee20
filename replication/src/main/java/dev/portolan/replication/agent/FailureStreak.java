package dev.portolan.replication.agent;

import dev.portolan.model.volume.Epoch;
import dev.portolan.model.volume.Obstacle;
import dev.portolan.replication.ReplicationException;

import java.util.Optional;

/**
 * Turns a step that keeps failing in one epoch into an {@link Obstacle}. One thread records; any
 * thread may read.
 */
final class FailureStreak {
    /** Fewer failures may be bad luck, such as a pod that restarts during a snapshot. */
    private static final int MIN_FAILURES = 3;

    private record Streak(Epoch epoch, int failures, Obstacle last) {}

    private volatile Optional<Streak> streak = Optional.empty();

    /** Runs a step, and records whether it throws. */
    void attempt(Epoch epoch, Obstacle.Reason reason, Runnable step) {
        try {
            step.run();
            clear();
        } catch (ReplicationException e) {
            fail(epoch, new Obstacle(reason, String.valueOf(e.getMessage())));
            throw e;
        }
    }

    void fail(Epoch epoch, Obstacle obstacle) {
        int before = in(epoch).map(Streak::failures).orElse(0);
        streak = Optional.of(new Streak(epoch, Math.min(before + 1, MIN_FAILURES), obstacle));
    }

    void clear() {
        streak = Optional.empty();
    }

    Optional<Obstacle> obstacle(Epoch epoch) {
        return in(epoch).filter(found -> found.failures() == MIN_FAILURES).map(Streak::last);
    }

    private Optional<Streak> in(Epoch epoch) {
        return streak.filter(found -> found.epoch().equals(epoch));
    }
}
