package dev.portolan.control.store.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;

class SequenceWindowTest {
    private static final int STEPS = 400;

    /** Sequence numbers arrive out of order and with gaps, like those of concurrent requests. */
    @ParameterizedTest
    @MethodSource("dev.portolan.model.simulation.Seeds#all")
    void matchesTreeMapAndPreservesOldVersions(long seed) {
        Random random = new Random(seed);
        TreeMap<Long, String> map = new TreeMap<>();
        SequenceWindow<String> window = SequenceWindow.empty();
        SequenceWindow<String> old = window;
        List<String> oldValues = List.of();
        long highest = 0;
        long droppedUpTo = 0;
        for (int i = 0; i < STEPS; i++) {
            long sequence = highest + random.nextInt(random.nextInt(20) == 0 ? 2_000 : 5) - 2;
            if (sequence > droppedUpTo && !map.containsKey(sequence)) {
                window = window.with(sequence, "value " + sequence);
                map.put(sequence, "value " + sequence);
                highest = Math.max(highest, sequence);
            }
            if (random.nextInt(3) == 0) {
                droppedUpTo = Math.max(droppedUpTo, highest - random.nextInt(60));
                window = window.dropUpTo(droppedUpTo);
                map.headMap(droppedUpTo, true).clear();
            }
            assertThat(window.size()).isEqualTo(map.size());
            assertThat(window.first())
                    .isEqualTo(Optional.ofNullable(map.firstEntry()).map(e -> e.getValue()));
            assertThat(window.get(sequence)).isEqualTo(Optional.ofNullable(map.get(sequence)));
            if (i == STEPS / 2) {
                old = window;
                oldValues = List.copyOf(map.values());
            }
        }
        assertThat(window.values()).containsExactlyElementsOf(map.values());
        List<Long> tail = new ArrayList<>();
        window.visitAfter(highest - 20, (value, sequence) -> tail.add(sequence));
        assertThat(tail).containsExactlyElementsOf(map.tailMap(highest - 20, false).keySet());
        assertThat(old.values()).containsExactlyElementsOf(oldValues);
    }

    @Test
    void rejectsUsedOrDroppedSequenceNumber() {
        SequenceWindow<String> window = SequenceWindow.<String>empty().with(1, "a").with(40, "b");

        assertThatThrownBy(() -> window.with(1, "c")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> window.dropUpTo(3).with(2, "c"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("sequence number 2 is in use or was dropped");
    }
}
