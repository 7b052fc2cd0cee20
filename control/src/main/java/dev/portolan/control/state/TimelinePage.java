package dev.portolan.control.state;

import org.jspecify.annotations.Nullable;

import java.util.function.ObjLongConsumer;

/**
 * A page of a {@link Timeline}, with one slot for each of {@link #WIDTH} consecutive sequence numbers. Immutable.
 */
final class TimelinePage<V> {
    static final int WIDTH = 16;

    private final long position;
    private final @Nullable Object[] values;

    private TimelinePage(long position, @Nullable Object[] values) {
        this.position = position;
        this.values = values;
    }

    static <V> TimelinePage<V> of(long position) {
        return new TimelinePage<>(position, new @Nullable Object[WIDTH]);
    }

    static long positionOf(long number) {
        return number / WIDTH;
    }

    long position() {
        return position;
    }

    @Nullable V get(long number) {
        return at((int) (number % WIDTH));
    }

    TimelinePage<V> with(long number, V value) {
        @Nullable Object[] changed = values.clone();
        changed[(int) (number % WIDTH)] = value;
        return new TimelinePage<>(position, changed);
    }

    int countAfter(long number) {
        int count = 0;
        for (int i = slotAfter(number); i < WIDTH; i++) {
            count += values[i] == null ? 0 : 1;
        }
        return count;
    }

    @Nullable V firstAfter(long number) {
        int slot = usedSlotAfter(number);
        return slot < WIDTH ? at(slot) : null;
    }

    /**
 * Returns the sequence number of the value that {@link #firstAfter} finds.
 */
    long firstNumberAfter(long number) {
        return position * WIDTH + usedSlotAfter(number);
    }

    private int usedSlotAfter(long number) {
        int slot = slotAfter(number);
        while (slot < WIDTH && values[slot] == null) {
            slot++;
        }
        return slot;
    }

    void visitAfter(long number, ObjLongConsumer<V> visitor) {
        for (int i = slotAfter(number); i < WIDTH; i++) {
            V value = at(i);
            if (value != null) {
                visitor.accept(value, position * WIDTH + i);
            }
        }
    }

    @SuppressWarnings("unchecked")
    private @Nullable V at(int slot) {
        return (V) values[slot];
    }

    private int slotAfter(long number) {
        return Math.clamp(number + 1 - position * WIDTH, 0, WIDTH);
    }
}
