package dev.portolan.controller;

import static dev.portolan.controller.ScriptedReconciler.controller;
import static dev.portolan.controller.ScriptedReconciler.key;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.ResourceKey;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

class ReconcileQueueTest {
    private static final ResourceKey WEB = key("quiet", "web");

    private final ReconcileQueue<ResourceKey> queue =
            new ReconcileQueue<>(controller(_ -> ReconcileResult.DONE));

    @Test
    void aBacklogDelaysAnotherNamespaceByOneKey() {
        IntStream.range(0, 10_000).forEach(i -> queue.add(key("noisy", "object-" + i), 0));
        queue.add(WEB, 0);

        queue.finish(queue.poll(0).orElseThrow(), ReconcileResult.DONE, 0);

        assertThat(queue.poll(0)).contains(WEB);
        assertThat(queue.depth()).isEqualTo(9_999);
    }

    @Test
    void aStuckPartitionDelaysNoOther() {
        var partitioned =
                new ReconcileQueue<>(
                        controller(_ -> ReconcileResult.DONE)
                                .partitionedBy(key -> key.name().charAt(0)));
        List.of("a1", "a2", "b1").forEach(name -> partitioned.add(key("shop", name), 0));

        assertThat(partitioned.poll(0)).contains(key("shop", "a1"));
        assertThat(partitioned.poll(0)).contains(key("shop", "b1"));
        assertThat(partitioned.poll(0)).isEmpty();
    }

    @Test
    void aStuckNamespaceHoldsOneWorker() {
        queue.add(key("stuck", "a"), 0);
        queue.add(key("stuck", "b"), 0);
        assertThat(queue.poll(0)).contains(key("stuck", "a"));
        queue.add(WEB, 0);

        assertThat(queue.poll(0)).contains(WEB);
        assertThat(queue.poll(0)).isEmpty();
    }

    @Test
    void overdueKeysFreeTheirWorkersButDoNotStartAgain() {
        for (String namespace : List.of("a", "b", "c", "d")) {
            queue.add(key(namespace, "stuck"), 0);
            assertThat(queue.poll(0)).isPresent();
        }
        queue.add(key("a", "stuck"), 0);
        queue.add(key("a", "next"), 0);
        assertThat(queue.poll(0)).isEmpty();
        long deadline = queue.nextWakeNanos();
        assertThat(queue.pollOverdue(deadline - 1)).isEmpty();

        assertThat(queue.pollOverdue(deadline)).contains(key("a", "stuck"));

        assertThat(queue.poll(deadline)).contains(key("a", "next"));
        queue.finish(key("a", "next"), ReconcileResult.DONE, deadline);
        assertThat(queue.poll(deadline)).isEmpty();
        assertThat(queue.overdue()).isOne();
    }

    @Test
    void changesInFlightCauseOneMoreRunAlsoInTheNextTerm() {
        queue.add(WEB, 0);
        assertThat(queue.poll(0)).contains(WEB);
        queue.clear();
        queue.add(WEB, 0);
        queue.add(WEB, 0);
        assertThat(queue.poll(0)).isEmpty();

        queue.finish(WEB, ReconcileResult.DONE, 0);

        assertThat(queue.poll(0)).contains(WEB);
        queue.finish(WEB, ReconcileResult.DONE, 0);
        assertThat(queue.nextWakeNanos()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void aDelayOfCenturiesDoesNotOverflow() {
        queue.add(WEB, 1);
        queue.finish(
                queue.poll(1).orElseThrow(), ReconcileResult.after(Duration.ofDays(1_000_000)), 1);

        assertThat(queue.poll(2)).isEmpty();
    }
}
