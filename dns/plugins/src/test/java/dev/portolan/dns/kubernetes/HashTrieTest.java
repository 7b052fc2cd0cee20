package dev.portolan.dns.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;

class HashTrieTest {
    /** A key with only 300 distinct hash codes, to force full and partial collisions. */
    private record Key(int number) {
        @Override
        public int hashCode() {
            return number % 300;
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5})
    void behavesLikeHashMap(long seed) {
        var random = new SplittableRandom(seed);
        Map<Key, Integer> expected = new HashMap<>();
        HashTrie<Key, Integer> trie = HashTrie.empty();
        for (int i = 0; i < 5_000; i++) {
            var key = new Key(random.nextInt(1_000));
            if (random.nextInt(3) == 0) {
                expected.remove(key);
                trie = trie.without(key);
            } else {
                expected.put(key, i);
                trie = trie.with(key, i);
            }
        }
        for (int number = 0; number < 1_000; number++) {
            var key = new Key(number);
            assertThat(trie.get(key)).as("seed %s %s", seed, key).isEqualTo(expected.get(key));
        }
    }

    @Test
    void updateLeavesOriginalUnchanged() {
        HashTrie<String, Integer> original = HashTrie.<String, Integer>empty().with("a", 1);

        HashTrie<String, Integer> updated = original.with("a", 2).with("b", 3);

        assertThat(original.get("a")).isEqualTo(1);
        assertThat(original.get("b")).isNull();
        assertThat(updated.get("a")).isEqualTo(2);
        assertThat(updated.without("a").get("a")).isNull();
        assertThat(updated.get("b")).isEqualTo(3);
    }
}
