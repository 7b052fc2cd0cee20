package dev.portolan.chaos.history;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The call and return events of a history in time order. The list is doubly linked, so that an operation can be removed ("lifted") and restored in constant time. A call sorts before a return with the same timestamp, which makes the two operations concurrent. An ambiguous operation has no return event.
 */
final class EventList {
    /**
 * The call or the return of an operation.
 */
    static final class Event {
        private final int operation;
        private final boolean call;
        private final long time;
        private int rank;
        private @Nullable Event answer;
        private @Nullable Event previous;
        private @Nullable Event next;

        private Event(int operation, boolean call, long time) {
            this.operation = operation;
            this.call = call;
            this.time = time;
        }

        /**
 * Returns the operation's index in the history.
 */
        int operation() {
            return operation;
        }

        boolean isCall() {
            return call;
        }

        /**
 * Returns the number of return events before this return event.
 */
        int rank() {
            return rank;
        }

        /**
 * Returns the next event. Must not be called on the tail sentinel; the search stops at a return event before it.
 */
        Event next() {
            if (next == null) {
                throw new IllegalStateException("the search went past the end");
            }
            return next;
        }
    }

    private final Event head = new Event(-1, false, Long.MIN_VALUE);
    private final Event end = new Event(-1, false, Long.MAX_VALUE);
    private int returns;

    private EventList() {}

    static EventList of(List<? extends Operation<?>> history) {
        List<Event> events = new ArrayList<>();
        for (int i = 0; i < history.size(); i++) {
            Operation<?> operation = history.get(i);
            Event call = new Event(i, true, operation.invoked());
            events.add(call);
            if (!operation.isAmbiguous()) {
                call.answer = new Event(i, false, operation.returned().getAsLong());
                events.add(call.answer);
            }
        }
        events.sort(
                Comparator.comparingLong((Event event) -> event.time)
                        .thenComparing(event -> !event.call));
        EventList list = new EventList();
        Event last = list.head;
        for (Event event : events) {
            if (!event.call) {
                event.rank = list.returns++;
            }
            last.next = event;
            event.previous = last;
            last = event;
        }
        last.next = list.end;
        list.end.previous = last;
        return list;
    }

    boolean hasReturns() {
        return returns > 0;
    }

    /**
 * Returns the first remaining event, or the tail sentinel if all are lifted.
 */
    Event first() {
        return head.next();
    }

    /**
 * Removes a call and its return event.
 */
    void lift(Event call) {
        unlink(call);
        if (call.answer != null) {
            unlink(call.answer);
            returns--;
        }
    }

    /**
 * Restores an operation, which must be the most recently lifted one.
 */
    void unlift(Event call) {
        if (call.answer != null) {
            link(call.answer);
            returns++;
        }
        link(call);
    }

    private static void unlink(Event event) {
        if (event.previous != null) {
            event.previous.next = event.next;
        }
        if (event.next != null) {
            event.next.previous = event.previous;
        }
    }

    private static void link(Event event) {
        if (event.previous != null) {
            event.previous.next = event;
        }
        if (event.next != null) {
            event.next.previous = event;
        }
    }
}
