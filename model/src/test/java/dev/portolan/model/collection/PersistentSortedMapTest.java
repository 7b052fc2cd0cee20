package dev.portolan.model.collection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;

class PersistentSortedMapTest {
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10})
    void matchesTreeMapAndPreservesOldVersions(long seed) {
        Random random = new Random(seed);
        PersistentSortedMap<Integer, Integer> tree = PersistentSortedMap.empty();
        TreeMap<Integer, Integer> map = new TreeMap<>();
        PersistentSortedMap<Integer, Integer> old = tree;
        List<Integer> oldValues = List.of();
        for (int i = 0; i < 2_000; i++) {
            int key = random.nextInt(300);
            if (random.nextInt(3) == 0) {
                tree = tree.remove(key);
                map.remove(key);
            } else {
                tree = tree.put(key, i);
                map.put(key, i);
            }
            int probe = random.nextInt(300);
            assertThat(tree.size()).isEqualTo(map.size());
            assertThat(tree.get(probe)).isEqualTo(Optional.ofNullable(map.get(probe)));
            assertThat(tree.ceiling(probe).map(Map.Entry::getKey))
                    .isEqualTo(Optional.ofNullable(map.ceilingKey(probe)));
            if (i == 1_000) {
                old = tree;
                oldValues = List.copyOf(map.values());
            }
            if (i == 1_500) {
                tree = PersistentSortedMap.ofAscending(List.copyOf(map.entrySet()));
            }
        }
        assertThat(tree.values()).containsExactlyElementsOf(map.values());
        assertThat(tree.first().map(Map.Entry::getKey)).contains(map.firstKey());
        List<Integer> tail = new ArrayList<>();
        tree.visitFrom(150, (key, value) -> tail.add(value));
        assertThat(tail).containsExactlyElementsOf(map.tailMap(150).values());
        assertThat(old.values()).containsExactlyElementsOf(oldValues);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void growsToManyLevelsAndShrinksToEmpty(long seed) {
        Random random = new Random(seed);
        List<Integer> keys = new ArrayList<>(IntStream.range(0, 20_000).boxed().toList());
        if (seed > 1) {
            Collections.shuffle(keys, random);
        }
        PersistentSortedMap<Integer, Integer> tree = PersistentSortedMap.empty();
        for (int key : keys) {
            tree = tree.put(key, -key);
        }
        assertThat(tree.values()).isSortedAccordingTo(Comparator.reverseOrder()).hasSize(20_000);

        Collections.shuffle(keys, random);
        for (int i = 0; i < keys.size(); i++) {
            assertThat(tree.get(keys.get(i))).contains(-keys.get(i));
            tree = tree.remove(keys.get(i));
            assertThat(tree.get(keys.get(i))).isEmpty();
            assertThat(tree.size()).isEqualTo(keys.size() - i - 1);
            if (i % 4_000 == 0) {
                assertThat(tree.values())
                        .containsExactlyElementsOf(
                                keys.subList(i + 1, keys.size()).stream()
                                        .sorted()
                                        .map(key -> -key)
                                        .toList());
            }
        }
        assertThat(tree.first()).isEmpty();
    }

    @Test
    void bulkLoadRejectsKeysThatAreNotAscending() {
        assertThat(
                        PersistentSortedMap.ofAscending(List.<Map.Entry<Integer, Integer>>of())
                                .isEmpty())
                .isTrue();
        assertThatThrownBy(() ->
                        PersistentSortedMap.ofAscending(
                                List.of(Map.entry(1, "a"), Map.entry(1, "b"))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageEndingWith("1 follows 1");
    }
}
