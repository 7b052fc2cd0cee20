package dev.portolan.replication.agent;

import com.google.common.collect.Comparators;

import dev.portolan.replication.ReplicationException;
import dev.portolan.replication.generation.DurableFileOps;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;

/**
 * The time by which a node deletes old data. It follows a jump of the wall clock only after the
 * jump has lasted for a day, and counts on with the monotonic clock meanwhile. Its time is stored,
 * so a restart with a wrong clock is a jump too, and so is a long downtime. Thread-safe.
 */
final class RetentionClock {
    /** The largest step that is followed at once. */
    private static final Duration TOLERANCE = Duration.ofHours(1);

    private static final Duration HOLD = Duration.ofDays(1);
    private static final Duration SAVE_INTERVAL = Duration.ofMinutes(10);

    private final AgentClock clock;
    private final Path file;

    // All guarded by this.
    private Instant believed;
    private long readNanos;

    /** The last time at which the wall clock was believed. */
    private Instant agreed;

    /** Only the thread that calls {@link #saveIfDue} uses it. */
    private Instant saved = Instant.EPOCH;

    RetentionClock(AgentClock clock, Path dataDirectory) {
        this.clock = clock;
        file = dataDirectory.resolve("clock");
        readNanos = clock.nanos().getAsLong();
        try {
            String[] stored = Files.readString(file).split(" ", 2);
            believed = Instant.parse(stored[0]);
            agreed = Instant.parse(stored[stored.length - 1]);
        } catch (IOException | DateTimeParseException _) {
            believed = clock.wall().instant(); // The node is new.
            agreed = believed;
        }
    }

    /** Returns a time that has certainly passed. */
    Instant earliest() {
        return Comparators.min(believed(), clock.wall().instant());
    }

    /** Returns the time from which to count a period that must not be cut short. */
    Instant latest() {
        return Comparators.max(believed(), clock.wall().instant());
    }

    /** Returns the latest time that a snapshot from any correct clock can have. */
    Instant horizon() {
        return believed().plus(TOLERANCE);
    }

    /** Returns true while the wall clock is not believed. */
    boolean hasJumped() {
        return areApart(believed(), clock.wall().instant(), TOLERANCE);
    }

    private synchronized Instant believed() {
        long nanos = clock.nanos().getAsLong();
        Instant wall = clock.wall().instant();
        believed = believed.plusNanos(nanos - readNanos);
        readNanos = nanos;
        if (!areApart(believed, wall, TOLERANCE) || areApart(agreed, believed, HOLD)) {
            believed = wall;
            agreed = wall;
        }
        return believed;
    }

    /** Call it often: a jump counts from the last reading before it. */
    void saveIfDue() {
        Instant now = believed();
        if (areApart(saved, now, SAVE_INTERVAL)) {
            try {
                DurableFileOps.replaceAtomically(file, state().getBytes(StandardCharsets.UTF_8));
                saved = now;
            } catch (IOException e) {
                throw new ReplicationException("cannot write " + file, e);
            }
        }
    }

    private synchronized String state() {
        return believed + " " + agreed;
    }

    private static boolean areApart(Instant first, Instant second, Duration limit) {
        return Duration.between(first, second).abs().compareTo(limit) > 0;
    }
}
