package dev.portolan.control.engines.leader;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Tests the batching of Raft ReadIndex requests into rounds of leadership confirmation. A request
 * must not join a round in flight, whose index may miss a write that was acknowledged in the
 * meantime.
 */
class ReadIndexBatcherTest {
    private final List<CompletableFuture<Long>> rounds = new ArrayList<>();
    private final ReadIndexBatcher batcher =
            new ReadIndexBatcher(() -> {
                CompletableFuture<Long> round = new CompletableFuture<>();
                rounds.add(round);
                return round;
            });

    @Test
    void requestsDuringRoundShareNextRound() {
        CompletableFuture<Long> first = batcher.readIndex();
        CompletableFuture<Long> second = batcher.readIndex();
        CompletableFuture<Long> third = batcher.readIndex();
        assertThat(rounds).hasSize(1);

        rounds.get(0).complete(7L);
        assertThat(first).isCompletedWithValue(7L);
        assertThat(second).isNotDone();
        assertThat(rounds).hasSize(2);

        rounds.get(1).complete(9L);
        assertThat(second).isCompletedWithValue(9L);
        assertThat(third).isCompletedWithValue(9L);
    }

    @Test
    void startsNewRoundAfterFailure() {
        CompletableFuture<Long> first = batcher.readIndex();
        rounds.get(0).completeExceptionally(new NotLeaderException());
        CompletableFuture<Long> second = batcher.readIndex();
        rounds.get(1).complete(9L);

        assertThat(first).isCompletedExceptionally();
        assertThat(second).isCompletedWithValue(9L);
    }
}
