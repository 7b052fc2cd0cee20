package dev.portolan.model.simulation;

import java.util.PriorityQueue;
import java.util.function.BooleanSupplier;

/**
 * The clock and event queue of a discrete-event simulation. Events run in time order, and simultaneous events in the order in which they were scheduled. The caller chooses the time unit. Not thread-safe.
 */
public final class VirtualTime {
    private static final long MOST_HAPPENINGS = 2_000_000;

    private final PriorityQueue<Event> events = new PriorityQueue<>();
    private long now;
    private long noted;
    private long happened;

    private record Event(long at, long number, Runnable what) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            int byTime = Long.compare(at, other.at);
            return byTime != 0 ? byTime : Long.compare(number, other.number);
        }
    }

    /**
 * Returns the time since the start of the simulation.
 */
    public long now() {
        return now;
    }

    /**
 * Schedules an action. A time in the past is treated as now.
 */
    public void at(long time, Runnable what) {
        events.add(new Event(Math.max(time, now), noted++, what));
    }

    public void in(long delay, Runnable what) {
        at(now + delay, what);
    }

    /**
 * Advances the clock and runs all events that fall due.
 */
    public void pass(long time) {
        var _ = runUntil(() -> false, time);
    }

    /**
 * Runs events until a condition is true or the timeout has passed.
 * @return true if the condition became true in time
 * @throws IllegalStateException if the simulation exceeds its event limit, which suggests a livelock
 */
    public boolean runUntil(BooleanSupplier condition, long atMost) {
        long end = now + atMost;
        while (!condition.getAsBoolean()) {
            Event next = events.peek();
            if (next == null || next.at > end) {
                now = end;
                return condition.getAsBoolean();
            }
            events.remove();
            now = next.at;
            if (++happened > MOST_HAPPENINGS) {
                throw new IllegalStateException(
                        "the simulation ran more than " + MOST_HAPPENINGS + " events by time " + now);
            }
            next.what.run();
        }
        return true;
    }
}
