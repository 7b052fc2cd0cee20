package dev.portolan.model.collection;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.MapDifference;
import com.google.common.collect.Maps;
import com.google.common.collect.Sets;

import dev.portolan.model.simulation.Seeds;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

class PersistentMapTest {
    @Test
    void findsTheChangedKeysBetweenAnyTwoVersions() {
        for (long seed : Seeds.of(20, Duration.ZERO)) {
            var random = new Random(seed);
            List<PersistentMap<Integer, Integer>> versions =
                    new ArrayList<>(List.of(PersistentMap.<Integer, Integer>empty()));
            for (int version = 0; version < 12; version++) {
                PersistentMap<Integer, Integer> map = versions.getLast();
                for (int edits = 1 << random.nextInt(12); edits > 0; edits--) {
                    int key = random.nextInt(3_000);
                    map =
                            random.nextInt(12) < version
                                    ? map.without(key)
                                    : map.with(key, random.nextInt(2));
                }
                versions.add(map);
            }
            for (var before : versions) {
                var after = versions.get(random.nextInt(versions.size()));
                MapDifference<Integer, Integer> difference =
                        Maps.difference(new HashMap<>(before), new HashMap<>(after));
                Set<Integer> inOneOnly =
                        Sets.union(
                                difference.entriesOnlyOnLeft().keySet(),
                                difference.entriesOnlyOnRight().keySet());

                assertThat(PersistentMap.changedKeys(before, after))
                        .as("seed %d", seed)
                        .isEqualTo(Sets.union(inOneOnly, difference.entriesDiffering().keySet()));
                assertThat(PersistentSet.changedElements(before.keySet(), after.keySet()))
                        .as("seed %d", seed)
                        .isEqualTo(inOneOnly);
            }
        }
    }

    @Test
    void comparesOnlyTheLeafThatAnUpdateHasCopied() {
        PersistentSortedMap<Integer, Integer> large =
                PersistentSortedMap.ofAscending(
                        IntStream.range(0, 100_000).mapToObj(i -> Map.entry(i, i)).toList());
        var comparisons = new AtomicInteger();

        Set<Integer> changed =
                large.changedKeys(
                        large.put(777, 0),
                        (before, after) ->
                                comparisons.incrementAndGet() > 0 && before.equals(after));

        assertThat(changed).containsExactly(777);
        assertThat(comparisons).hasValueLessThanOrEqualTo(BTreeNode.MAX_WIDTH);
    }
}
