package dev.portolan.scheduler.loop;

import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.placement.PlacementPluginClient;
import dev.portolan.model.placement.PlanCommitter;
import dev.portolan.model.placement.PluginResponse;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;
import dev.portolan.scheduler.loop.status.SkippedWorkloadReporter;
import dev.portolan.scheduler.loop.step.SchedulingEffect;
import dev.portolan.scheduler.loop.step.SchedulingInput;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.function.Consumer;

/**
 * Executes the scheduling loop's effects. Each store write and plugin call is a task of an
 * executor, so the loop does not wait for them. Closing the runner stops the executor. Thread-safe.
 */
public final class SchedulingEffectRunner implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SchedulingEffectRunner.class);

    private final ResourceStore store;
    private final PlanCommitter committer;
    private final Leadership leadership;
    private final EventSink events;
    private final PlacementPluginClient plugins;
    private final InstantSource clock;
    private final ExecutorService executor;

    public SchedulingEffectRunner(
            ResourceStore store,
            PlanCommitter committer,
            Leadership leadership,
            EventSink events,
            PlacementPluginClient plugins,
            InstantSource clock,
            ExecutorService executor) {
        this.executor = executor;
        this.store = store;
        this.plugins = plugins;
        this.clock = clock;
        this.committer = committer;
        this.leadership = leadership;
        this.events = events;
    }

    /**
     * Starts the effects and returns. The store's own timeouts bound the writes.
     *
     * @param results receives the results on other threads; may block
     */
    public void run(List<SchedulingEffect> effects, Consumer<SchedulingInput> results) {
        for (SchedulingEffect effect : effects) {
            switch (effect) {
                case SchedulingEffect.Commit commit ->
                        executor.execute(() -> results.accept(commit(commit)));
                case SchedulingEffect.Delete deletion ->
                        executor.execute(() -> delete(deletion).ifPresent(results));
                case SchedulingEffect.CallPlugin call ->
                        executor.execute(() -> results.accept(callPlugin(call)));
                case SchedulingEffect.WriteStatus status ->
                        executor.execute(() -> writeStatus(status));
                case SchedulingEffect.RecordEvent event -> recordEvent(event);
            }
        }
    }

    private void recordEvent(SchedulingEffect.RecordEvent event) {
        if (event.reason().equals(SkippedWorkloadReporter.REASON)) {
            LOG.warn(
                    "event=set-aside object=\"{}\" message=\"{}\"",
                    event.involvedObject().key(),
                    event.message());
        }
        events.record(event.involvedObject(), event.severity(), event.reason(), event.message());
    }

    private SchedulingInput callPlugin(SchedulingEffect.CallPlugin call) {
        Instant now = clock.instant();
        PluginResponse response;
        try {
            response = plugins.call(call.plugin(), call.template().content(), call.clusters(), now);
        } catch (RuntimeException e) {
            LOG.error("event=plugin-call-failed plugin={}", call.plugin().name(), e);
            response = PluginResponse.failed(call.plugin().name(), now, e.toString());
        }
        return new SchedulingInput.PluginResponded(
                call.placement(), call.template().revision(), response);
    }

    /** Returns true for the first placement of an object, if all of it fits. It has an event. */
    private static boolean isRoutine(SchedulingEffect.Commit effect) {
        return effect.commit().expected().isEmpty()
                && effect.event().severity() == EventSink.Severity.Normal;
    }

    private SchedulingInput commit(SchedulingEffect.Commit effect) {
        ResourceKey key = effect.commit().key();
        if (!leadership.leaderTerm().equals(Optional.of(effect.commit().term()))) {
            return new SchedulingInput.WriteFailed(
                    key, "term " + effect.commit().term().value() + " is over");
        }
        try {
            PlanCommitter.Outcome outcome = committer.commit(effect.commit());
            switch (outcome) {
                case PlanCommitter.Committed committed ->
                        LOG.atLevel(isRoutine(effect) ? Level.DEBUG : Level.INFO)
                                .log(
                                        "event=placed placement={} revision={} decision=\"{}\"",
                                        key,
                                        committed.revision(),
                                        effect.event().message());
                case PlanCommitter.Refused refused ->
                        LOG.info(
                                "event=plan-refused placement={} shortages={}",
                                key,
                                refused.shortages());
                case PlanCommitter.OverQuota overQuota ->
                        LOG.info(
                                "event=plan-over-quota placement={} excesses={}",
                                key,
                                overQuota.violations());
                case PlanCommitter.Stale stale ->
                        LOG.debug(
                                "event=plan-stale placement={} what=\"{}\"", key, stale.message());
            }
            return new SchedulingInput.CommitCompleted(effect, outcome);
        } catch (StoreException e) {
            LOG.warn(
                    "event=commit-failed placement={} reason={} message=\"{}\"",
                    key,
                    e.reason(),
                    e.getMessage());
            return new SchedulingInput.WriteFailed(key, String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            // Without a result, the placement would stay in flight until the leadership changes.
            LOG.error("event=commit-failed placement={}", key, e);
            return new SchedulingInput.WriteFailed(key, e.toString());
        }
    }

    private Optional<SchedulingInput> delete(SchedulingEffect.Delete deletion) {
        if (leadership.leaderTerm().isEmpty()) {
            return Optional.of(
                    new SchedulingInput.WriteFailed(
                            deletion.key(), "this node is no longer the leader"));
        }
        try {
            WriteOutcome outcome =
                    store.write(Write.delete(deletion.key(), deletion.expectedRevision()));
            return switch (outcome) {
                case WriteOutcome.Written written -> Optional.empty();
                case WriteOutcome.NotFound notFound -> Optional.empty();
                case WriteOutcome.Conflict conflict ->
                        Optional.of(
                                new SchedulingInput.WriteFailed(
                                        deletion.key(), "the object was modified concurrently"));
                case WriteOutcome.AlreadyExists exists ->
                        throw new IllegalStateException(
                                "unexpected outcome of a delete: " + exists);
            };
        } catch (StoreException e) {
            LOG.warn(
                    "event=removal-failed placement={} reason={} message=\"{}\"",
                    deletion.key(),
                    e.reason(),
                    e.getMessage());
            return Optional.of(
                    new SchedulingInput.WriteFailed(
                            deletion.key(), String.valueOf(e.getMessage())));
        } catch (RuntimeException e) {
            LOG.error("event=removal-failed placement={}", deletion.key(), e);
            return Optional.of(new SchedulingInput.WriteFailed(deletion.key(), e.toString()));
        }
    }

    private void writeStatus(SchedulingEffect.WriteStatus status) {
        try {
            WriteOutcome outcome =
                    store.write(
                            Write.update(
                                    status.key(), status.content(), status.expectedRevision()));
            LOG.debug(
                    "event=policy-status policy={} outcome={}",
                    status.key(),
                    outcome.getClass().getSimpleName());
        } catch (StoreException e) {
            LOG.warn(
                    "event=policy-status-failed policy={} message=\"{}\"",
                    status.key(),
                    e.getMessage());
        }
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
