package dev.portolan.model.resource;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Checks that copying a collection resists hash flooding. Tenants choose keys such as label names,
 * and could otherwise stall a control node with colliding ones.
 */
class ImmutableCopyTest {
    private record CollidingKey(int number, AtomicLong comparisons)
            implements Comparable<CollidingKey> {
        @Override
        public int hashCode() {
            return 1;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof CollidingKey key && compareTo(key) == 0;
        }

        @Override
        public int compareTo(CollidingKey other) {
            comparisons.incrementAndGet();
            return Integer.compare(number, other.number);
        }
    }

    @Test
    void collidingKeysDoNotTakeQuadraticTime() {
        var comparisons = new AtomicLong();
        Map<CollidingKey, Integer> map = new TreeMap<>();
        IntStream.range(0, 5_000).forEach(i -> map.put(new CollidingKey(i, comparisons), i));

        assertThat(ImmutableCopy.of(map)).hasSize(5_000);
        assertThat(ImmutableCopy.of(map.keySet())).hasSize(5_000);

        assertThat(comparisons)
                .as("key comparisons (Map.copyOf and Set.copyOf need 25 million)")
                .hasValueLessThan(2_000_000);
    }
}
