package dev.portolan.propagation.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Ticker;

import dev.portolan.model.cluster.ClusterName;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

class StartQueueTest {
    private static final ClusterName LATE = new ClusterName("late");
    private static final ClusterName LATER = new ClusterName("later");

    private long nowNanos;
    private final List<ClusterName> woken = new ArrayList<>();
    private final StartQueue queue =
            new StartQueue(
                    new Ticker() {
                        @Override
                        public long read() {
                            return nowNanos;
                        }
                    },
                    woken::add);

    @BeforeEach
    void takeAllTurns() {
        for (int number = 0; number < StartQueue.MAX_STARTING; number++) {
            assertThat(queue.tryStart(member(number))).isTrue();
        }
        assertThat(queue.tryStart(LATE)).isFalse();
        assertThat(queue.tryStart(LATER)).isFalse();
    }

    @Test
    void eachListedMemberWakesTheNextOneOnce() {
        queue.finish(member(0));
        queue.finish(member(0));
        assertThat(woken).containsExactly(LATE);
        assertThat(queue.tryStart(LATE)).isTrue();
        assertThat(queue.tryStart(LATER)).isFalse();
    }

    @Test
    void membersThatAreNeverListedHoldUpNoOtherForLong() {
        nowNanos += StartQueue.TURN.toNanos();

        assertThat(queue.tryStart(LATE)).isTrue();
    }

    @Test
    void aMemberThatHasLeftIsNotWoken() {
        queue.finish(LATE);
        queue.finish(member(0));

        assertThat(woken).containsExactly(LATER);
    }

    private static ClusterName member(int number) {
        return new ClusterName("member-" + number);
    }
}
