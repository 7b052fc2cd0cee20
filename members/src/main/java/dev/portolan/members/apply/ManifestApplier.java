package dev.portolan.members.apply;

import dev.portolan.members.FederationUid;
import dev.portolan.members.ManagedMetadata;
import dev.portolan.members.MembersOptions;
import dev.portolan.members.connect.MemberConnection;
import dev.portolan.model.cluster.AdoptionScope;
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
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;

/**
 * Applies and deletes objects in one member cluster until it matches the desired state. Writes run
 * concurrently within each {@link ApplyTier}, and failures are retried with backoff. Every write is
 * fenced by the leader's term, which is read just before it. Not thread-safe.
 */
public final class ManifestApplier implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ManifestApplier.class);

    private final MemberConnection connection;
    private final FederationUid federation;
    private final Leadership leadership;
    private final InstantSource clock;
    private final ApplyStateMachine stateMachine;
    private final EventRecorder events;
    private final MemberWriteObserver observer;
    private final ControlEvents controlEvents;
    private final Semaphore writePermits;
    private final ExecutorService writeExecutor =
            Executors.newThreadPerTaskExecutor(Thread.ofVirtual().name("apply-", 0).factory());
    private ApplyStateMachine.State state = ApplyStateMachine.State.EMPTY;
    private MemberFacts lastFacts = MemberFacts.NONE;
    private AdoptionScope lastAdoption = AdoptionScope.NONE;
    private boolean hasBacklog;
    private Map<ResourceKey, ControlFinding> findings = Map.of();
    private Map<ResourceKey, String> reportedAutoscalers = Map.of();

    /**
     * A sink for events about propagated objects. An event is repeated only if its message changes.
     */
    public interface EventRecorder {
        void record(ResourceKey key, EventSink.Severity severity, String reason, String message);
    }

    public ManifestApplier(
            MemberConnection connection,
            FederationUid federation,
            MembersOptions options,
            Leadership leadership,
            InstantSource clock,
            EventRecorder events,
            MemberWriteObserver observer) {
        this.connection = connection;
        this.federation = federation;
        this.leadership = leadership;
        this.clock = clock;
        this.events = events;
        this.observer = observer;
        this.controlEvents = new ControlEvents(connection.member(), events);
        this.writePermits = new Semaphore(options.maxConcurrentWrites());
        this.stateMachine = new ApplyStateMachine(new ApplyPlanner(federation), options);
    }

    /**
     * Runs one pass and waits for its writes.
     *
     * @return the reason for each object whose write failed or is deferred
     * @throws InterruptedException if the thread is interrupted while waiting
     */
    public Map<ResourceKey, String> reconcile(ApplyContext context) throws InterruptedException {
        if (!context.adoption().equals(lastAdoption)
                || !context.facts().syncedTypes().equals(lastFacts.syncedTypes())) {
            handle(new ApplyStateMachine.RetryNow(), context);
        }
        lastAdoption = context.adoption();
        lastFacts = context.facts();
        reportAutoscalers(context);
        hasBacklog = false;
        findings = Map.of();
        handle(new ApplyStateMachine.Reconcile(context), context);
        controlEvents.report(findings);
        Map<ResourceKey, String> problems = new HashMap<>(state.waiting());
        state.failures().forEach((key, failure) -> problems.put(key, failure.message()));
        return problems;
    }

    /** Returns the writes that the propagation controls prevented in the last pass. */
    public Map<ResourceKey, ControlFinding> findings() {
        return findings;
    }

    /** Returns true if a failed write is waiting for a retry. */
    public boolean hasFailures() {
        return !state.failures().isEmpty();
    }

    /** Returns true if the last pass left writes for the next one, which should follow at once. */
    public boolean hasBacklog() {
        return hasBacklog;
    }

    private void reportAutoscalers(ApplyContext context) {
        Map<ResourceKey, String> current = new HashMap<>(context.facts().autoscalers());
        current.keySet().retainAll(context.liveObjects().keySet());
        current.keySet().retainAll(context.desiredState().byKey().keySet());
        current.forEach((key, name) -> {
            if (!name.equals(reportedAutoscalers.get(key))) {
                events.record(
                        key,
                        EventSink.Severity.Normal,
                        "ScaledByMember",
                        "HorizontalPodAutoscaler %s in %s owns spec.replicas there; its replicas count against the member's capacity"
                                .formatted(name, context.member()));
            }
        });
        reportedAutoscalers = current;
    }

    private void handle(ApplyStateMachine.Input input, ApplyContext context)
            throws InterruptedException {
        ApplyStateMachine.Transition transition = stateMachine.step(state, input, clock.instant());
        state = transition.state();
        for (ApplyStateMachine.Effect effect : transition.effects()) {
            switch (effect) {
                case ApplyStateMachine.ExecuteWrites plan -> execute(plan, context);
                case ApplyStateMachine.ReportFindings found -> findings = found.findings();
                case ApplyStateMachine.ReportFailure(ResourceKey key, String message) ->
                        events.record(
                                key,
                                EventSink.Severity.Warning,
                                OverrideFailure.isCauseOf(message)
                                        ? OverrideFailure.REASON
                                        : "NotApplied",
                                message);
            }
        }
    }

    private void execute(ApplyStateMachine.ExecuteWrites plan, ApplyContext context)
            throws InterruptedException {
        hasBacklog = plan.hasBacklog();
        for (ApplyTier tier : ApplyTier.values()) {
            List<Callable<ApplyStateMachine.Result>> calls = new ArrayList<>();
            for (ApplyPlan.Apply apply : plan.applies()) {
                if (ApplyTier.of(apply.key().type()) == tier) {
                    Optional<ApplyStateMachine.Result> blocked =
                            ApplyStateMachine.checkPrerequisites(state, apply, context);
                    calls.add(() -> blocked.orElseGet(() -> apply(apply, context)));
                }
            }
            runConcurrently(calls, context);
        }
        for (ApplyTier tier : List.of(ApplyTier.values()).reversed()) {
            List<Callable<ApplyStateMachine.Result>> calls = new ArrayList<>();
            plan.deletes().stream()
                    .filter(key -> ApplyTier.of(key.type()) == tier)
                    .forEach(key -> calls.add(() -> delete(key, context)));
            runConcurrently(calls, context);
        }
    }

    private void runConcurrently(
            List<Callable<ApplyStateMachine.Result>> calls, ApplyContext context)
            throws InterruptedException {
        if (calls.isEmpty()) {
            return;
        }
        List<Future<ApplyStateMachine.Result>> pending = new ArrayList<>();
        for (Callable<ApplyStateMachine.Result> call : calls) {
            writePermits.acquire();
            pending.add(
                    writeExecutor.submit(() -> {
                        try {
                            return call.call();
                        } finally {
                            writePermits.release();
                        }
                    }));
        }
        List<ApplyStateMachine.Result> results = new ArrayList<>();
        for (Future<ApplyStateMachine.Result> result : pending) {
            try {
                results.add(result.get());
            } catch (ExecutionException e) {
                throw new IllegalStateException(
                        "a write to " + connection.member() + " failed unexpectedly", e.getCause());
            }
        }
        handle(new ApplyStateMachine.Results(results), context);
    }

    private ApplyStateMachine.Result apply(ApplyPlan.Apply apply, ApplyContext context) {
        String contentDigest = ManagedMetadata.contentDigest(apply.body());
        try {
            Optional<Term> term = leadership.leaderTerm();
            if (term.isEmpty()) {
                return new ApplyStateMachine.Failed(
                        apply.key(), contentDigest, "this control node is no longer the leader");
            }
            if (apply.verb() != ApplyPlan.Verb.APPLY) {
                return observer.observe(
                        apply.verb().name().toLowerCase(Locale.ROOT),
                        connection.member(),
                        apply.key(),
                        () -> patch(apply, term.get()));
            }
            return observer.observe(
                    "apply",
                    connection.member(),
                    apply.key(),
                    () -> {
                        Document live =
                                connection.apply(
                                        apply.body(),
                                        apply.cached(),
                                        term.get(),
                                        new ApplyGuard(apply, context.adoption()));
                        LOG.info(
                                "event=applied member={} object=\"{}\" why=\"{}\"",
                                connection.member(),
                                apply.key(),
                                apply.reason());
                        return new ApplyStateMachine.Applied(apply, live);
                    });
        } catch (RuntimeException e) {
            String rules = apply.body().text("metadata", "annotations", ManagedMetadata.OVERRIDES);
            return new ApplyStateMachine.Failed(
                    apply.key(),
                    contentDigest,
                    e.getMessage()
                            + (rules.isEmpty() ? "" : " (with the overrides " + rules + ")"));
        }
    }

    private ApplyStateMachine.Result patch(ApplyPlan.Apply patch, Term term) {
        boolean releases = patch.verb() == ApplyPlan.Verb.RELEASE;
        Optional<Document> live =
                connection.patch(
                        patch.key(),
                        patch.body(),
                        term,
                        existing ->
                                ManagedMetadata.isManagedBy(existing, federation)
                                        ? Optional.empty()
                                        : Optional.of("is no longer managed by this federation"));
        LOG.info(
                "event={} member={} object=\"{}\" why=\"{}\"",
                releases ? "released" : "marked",
                connection.member(),
                patch.key(),
                patch.reason());
        if (releases && live.isPresent()) {
            events.record(
                    patch.key(),
                    EventSink.Severity.Normal,
                    "Released",
                    "the copy in %s stays, and is no longer managed: %s"
                            .formatted(connection.member(), patch.reason()));
        }
        return new ApplyStateMachine.Patched(patch, live.filter(_ -> !releases));
    }

    private ApplyStateMachine.Result delete(ResourceKey key, ApplyContext context) {
        try {
            Optional<Term> term = leadership.leaderTerm();
            if (term.isEmpty()) {
                return new ApplyStateMachine.Failed(
                        key, "", "this control node is no longer the leader");
            }
            return observer.observe(
                    "delete",
                    connection.member(),
                    key,
                    () -> {
                        connection.delete(
                                key, term.get(), existing -> reasonToKeep(key, existing, context));
                        LOG.info("event=deleted member={} object=\"{}\"", connection.member(), key);
                        return new ApplyStateMachine.Deleted(key);
                    });
        } catch (RuntimeException e) {
            return new ApplyStateMachine.Failed(key, "", String.valueOf(e.getMessage()));
        }
    }

    private Optional<String> reasonToKeep(
            ResourceKey key, Document existing, ApplyContext context) {
        if (!ManagedMetadata.isManagedBy(existing, federation)) {
            return Optional.of("is no longer managed by this federation");
        }
        if (ClaimRetention.forbidsDelete(key, existing, context)) {
            return Optional.of("owns its claims and is not deleted");
        }
        return JobRunOnceRule.isRetained(key, existing, context)
                ? Optional.of("has just finished and is not deleted")
                : Optional.empty();
    }

    @Override
    public void close() {
        writeExecutor.shutdownNow();
    }
}
