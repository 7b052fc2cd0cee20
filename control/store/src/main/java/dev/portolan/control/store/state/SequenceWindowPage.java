package dev.portolan.control.store.state;

import org.jspecify.annotations.Nullable;

import java.util.function.ObjLongConsumer;

/**
 * A page of a {@link SequenceWindow}, with one slot for each of {@link #SLOTS} consecutive sequence
 * numbers. Immutable.
 */
final class SequenceWindowPage<V> {
    static final int SLOTS = 16;

    private final long pageIndex;
    private final @Nullable Object[] values;

    private SequenceWindowPage(long pageIndex, @Nullable Object[] values) {
        this.pageIndex = pageIndex;
        this.values = values;
    }

    static <V> SequenceWindowPage<V> empty(long pageIndex) {
        return new SequenceWindowPage<>(pageIndex, new @Nullable Object[SLOTS]);
    }

    static long pageIndexOf(long sequence) {
        return sequence / SLOTS;
    }

    long pageIndex() {
        return pageIndex;
    }

    @Nullable V get(long sequence) {
        return valueAt((int) (sequence % SLOTS));
    }

    SequenceWindowPage<V> with(long sequence, V value) {
        @Nullable Object[] copy = values.clone();
        copy[(int) (sequence % SLOTS)] = value;
        return new SequenceWindowPage<>(pageIndex, copy);
    }

    int countAfter(long sequence) {
        int count = 0;
        for (int i = slotAfter(sequence); i < SLOTS; i++) {
            count += values[i] == null ? 0 : 1;
        }
        return count;
    }

    @Nullable V firstAfter(long sequence) {
        int slot = usedSlotAfter(sequence);
        return slot < SLOTS ? valueAt(slot) : null;
    }

    /** Returns the sequence number of the value that {@link #firstAfter} finds. */
    long firstSequenceAfter(long sequence) {
        return pageIndex * SLOTS + usedSlotAfter(sequence);
    }

    private int usedSlotAfter(long sequence) {
        int slot = slotAfter(sequence);
        while (slot < SLOTS && values[slot] == null) {
            slot++;
        }
        return slot;
    }

    void visitAfter(long sequence, ObjLongConsumer<V> visitor) {
        for (int i = slotAfter(sequence); i < SLOTS; i++) {
            V value = valueAt(i);
            if (value != null) {
                visitor.accept(value, pageIndex * SLOTS + i);
            }
        }
    }

    @SuppressWarnings("unchecked")
    private @Nullable V valueAt(int slot) {
        return (V) values[slot];
    }

    private int slotAfter(long sequence) {
        return Math.clamp(sequence + 1 - pageIndex * SLOTS, 0, SLOTS);
    }
}
