package dev.portolan.model.collection;

import java.lang.ref.WeakReference;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * A table of fixed size that replaces equal immutable values by one instance. Thread-safe.
 *
 * <p>A slot holds one value, so values with equal hash codes cannot form a chain; a collision only
 * ends the sharing of the older one. The references are weak, so unused values take no memory.
 */
public final class WeakInterner {
    private static final int SLOT_BITS = 14;

    /** Spreads similar hash codes (Fibonacci hashing). */
    private static final int GOLDEN_RATIO = 0x9E3779B9;

    private final AtomicReferenceArray<WeakReference<Object>> slots =
            new AtomicReferenceArray<>(1 << SLOT_BITS);

    /** Returns an equal instance from the table, or adds and returns the given one. */
    @SuppressWarnings("unchecked") // The cast is safe: equal values have the same type.
    public <T> T intern(T value) {
        int slot = (value.hashCode() * GOLDEN_RATIO) >>> (Integer.SIZE - SLOT_BITS);
        WeakReference<Object> reference = slots.get(slot);
        Object canonical = reference == null ? null : reference.get();
        if (canonical != null && canonical.equals(value)) {
            return (T) canonical;
        }
        slots.set(slot, new WeakReference<>(value));
        return value;
    }
}
