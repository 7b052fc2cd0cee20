package dev.portolan.control.placement;

import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.placement.PlanCommitter;
import dev.portolan.model.placement.PluginCaller;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.Write;
import dev.portolan.model.resource.WriteOutcome;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/**
 * Executes the scheduling loop's effects. Each store write and plugin call runs on its own virtual thread, so the loop does not wait for them. Thread-safe.
 */
final class EffectRunner implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(EffectRunner.class);

    private final ResourceStore store;
    private final PlanCommitter committer;
    private final Leadership leadership;
    private final EventSink events;
    private final PluginCaller plugins;
    private final InstantSource clock;
    private final ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor();

    EffectRunner(
            ResourceStore store,
            PlanCommitter committer,
            Leadership leadership,
            EventSink events,
            PluginCaller plugins,
            InstantSource clock) {
        this.store = store;
        this.plugins = plugins;
        this.clock = clock;
        this.committer = committer;
        this.leadership = leadership;
        this.events = events;
    }

    /**
 * Starts the effects and returns. The store's own timeouts bound the writes.
 * @param answers receives the results on other threads; may block
 */
    void run(List<Effect> effects, Consumer<Input> answers) {
        for (Effect effect : effects) {
            switch (effect) {
                case Effect.Commit commit -> executor.execute(() -> answers.accept(commit(commit)));
                case Effect.Remove remove ->
                        executor.execute(() -> remove(remove).ifPresent(answers));
                case Effect.Ask ask -> executor.execute(() -> answers.accept(ask(ask)));
                case Effect.WriteStatus status -> executor.execute(() -> write(status));
                case Effect.Tell tell -> tell(tell);
            }
        }
    }

    private void tell(Effect.Tell tell) {
        if (tell.reason().equals(SetAsideReports.REASON)) {
            LOG.warn(
                    "event=set_aside object=\"{}\" message=\"{}\"",
                    tell.about().key(),
                    tell.message());
        }
        events.record(tell.about(), tell.severity(), tell.reason(), tell.message());
    }

    private Input ask(Effect.Ask ask) {
        return new Input.Opined(
                ask.placement(),
                ask.template().revision(),
                plugins.ask(
                        ask.plugin(), ask.template().content(), ask.clusters(), clock.instant()));
    }

    private Input commit(Effect.Commit effect) {
        ResourceKey key = effect.commit().key();
        if (!leadership.leading().equals(Optional.of(effect.commit().term()))) {
            return new Input.Failed(key, "term " + effect.commit().term().value() + " is over");
        }
        try {
            PlanCommitter.Outcome outcome = committer.commit(effect.commit());
            switch (outcome) {
                case PlanCommitter.Committed committed ->
                        LOG.info(
                                "event=placed placement={} revision={} decision=\"{}\"",
                                key,
                                committed.revision(),
                                effect.news().message());
                case PlanCommitter.Refused refused ->
                        LOG.info(
                                "event=plan_refused placement={} shortages={}",
                                key,
                                refused.shortages());
                case PlanCommitter.OverQuota over ->
                        LOG.info(
                                "event=plan_over_quota placement={} excesses={}",
                                key,
                                over.excesses());
                case PlanCommitter.Stale stale ->
                        LOG.debug("event=plan_stale placement={} what=\"{}\"", key, stale.what());
            }
            return new Input.Answered(effect, outcome);
        } catch (StoreException e) {
            LOG.warn(
                    "event=commit_failed placement={} reason={} message=\"{}\"",
                    key,
                    e.reason(),
                    e.getMessage());
            return new Input.Failed(key, String.valueOf(e.getMessage()));
        }
    }

    private Optional<Input> remove(Effect.Remove remove) {
        if (leadership.leading().isEmpty()) {
            return Optional.of(new Input.Failed(remove.placement(), "this node is no longer the leader"));
        }
        try {
            WriteOutcome outcome = store.write(Write.delete(remove.placement(), remove.expected()));
            return switch (outcome) {
                case WriteOutcome.Written written -> Optional.empty();
                case WriteOutcome.NotFound gone -> Optional.empty();
                case WriteOutcome.Conflict conflict ->
                        Optional.of(new Input.Failed(remove.placement(), "the object was modified concurrently"));
                case WriteOutcome.AlreadyExists exists ->
                        throw new IllegalStateException("unexpected outcome of a delete: " + exists);
            };
        } catch (StoreException e) {
            LOG.warn(
                    "event=removal_failed placement={} reason={} message=\"{}\"",
                    remove.placement(),
                    e.reason(),
                    e.getMessage());
            return Optional.of(
                    new Input.Failed(remove.placement(), String.valueOf(e.getMessage())));
        }
    }

    private void write(Effect.WriteStatus status) {
        try {
            WriteOutcome outcome =
                    store.write(Write.update(status.policy(), status.content(), status.expected()));
            LOG.debug(
                    "event=policy_status policy={} outcome={}",
                    status.policy(),
                    outcome.getClass().getSimpleName());
        } catch (StoreException e) {
            LOG.warn(
                    "event=policy_status_failed policy={} message=\"{}\"",
                    status.policy(),
                    e.getMessage());
        }
    }

    @Override
    public void close() {
        executor.shutdownNow();
    }
}
