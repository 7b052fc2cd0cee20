package dev.portolan.chaos.history;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The call and return events of a history in time order. The list is doubly linked, so that an
 * operation can be removed ("lifted") and restored in constant time. A call sorts before a return
 * with the same timestamp, which makes the two operations concurrent. An ambiguous operation has no
 * return event.
 */
final class HistoryEventList {
    /** The call or the return of an operation. */
    static final class Event {
        private final int operationIndex;
        private final boolean call;
        private final long time;
        private int rank;
        private @Nullable Event returnEvent;
        private @Nullable Event previous;
        private @Nullable Event next;

        private Event(int operationIndex, boolean call, long time) {
            this.operationIndex = operationIndex;
            this.call = call;
            this.time = time;
        }

        /** Returns the operation's index in the history. */
        int operationIndex() {
            return operationIndex;
        }

        boolean isCall() {
            return call;
        }

        /** Returns the number of return events before this return event. */
        int rank() {
            return rank;
        }

        /**
         * Returns the next event. Must not be called on the tail sentinel; the search stops at a
         * return event before it.
         */
        Event next() {
            if (next == null) {
                throw new IllegalStateException("the search went past the end");
            }
            return next;
        }
    }

    private final Event head = new Event(-1, false, Long.MIN_VALUE);
    private final Event tail = new Event(-1, false, Long.MAX_VALUE);
    private int remainingReturns;

    private HistoryEventList() {}

    static HistoryEventList of(List<? extends ClientOperation<?>> history) {
        List<Event> events = new ArrayList<>();
        for (int i = 0; i < history.size(); i++) {
            ClientOperation<?> operation = history.get(i);
            Event call = new Event(i, true, operation.invokedAt());
            events.add(call);
            if (!operation.isAmbiguous()) {
                call.returnEvent = new Event(i, false, operation.returnedAt().getAsLong());
                events.add(call.returnEvent);
            }
        }
        events.sort(
                Comparator.comparingLong((Event event) -> event.time)
                        .thenComparing(event -> !event.call));
        HistoryEventList list = new HistoryEventList();
        Event last = list.head;
        for (Event event : events) {
            if (!event.call) {
                event.rank = list.remainingReturns++;
            }
            last.next = event;
            event.previous = last;
            last = event;
        }
        last.next = list.tail;
        list.tail.previous = last;
        return list;
    }

    boolean hasReturns() {
        return remainingReturns > 0;
    }

    /** Returns the first remaining event, or the tail sentinel if all are lifted. */
    Event first() {
        return head.next();
    }

    /** Removes a call and its return event. */
    void lift(Event call) {
        unlink(call);
        if (call.returnEvent != null) {
            unlink(call.returnEvent);
            remainingReturns--;
        }
    }

    /** Restores an operation, which must be the most recently lifted one. */
    void unlift(Event call) {
        if (call.returnEvent != null) {
            link(call.returnEvent);
            remainingReturns++;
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
