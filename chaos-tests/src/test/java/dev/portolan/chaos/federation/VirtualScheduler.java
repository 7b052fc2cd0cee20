package dev.portolan.chaos.federation;

import com.google.common.base.Throwables;
import com.google.common.collect.Comparators;
import com.google.common.util.concurrent.MoreExecutors;

import dev.portolan.control.store.state.FederationState;
import dev.portolan.controller.Controller;
import dev.portolan.controller.ControllerRuntime;
import dev.portolan.controller.ReconcileResult;
import dev.portolan.controller.Reconciler;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.Term;
import dev.portolan.model.placement.PlacementPluginClient;
import dev.portolan.model.placement.PlacementPreview;
import dev.portolan.model.placement.PlanCommitter;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.scheduler.loop.SchedulingEffectRunner;
import dev.portolan.scheduler.loop.SchedulingLoop;
import dev.portolan.scheduler.loop.step.SchedulingEffect;
import dev.portolan.scheduler.loop.step.SchedulingInput;
import dev.portolan.scheduler.loop.step.SchedulingStep;

import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The scheduling loop and its effect runner, as a reconciler with one key. The daemon has a driver
 * instead, because followers run the loop too, to answer dry runs, and a reconciler lives only on
 * the leader.
 */
final class VirtualScheduler implements Reconciler<ResourceKey>, PlacementPreview {
    private static final ResourceKey KEY =
            ResourceKey.of(ResourceType.NAMESPACES, Namespace.SYSTEM.name());

    private final SchedulingLoop loop;
    private final SchedulingFaults faults;
    private final List<SchedulingInput> inputs = new ArrayList<>();
    private final SchedulingEffectRunner runner;
    private final ChangeCursor changes;
    private final Leadership leadership;
    private final InstantSource clock;
    private Runnable wake = () -> {};
    private boolean isDeliveryLate;
    private Optional<Term> term = Optional.empty();

    VirtualScheduler(
            ControllerRuntime.Ports ports,
            Supplier<FederationState> states,
            PlanCommitter committer,
            SchedulingFaults faults,
            InstantSource clock) {
        this.clock = clock;
        this.faults = faults;
        loop = new SchedulingLoop(faults.decider);
        leadership = ports.leadership();
        runner =
                new SchedulingEffectRunner(
                        ports.store(),
                        commit -> faults.commit(commit, committer, ports.store()),
                        leadership,
                        ports.events(),
                        PlacementPluginClient.none(),
                        clock,
                        MoreExecutors.newDirectExecutorService());
        changes = new ChangeCursor(states);
        FederationState state = states.get();
        inputs.add(
                new SchedulingInput.Listed(
                        state.revision(),
                        state.types().stream()
                                .flatMap(type -> state.list(type, Namespace.NONE).stream())
                                .toList()));
    }

    Controller<ResourceKey> controller() {
        return Controller.of("scheduler", Controller.Concurrency.PER_KEY, _ -> this);
    }

    @Override
    public boolean watchesAllTypes() {
        return true;
    }

    @Override
    public void observe(WatchEvent event, Consumer<ResourceKey> enqueue) {
        enqueue.accept(KEY);
    }

    @Override
    public ReconcileResult reconcile(ResourceKey key) {
        if (!term.equals(leadership.leaderTerm())) {
            term = leadership.leaderTerm();
            inputs.add(new SchedulingInput.LeadershipChanged(term));
        }
        List<WatchEvent> events = nextEvents();
        inputs.add(
                events.isEmpty()
                        ? new SchedulingInput.TimerFired()
                        : new SchedulingInput.Changed(events));
        SchedulingStep step = step();
        inputs.clear();
        for (SchedulingEffect effect : step.effects()) {
            if (!faults.defers(
                    SchedulingFaults.Kind.REQUESTS_LATE,
                    () -> runner.run(List.of(effect), this::deliver))) {
                runner.run(List.of(effect), inputs::add);
            }
        }
        if (!inputs.isEmpty()) {
            return ReconcileResult.after(FederationClock.STEP);
        }
        return step.wakeAt()
                .map(at ->
                        ReconcileResult.after(
                                Comparators.max(
                                        FederationClock.STEP,
                                        Duration.between(clock.instant(), at))))
                .orElse(ReconcileResult.DONE);
    }

    @Override
    public List<ResourceStore.Subscription> subscribe(Consumer<ResourceKey> enqueue) {
        wake = () -> enqueue.accept(KEY);
        return List.of();
    }

    private List<WatchEvent> nextEvents() {
        isDeliveryLate =
                isDeliveryLate
                        || faults.defers(
                                SchedulingFaults.Kind.DELIVERY_LATE,
                                () -> {
                                    isDeliveryLate = false;
                                    wake.run();
                                });
        List<WatchEvent> events = isDeliveryLate ? List.of() : changes.next();
        if (!events.isEmpty()) {
            faults.defers(
                    SchedulingFaults.Kind.DELIVERY_REPEATED,
                    () -> deliver(new SchedulingInput.Changed(events)));
        }
        return events;
    }

    private void deliver(SchedulingInput input) {
        inputs.add(input);
        wake.run();
    }

    private SchedulingStep step() {
        try {
            return loop.step(inputs, clock.instant());
        } catch (RuntimeException e) {
            throw new Violation(
                    Violation.Invariant.NO_INTERNAL_ERROR, Throwables.getStackTraceAsString(e));
        }
    }

    @Override
    public Result preview(Document manifest) {
        return loop.preview(manifest, clock.instant());
    }
}
