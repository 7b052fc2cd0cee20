package dev.portolan.model.simulation;

import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;

/**
 * The clock and event queue of a discrete-event simulation. Events run in time order, and
 * simultaneous events in the order in which they were scheduled. The caller chooses the time unit.
 * Not thread-safe.
 */
public final class VirtualTime {
    private static final long MAX_EVENTS = 2_000_000;

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private long now;
    private long nextSequence;
    private long executedEvents;

    private record Event(long dueTime, long sequence, Runnable action)
            implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            int byTime = Long.compare(dueTime, other.dueTime);
            return byTime != 0 ? byTime : Long.compare(sequence, other.sequence);
        }
    }

    /** Returns the time since the start of the simulation. */
    public long now() {
        return now;
    }

    /** Schedules an action. A time in the past is treated as now. */
    public void scheduleAt(long time, Runnable action) {
        events.add(new Event(Math.max(time, now), nextSequence++, action));
    }

    public void scheduleAfter(long delay, Runnable action) {
        scheduleAt(now + delay, action);
    }

    /** Advances the clock and runs all events that fall due. */
    public void advance(long duration) {
        var _ = runUntil(() -> false, duration);
    }

    /**
     * Runs events until a condition is true or the timeout has passed.
     *
     * @return true if the condition became true in time
     * @throws IllegalStateException if the simulation exceeds its event limit, which suggests a
     *     livelock
     */
    public boolean runUntil(BooleanSupplier condition, long timeout) {
        long deadline = now + timeout;
        while (!condition.getAsBoolean()) {
            Event next = events.peek();
            if (next == null || next.dueTime > deadline) {
                now = deadline;
                return condition.getAsBoolean();
            }
            events.remove();
            now = next.dueTime;
            if (++executedEvents > MAX_EVENTS) {
                throw new IllegalStateException(
                        "the simulation ran more than " + MAX_EVENTS + " events by time " + now);
            }
            next.action.run();
        }
        return true;
    }
}
