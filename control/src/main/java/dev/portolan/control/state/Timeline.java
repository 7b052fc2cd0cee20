package dev.portolan.control.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ObjLongConsumer;

/**
 * An immutable sliding window of values keyed by a positive sequence number, such as watch events by revision.
 * 
 * <p>Versions share structure like those of {@link SortedTree}, but appending at the top and dropping from the bottom are cheaper. Fewer than {@link TimelinePage#WIDTH} dropped values stay reachable until their page is dropped.
 */
final class Timeline<V> {
    private static final Timeline<?> EMPTY =
            new Timeline<>(SortedTree.empty(), TimelinePage.of(0), 0, 0);

    /**
 * All pages but the newest, by page index. Each holds at least one live value.
 */
    private final SortedTree<Long, TimelinePage<V>> older;

    private final TimelinePage<V> newest;

    /**
 * Values up to and including this sequence number are logically removed.
 */
    private final long dropped;

    private final int size;

    private Timeline(
            SortedTree<Long, TimelinePage<V>> older,
            TimelinePage<V> newest,
            long dropped,
            int size) {
        this.older = older;
        this.newest = newest;
        this.dropped = dropped;
        this.size = size;
    }

    @SuppressWarnings("unchecked")
    static <V> Timeline<V> empty() {
        return (Timeline<V>) EMPTY;
    }

    int size() {
        return size;
    }

    Optional<V> get(long number) {
        return number <= dropped
                ? Optional.empty()
                : Optional.ofNullable(page(TimelinePage.positionOf(number)).get(number));
    }

    /**
 * Returns the value with the lowest sequence number.
 */
    Optional<V> first() {
        return Optional.ofNullable(first(older).firstAfter(dropped));
    }

    /**
 * Returns the lowest sequence number. The window must not be empty.
 */
    long firstNumber() {
        return first(older).firstNumberAfter(dropped);
    }

    /**
 * Returns a window with the value added.
 * @throws IllegalArgumentException if the sequence number is in use or in the dropped range
 */
    Timeline<V> with(long number, V value) {
        if (number <= dropped || get(number).isPresent()) {
            throw new IllegalArgumentException("sequence number " + number + " is in use or was dropped");
        }
        long position = TimelinePage.positionOf(number);
        TimelinePage<V> page = page(position).with(number, value);
        if (position < newest.position()) {
            return new Timeline<>(older.put(position, page), newest, dropped, size + 1);
        }
        boolean turned = position > newest.position() && newest.countAfter(dropped) > 0;
        return new Timeline<>(
                turned ? older.put(newest.position(), newest) : older, page, dropped, size + 1);
    }

    /**
 * Returns a window without the values up to and including {@code sequence}. These numbers cannot be used again.
 */
    Timeline<V> after(long number) {
        if (number <= dropped) {
            return this;
        }
        SortedTree<Long, TimelinePage<V>> kept = older;
        int left = size;
        while (true) {
            TimelinePage<V> page = first(kept);
            int remaining = page.countAfter(number);
            left -= page.countAfter(dropped) - remaining;
            if (remaining > 0 || kept.isEmpty()) {
                return new Timeline<>(kept, newest, number, left);
            }
            kept = kept.remove(page.position());
        }
    }

    /**
 * Visits the values above {@code sequence} in ascending order.
 */
    void visitAfter(long number, ObjLongConsumer<V> visitor) {
        long from = Math.max(number, dropped);
        older.visitFrom(
                TimelinePage.positionOf(from),
                (position, page) -> {
                    page.visitAfter(from, visitor);
                    return true;
                });
        newest.visitAfter(from, visitor);
    }

    /**
 * Returns all values in sequence order.
 */
    List<V> values() {
        List<V> values = new ArrayList<>(size);
        visitAfter(dropped, (value, number) -> values.add(value));
        return values;
    }

    private TimelinePage<V> page(long position) {
        return position == newest.position()
                ? newest
                : older.get(position).orElseGet(() -> TimelinePage.of(position));
    }

    private TimelinePage<V> first(SortedTree<Long, TimelinePage<V>> pages) {
        return pages.isEmpty() ? newest : pages.first().orElseThrow().getValue();
    }
}
