package dev.portolan.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore.Subscription;
import dev.portolan.model.resource.Write;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Audits a controller of 250 keys, whose wake-ups the test delivers or withholds. */
class ControllerAuditTest {
    private static final Duration TWO_PASSES = Duration.ofMinutes(12);

    private final SimpleMeterRegistry metrics = new SimpleMeterRegistry();
    private final Loop loop = new Loop();

    private static final class Loop implements Reconciler<Integer> {
        final Set<Integer> outdated = new HashSet<>();
        Consumer<Integer> wake = _ -> {};
        boolean fails;
        int checks;

        @Override
        public List<Subscription> subscribe(Consumer<Integer> enqueue) {
            wake = enqueue;
            return List.of();
        }

        @Override
        public ReconcileResult reconcile(Integer key) {
            if (fails) {
                return ReconcileResult.RETRY;
            }
            outdated.remove(key);
            return ReconcileResult.DONE;
        }

        @Override
        public Iterator<Integer> auditedKeys(List<Integer> reconciled) {
            return IntStream.range(0, 250).iterator();
        }

        @Override
        public boolean differs(Integer key) {
            checks++;
            return outdated.contains(key);
        }
    }

    @Test
    void countsAndRepairsAMissedWakeUp() {
        VirtualTimeDriver driver = start(Duration.ZERO);
        loop.outdated.add(249);

        driver.advance(TWO_PASSES);

        assertThat(missed()).isOne();
        assertThat(loop.outdated).isEmpty();
    }

    @Test
    void aLateWakeUpAndALongQueueAreNoMiss() {
        VirtualTimeDriver driver = start(Duration.ofHours(1));
        loop.outdated.add(0);
        driver.advance(AuditPass.PASS_INTERVAL.plusSeconds(1));

        loop.wake.accept(0);
        driver.advance(TWO_PASSES);

        assertThat(loop.outdated).contains(0);
        assertThat(missed()).isZero();
    }

    @Test
    void aWakeUpWithinTheGracePeriodIsNoMiss() {
        VirtualTimeDriver driver = start(Duration.ZERO);
        loop.outdated.add(0);
        driver.advance(AuditPass.PASS_INTERVAL.plusSeconds(1));
        loop.wake.accept(0);
        driver.advance(TWO_PASSES);

        assertThat(missed()).isZero();
    }

    @Test
    void auditsAReconcilerThatKnowsNothingOfIt() {
        ResourceKey key = ScriptedReconciler.key("shop", "wanted");
        try (var store = new InMemoryStore()) {
            var deaf =
                    new Reconciler<ResourceKey>() {
                        @Override
                        public List<Subscription> subscribe(Consumer<ResourceKey> enqueue) {
                            enqueue.accept(key);
                            return List.of();
                        }

                        @Override
                        public ReconcileResult reconcile(ResourceKey wanted) {
                            return store.get(wanted, ReadConsistency.LOCAL).isPresent()
                                    ? ReconcileResult.DONE
                                    : ReconcileResult.write(
                                            List.of(Write.create(wanted, Document.empty())));
                        }
                    };
            VirtualTimeDriver driver =
                    start(store, Controller.of("test", Controller.Concurrency.PER_KEY, _ -> deaf));
            driver.advance(TWO_PASSES);
            var _ = store.write(new Write.Delete(key, Optional.empty()));
            driver.advance(TWO_PASSES);

            assertThat(missed()).isOne();
            assertThat(store.get(key, ReadConsistency.LOCAL)).isPresent();
        }
    }

    @Test
    void aKeyThatBacksOffIsNoMiss() {
        VirtualTimeDriver driver = start(Duration.ZERO);
        loop.fails = true;
        loop.outdated.add(0);
        loop.wake.accept(0);

        driver.advance(TWO_PASSES);

        assertThat(missed()).isZero();
    }

    @Test
    void aStepChecksABoundedNumberOfKeys() {
        start(Duration.ZERO).advance(AuditPass.PASS_INTERVAL.plus(AuditPass.STEP_INTERVAL));

        assertThat(loop.checks).isEqualTo(2 * AuditPass.KEYS_PER_STEP);
    }

    private VirtualTimeDriver start(Duration batchDelay) {

        Controller<Integer> controller =
                Controller.of(
                        "test",
                        Controller.Concurrency.PER_KEY,
                        key -> ScriptedReconciler.key("shop", "k" + key),
                        _ -> loop);
        return start(new InMemoryStore(), controller.withBatchDelay(batchDelay));
    }

    private VirtualTimeDriver start(InMemoryStore store, Controller<?> controller) {
        var driver =
                new VirtualTimeDriver(store, new Term(1), (_, _, _, _) -> {}, List.of(controller));
        driver.audit(metrics);
        return driver;
    }

    private double missed() {
        return metrics.counter("portolan.controller.missed", "controller", "test").count();
    }
}
