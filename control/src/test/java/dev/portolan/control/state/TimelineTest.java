package dev.portolan.control.state;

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

class TimelineTest {
    private static final int STEPS = 400;

    /**
 * Sequence numbers arrive out of order and with gaps, like those of concurrent requests.
 */
    @ParameterizedTest
    @MethodSource("dev.portolan.model.simulation.Seeds#all")
    void behavesAsAMapAndLeavesOldVersionsAlone(long seed) {
        Random random = new Random(seed);
        TreeMap<Long, String> map = new TreeMap<>();
        Timeline<String> timeline = Timeline.empty();
        Timeline<String> old = timeline;
        List<String> oldValues = List.of();
        long highest = 0;
        long dropped = 0;
        for (int i = 0; i < STEPS; i++) {
            long number = highest + random.nextInt(random.nextInt(20) == 0 ? 2_000 : 5) - 2;
            if (number > dropped && !map.containsKey(number)) {
                timeline = timeline.with(number, "value " + number);
                map.put(number, "value " + number);
                highest = Math.max(highest, number);
            }
            if (random.nextInt(3) == 0) {
                dropped = Math.max(dropped, highest - random.nextInt(60));
                timeline = timeline.after(dropped);
                map.headMap(dropped, true).clear();
            }
            assertThat(timeline.size()).isEqualTo(map.size());
            assertThat(timeline.first())
                    .isEqualTo(Optional.ofNullable(map.firstEntry()).map(e -> e.getValue()));
            assertThat(timeline.get(number)).isEqualTo(Optional.ofNullable(map.get(number)));
            if (i == STEPS / 2) {
                old = timeline;
                oldValues = List.copyOf(map.values());
            }
        }
        assertThat(timeline.values()).containsExactlyElementsOf(map.values());
        List<Long> tail = new ArrayList<>();
        timeline.visitAfter(highest - 20, (value, number) -> tail.add(number));
        assertThat(tail).containsExactlyElementsOf(map.tailMap(highest - 20, false).keySet());
        assertThat(old.values()).containsExactlyElementsOf(oldValues);
    }

    @Test
    void takesNoNumberTwice() {
        Timeline<String> timeline = Timeline.<String>empty().with(1, "a").with(40, "b");

        assertThatThrownBy(() -> timeline.with(1, "c"))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> timeline.after(3).with(2, "c"))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("sequence number 2 is in use or was dropped");
    }
}
