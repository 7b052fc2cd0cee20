package dev.portolan.controller;

import static dev.portolan.controller.ScriptedReconciler.controller;
import static dev.portolan.controller.ScriptedReconciler.creationOf;
import static dev.portolan.controller.ScriptedReconciler.key;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.portolan.control.store.InMemoryStore;
import dev.portolan.control.store.log.LeadershipNotifier;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.ReadConsistency;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Tests the live driver's terms, threads and metrics. */
class ControllerRuntimeIT {
    private static final ResourceKey WEB = key("shop", "web");

    @AutoClose private final InMemoryStore store = new InMemoryStore();
    @AutoClose private final LeadershipNotifier leadership = new LeadershipNotifier();
    private final MeterRegistry metrics = new SimpleMeterRegistry();
    private final List<String> calls = new CopyOnWriteArrayList<>();

    @Test
    void theEndOfATermInterruptsItsWorkAndTheNextTermListsAgain() {
        store.write(creationOf(WEB));
        try (var _ =
                start(
                        Controller.of(
                                "test",
                                Controller.Concurrency.PER_KEY,
                                term ->
                                        new ScriptedReconciler(
                                                _ -> hang("term " + term.value()))))) {
            leadership.set(Optional.of(new Term(1)));
            awaitCalls("term 1");

            leadership.set(Optional.empty());
            awaitCalls("term 1", "interrupted");

            leadership.set(Optional.of(new Term(2)));
            awaitCalls("term 1", "interrupted", "term 2");
        }
        assertThat(calls).endsWith("term 2", "interrupted");
    }

    @Test
    void keysThatHangOrThrowShowInTheMetricsAndStopNoOtherNamespace() {
        leadership.set(Optional.of(new Term(1)));
        store.write(
                List.of(
                        creationOf(key("a", "hangs")),
                        creationOf(key("a", "waits")),
                        creationOf(key("b", "throws"))));
        try (var _ =
                start(
                        controller(key ->
                                switch (key.name()) {
                                    case "hangs" -> hang("hangs");
                                    case "throws" -> throw new IllegalStateException("a bug");
                                    default -> {
                                        calls.add(key.name());
                                        yield ReconcileResult.DONE;
                                    }
                                }))) {
            await().until(() -> gauge("retrying") == 1 && calls.contains("hangs"));

            store.write(creationOf(WEB));

            awaitCalls("hangs", "web");
            await().until(() -> gauge("depth") == 1);
            assertThat(metrics.get("portolan.controller.errors").counter().count()).isPositive();
        }
    }

    @Test
    void aFailingKeyShowsInAConditionOfItsNamespaceUntilItRecovers() {
        ResourceKey shop = ResourceKey.of(ResourceType.NAMESPACES, "shop");
        store.write(List.of(creationOf(shop), creationOf(WEB)));
        var broken = new AtomicBoolean(true);
        var ports =
                new ControllerRuntime.Ports(
                        store, Leadership.always(new Term(1)), (_, _, _, _) -> {});
        Supplier<String> conditions =
                () ->
                        store.get(shop, ReadConsistency.LOCAL)
                                .orElseThrow()
                                .content()
                                .at("status", "conditions")
                                .toString();
        Controller<ResourceKey> failing =
                controller(_ -> {
                    if (broken.get()) {
                        throw new IllegalStateException("a bug");
                    }
                    return ReconcileResult.DONE;
                });

        try (var _ =
                ControllerRuntime.start(
                        ports,
                        List.of(
                                failing,
                                ports.failures()
                                        .controller(store, InstantSource.fixed(Instant.EPOCH))))) {
            await().untilAsserted(() ->
                    assertThat(conditions.get())
                            .contains(ControllerFailures.CONDITION, WEB.toString(), "a bug"));
            broken.set(false);
            await().atMost(Duration.ofSeconds(30)).until(() -> conditions.get().isEmpty());
        }
    }

    @Test
    void aReconcilerThatCannotStartIsCreatedAgain() {
        leadership.set(Optional.of(new Term(1)));
        store.write(creationOf(WEB));
        var attempts = new AtomicInteger();
        try (var _ =
                start(
                        Controller.of(
                                "test",
                                Controller.Concurrency.PER_KEY,
                                _ -> {
                                    if (attempts.incrementAndGet() == 1) {
                                        throw new IllegalStateException("a bug");
                                    }
                                    return new ScriptedReconciler(key -> hang(key.name()));
                                }))) {
            awaitCalls("web");
        }
    }

    private ControllerRuntime start(Controller<?> controller) {
        return ControllerRuntime.start(
                new ControllerRuntime.Ports(
                        store,
                        leadership,
                        (_, _, _, _) -> {},
                        metrics,
                        new ControllerLiveness(),
                        new ControllerFailures()),
                List.of(controller));
    }

    private ReconcileResult hang(String call) throws InterruptedException {
        calls.add(call);
        try {
            new CountDownLatch(1).await();
            return ReconcileResult.DONE;
        } finally {
            calls.add("interrupted");
        }
    }

    private void awaitCalls(String... expected) {
        await().untilAsserted(() -> assertThat(calls).containsExactly(expected));
    }

    private double gauge(String name) {
        return metrics.get("portolan.controller." + name).gauge().value();
    }

    @Test
    void aControllerThatAnErrorHasEndedFailsTheLivenessCheck() {
        var ports =
                new ControllerRuntime.Ports(
                        store, Leadership.always(new Term(1)), (_, _, _, _) -> {});
        Controller<ResourceKey> broken =
                Controller.of(
                        "broken",
                        Controller.Concurrency.PER_KEY,
                        _ -> {
                            throw new LinkageError("a class is missing");
                        });

        try (var _ = ControllerRuntime.start(ports, List.of(broken))) {
            await().untilAsserted(() ->
                    assertThat(ports.liveness().failure())
                            .contains("the controller broken has ended; see the log"));
        }
        assertThat(ports.liveness().failure()).isEmpty();
    }
}
