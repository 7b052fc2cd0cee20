package dev.portolan.members.apply;

import dev.portolan.members.FederationUid;
import dev.portolan.members.Marks;
import dev.portolan.members.MembersOptions;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.Term;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.ResourceKey;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;

/**
 * Applies and deletes objects in one member cluster until it matches the desired state. Writes run concurrently within each {@link Tier}, and failures are retried with backoff. Every write is fenced by the leader's term, which is read just before it. Not thread-safe.
 */
public final class ManifestApplier implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ManifestApplier.class);

    private final MemberConnection connection;
    private final FederationUid federation;
    private final Leadership leadership;
    private final InstantSource clock;
    private final ApplyStep step;
    private final Events events;
    private final Semaphore slots;
    private final ExecutorService writes =
            Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("apply-", 0).factory());
    private ApplyStep.State state = ApplyStep.State.EMPTY;
    private MemberFacts lastFacts = MemberFacts.NONE;
    private boolean wasAdopting;
    private boolean hasBacklog;
    private Map<ResourceKey, String> announcedAutoscalers = Map.of();

    /**
 * A sink for events about propagated objects. An event is repeated only if its message changes.
 */
    public interface Events {
        void record(ResourceKey key, EventSink.Severity severity, String reason, String message);
    }

    public ManifestApplier(
            MemberConnection connection,
            FederationUid federation,
            MembersOptions options,
            Leadership leadership,
            InstantSource clock,
            Events events) {
        this.connection = connection;
        this.federation = federation;
        this.leadership = leadership;
        this.clock = clock;
        this.events = events;
        this.slots = new Semaphore(options.concurrentRequests());
        this.step = new ApplyStep(new ApplyPlanner(federation), options);
    }

    /**
 * Runs one pass and waits for its writes.
 * @return the reason for each object whose write failed or is deferred
 * @throws InterruptedException if the thread is interrupted while waiting
 */
    public Map<ResourceKey, String> pass(World world) throws InterruptedException {
        if (world.adopting() != wasAdopting || !world.facts().synced().equals(lastFacts.synced())) {
            take(new ApplyStep.RetryNow(), world);
        }
        wasAdopting = world.adopting();
        lastFacts = world.facts();
        announceAutoscalers(world);
        hasBacklog = false;
        take(new ApplyStep.Look(world), world);
        Map<ResourceKey, String> problems = new HashMap<>(state.waiting());
        state.failures().forEach((key, failure) -> problems.put(key, failure.message()));
        return problems;
    }

    /**
 * Returns true if a failed write is waiting for a retry.
 */
    public boolean hasFailures() {
        return !state.failures().isEmpty();
    }

    /** Returns true if the last pass left writes for the next one, which should follow at once. */
    public boolean hasBacklog() {
        return hasBacklog;
    }

    private void announceAutoscalers(World world) {
        Map<ResourceKey, String> current = new HashMap<>(world.facts().autoscalers());
        current.keySet().retainAll(world.present().keySet());
        current.keySet().retainAll(world.intents().byKey().keySet());
        current.forEach((key, name) -> {
            if (!name.equals(announcedAutoscalers.get(key))) {
                events.record(
                        key,
                        EventSink.Severity.Normal,
                        "ScaledByMember",
                        "HorizontalPodAutoscaler %s in %s owns spec.replicas there; its replicas count against the member's capacity"
                                .formatted(name, world.member()));
            }
        });
        announcedAutoscalers = current;
    }

    private void take(ApplyStep.Input input, World world) throws InterruptedException {
        ApplyStep.Next next = step.step(state, input, clock.instant());
        state = next.state();
        for (ApplyStep.Effect effect : next.effects()) {
            switch (effect) {
                case ApplyStep.CarryOut plan -> carryOut(plan, world);
                case ApplyStep.Report(ResourceKey key, String message) ->
                        events.record(key, EventSink.Severity.Warning, "NotApplied", message);
            }
        }
    }

    private void carryOut(ApplyStep.CarryOut plan, World world) throws InterruptedException {
        hasBacklog = plan.hasBacklog();
        for (Tier tier : Tier.values()) {
            List<Callable<ApplyStep.Result>> calls = new ArrayList<>();
            for (ApplyPlan.Apply apply : plan.applies()) {
                if (Tier.of(apply.key().type()) == tier) {
                    Optional<ApplyStep.Result> blocked = ApplyStep.blocked(state, apply, world);
                    calls.add(() -> blocked.orElseGet(() -> apply(apply, world)));
                }
            }
            together(calls, world);
        }
        for (Tier tier : List.of(Tier.values()).reversed()) {
            List<Callable<ApplyStep.Result>> calls = new ArrayList<>();
            plan.deletes().stream()
                    .filter(key -> Tier.of(key.type()) == tier)
                    .forEach(key -> calls.add(() -> delete(key, world)));
            together(calls, world);
        }
    }

    private void together(List<Callable<ApplyStep.Result>> calls, World world)
            throws InterruptedException {
        if (calls.isEmpty()) {
            return;
        }
        List<Future<ApplyStep.Result>> pending = new ArrayList<>();
        for (Callable<ApplyStep.Result> call : calls) {
            slots.acquire();
            pending.add(
                    writes.submit(() -> {
                        try {
                            return call.call();
                        } finally {
                            slots.release();
                        }
                    }));
        }
        List<ApplyStep.Result> results = new ArrayList<>();
        for (Future<ApplyStep.Result> result : pending) {
            try {
                results.add(result.get());
            } catch (ExecutionException e) {
                throw new IllegalStateException(
                        "a write to " + connection.member() + " failed unexpectedly", e.getCause());
            }
        }
        take(new ApplyStep.Results(results), world);
    }

    private ApplyStep.Result apply(ApplyPlan.Apply apply, World world) {
        String content = Marks.content(apply.body());
        try {
            Optional<Term> term = leadership.leading();
            if (term.isEmpty()) {
                return new ApplyStep.Failed(apply.key(), content, "this control node is no longer the leader");
            }
            Document live =
                    connection.apply(
                            apply.body(),
                            apply.cached(),
                            term.get(),
                            new ApplyGuard(apply, world.adopting()));
            LOG.info(
                    "event=applied member={} object=\"{}\" why=\"{}\"",
                    connection.member(),
                    apply.key(),
                    apply.reason());
            return new ApplyStep.Applied(apply, live);
        } catch (RuntimeException e) {
            return new ApplyStep.Failed(apply.key(), content, String.valueOf(e.getMessage()));
        }
    }

    private ApplyStep.Result delete(ResourceKey key, World world) {
        try {
            Optional<Term> term = leadership.leading();
            if (term.isEmpty()) {
                return new ApplyStep.Failed(key, "", "this control node is no longer the leader");
            }
            connection.delete(key, term.get(), existing -> reasonToKeep(key, existing, world));
            LOG.info("event=deleted member={} object=\"{}\"", connection.member(), key);
            return new ApplyStep.Deleted(key);
        } catch (RuntimeException e) {
            return new ApplyStep.Failed(key, "", String.valueOf(e.getMessage()));
        }
    }

    private Optional<String> reasonToKeep(ResourceKey key, Document existing, World world) {
        if (!Marks.isOurs(existing, federation)) {
            return Optional.of("is no longer managed by this federation");
        }
        if (ClaimRetention.forbidsDelete(key, existing, world)) {
            return Optional.of("owns its claims and is not deleted");
        }
        return JobRule.isKept(key, existing, world)
                ? Optional.of("has just finished and is not deleted")
                : Optional.empty();
    }

    @Override
    public void close() {
        writes.shutdownNow();
    }
}
