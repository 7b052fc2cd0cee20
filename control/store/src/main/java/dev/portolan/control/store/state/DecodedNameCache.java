package dev.portolan.control.store.state;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * An interning cache from encoded bytes to decoded names, such as namespaces and resource types.
 * Objects then share one instance of each name, and equality checks succeed by identity.
 * Direct-mapped: a collision replaces the older entry. Thread-safe.
 */
final class DecodedNameCache<T> {
    private static final int SLOT_COUNT = 1024;
    private static final int MAX_KEY_BYTES = 256;

    private final AtomicReferenceArray<@Nullable CacheEntry<T>> slots =
            new AtomicReferenceArray<>(SLOT_COUNT);

    private static final class CacheEntry<T> {
        final byte[] bytes;
        final T value;

        CacheEntry(byte[] bytes, T value) {
            this.bytes = bytes;
            this.value = value;
        }
    }

    @Nullable T get(byte[] bytes, int from, int to) {
        if (to - from > MAX_KEY_BYTES) {
            return null;
        }
        CacheEntry<T> entry = slots.get(slotOf(bytes, from, to));
        return entry != null && Arrays.equals(entry.bytes, 0, entry.bytes.length, bytes, from, to)
                ? entry.value
                : null;
    }

    void put(byte[] bytes, int from, int to, T value) {
        if (to - from <= MAX_KEY_BYTES) {
            slots.set(
                    slotOf(bytes, from, to),
                    new CacheEntry<>(Arrays.copyOfRange(bytes, from, to), value));
        }
    }

    private static int slotOf(byte[] bytes, int from, int to) {
        int hash = 0;
        for (int i = from; i < to; i++) {
            hash = hash * 31 + bytes[i];
        }
        return (hash ^ (hash >>> 16)) & (SLOT_COUNT - 1);
    }
}
