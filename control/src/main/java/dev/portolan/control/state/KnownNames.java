package dev.portolan.control.state;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * An interning cache from encoded bytes to decoded names, such as namespaces and resource types. Objects then share one instance of each name, and equality checks succeed by identity. Direct-mapped: a collision replaces the older entry. Thread-safe.
 */
final class KnownNames<T> {
    private static final int PLACES = 1024;
    private static final int LONGEST = 256;

    private final AtomicReferenceArray<@Nullable Known<T>> places =
            new AtomicReferenceArray<>(PLACES);

    private static final class Known<T> {
        final byte[] bytes;
        final T value;

        Known(byte[] bytes, T value) {
            this.bytes = bytes;
            this.value = value;
        }
    }

    @Nullable T find(byte[] bytes, int from, int to) {
        if (to - from > LONGEST) {
            return null;
        }
        Known<T> known = places.get(place(bytes, from, to));
        return known != null && Arrays.equals(known.bytes, 0, known.bytes.length, bytes, from, to)
                ? known.value
                : null;
    }

    void add(byte[] bytes, int from, int to, T value) {
        if (to - from <= LONGEST) {
            places.set(
                    place(bytes, from, to),
                    new Known<>(Arrays.copyOfRange(bytes, from, to), value));
        }
    }

    private static int place(byte[] bytes, int from, int to) {
        int hash = 0;
        for (int i = from; i < to; i++) {
            hash = hash * 31 + bytes[i];
        }
        return (hash ^ (hash >>> 16)) & (PLACES - 1);
    }
}
