package dev.portolan.chaos.federation;

import dev.portolan.model.placement.PlacementDecider;
import dev.portolan.model.placement.PlanCommitter;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.Write;
import dev.portolan.scheduler.Scheduler;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** The faults between the scheduling loop and the store. They last across changes of leader. */
final class SchedulingFaults {
    enum Kind {
        /** Watch events reach the loop late. */
        DELIVERY_LATE(5),
        /** Watch events reach the loop twice, the second time possibly after newer ones. */
        DELIVERY_REPEATED(5),
        /** The loop's writes reach the store late, and in any order. */
        REQUESTS_LATE(2),
        /** The state machine receives a delayed duplicate of a request. */
        REQUESTS_REPEATED(4),
        /** Commits are rejected for no reason that the loop can see. */
        COMMITS_REFUSED(6),
        /** A commit gets no response, and may or may not have taken effect. */
        RESPONSES_LOST(8),
        /** The store checks no capacity. This is a bug, which the checks must notice. */
        CAPACITY_UNCHECKED(1);

        private final int oneIn;

        Kind(int oneIn) {
            this.oneIn = oneIn;
        }
    }

    private static final int MAX_DELAY_MILLIS = 3_000;

    /** The placement algorithm, which a test of the checks replaces with a broken one. */
    PlacementDecider decider = Scheduler.standard();

    private final FederationClock clock;
    private final RandomGenerator random;
    private List<Kind> enabled = List.of();

    SchedulingFaults(FederationClock clock, long seed) {
        this.clock = clock;
        random = new SplittableRandom(seed);
    }

    void enableOnly(List<Kind> kinds) {
        enabled = kinds;
    }

    /** Runs an action after a random delay if a fault occurs now, and returns whether it does. */
    boolean defers(Kind kind, Runnable action) {
        if (!occurs(kind)) {
            return false;
        }
        clock.after(Duration.ofMillis(random.nextInt(MAX_DELAY_MILLIS)), action);
        return true;
    }

    private boolean occurs(Kind kind) {
        return enabled.contains(kind) && random.nextInt(kind.oneIn) == 0;
    }

    PlanCommitter.Outcome commit(
            PlanCommitter.Commit commit, PlanCommitter committer, ResourceStore store) {
        if (occurs(Kind.COMMITS_REFUSED)) {
            return new PlanCommitter.Refused(List.of());
        }
        if (occurs(Kind.RESPONSES_LOST)) {
            if (random.nextBoolean()) {
                committer.commit(commit);
            }
            throw new StoreException(StoreException.Reason.UNAVAILABLE, "no response");
        }
        if (occurs(Kind.CAPACITY_UNCHECKED)) {
            store.write(
                    commit.expected().isEmpty()
                            ? Write.create(commit.key(), commit.placement())
                            : new Write.Update(commit.key(), commit.placement(), Optional.empty()));
            return new PlanCommitter.Committed(store.revision());
        }
        return committer.commit(commit);
    }
}
