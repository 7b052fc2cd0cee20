package dev.portolan.scheduler.loop;

import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.Term;
import dev.portolan.model.placement.PlacementDecider;
import dev.portolan.model.placement.PlacementPluginClient;
import dev.portolan.model.placement.PlacementPreview;
import dev.portolan.model.placement.PlanCommitter;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.WatchListener;
import dev.portolan.scheduler.loop.step.SchedulingInput;
import dev.portolan.scheduler.loop.step.SchedulingStep;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Runs the {@link SchedulingLoop} on one virtual thread, feeds it by listing and watching the
 * store, and serves dry runs from its cache. Every control node runs a driver, but only the
 * leader's schedules. If the watch is lost, a new session starts with a fresh list and a fresh
 * loop. Thread-safe.
 */
public final class SchedulingLoopDriver implements PlacementPreview, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SchedulingLoopDriver.class);
    private static final int QUEUE_CAPACITY = 4096;
    private static final Duration MAX_IDLE_WAIT = Duration.ofSeconds(10);
    private static final Duration BACKOFF = Duration.ofSeconds(1);
    private static final Duration PREVIEW_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final ResourceStore store;
    private final Leadership leadership;
    private final PlacementDecider decider;
    private final InstantSource clock;
    private final Consumer<Object> onMissed;
    private final SchedulingEffectRunner runner;
    private final BlockingQueue<Message> queue = new ArrayBlockingQueue<>(QUEUE_CAPACITY);
    private final Thread thread;
    private volatile boolean closed;

    /** A message from another thread to the loop's thread. */
    private sealed interface Message {
        record Events(int session, List<WatchEvent> events) implements Message {}

        record EffectResult(int session, SchedulingInput input) implements Message {}

        record WatchLost(int session, StoreException reason) implements Message {}

        record LeadershipChanged() implements Message {}

        record Preview(PreviewQueue.Request request) implements Message {}
    }

    public SchedulingLoopDriver(
            ResourceStore store,
            PlanCommitter committer,
            Leadership leadership,
            EventSink events,
            PlacementDecider decider,
            PlacementPluginClient plugins,
            InstantSource clock,
            Consumer<Object> onMissed) {
        this.onMissed = onMissed;
        this.store = store;
        this.leadership = leadership;
        this.decider = decider;
        this.clock = clock;
        this.runner =
                new SchedulingEffectRunner(
                        store,
                        committer,
                        leadership,
                        events,
                        plugins,
                        clock,
                        Executors.newVirtualThreadPerTaskExecutor());
        this.thread = Thread.ofVirtual().name("placement-loop").unstarted(this::run);
    }

    /** Starts the loop's thread. May be called only once. */
    public void start() {
        // Dropping this wake-up is safe, because the loop checks the leadership before every step.
        leadership.onChange(() -> {
            if (!queue.offer(new Message.LeadershipChanged())) {
                LOG.debug("event=leadership-nudge-dropped");
            }
        });
        thread.start();
    }

    @Override
    public Result preview(Document manifest) {
        CompletableFuture<Result> result = new CompletableFuture<>();
        enqueueOrFail(new Message.Preview(new PreviewQueue.Request(manifest, result)));
        try {
            return result.get(PREVIEW_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw new IllegalStateException("a preview failed", e);
        } catch (TimeoutException e) {
            result.cancel(false);
            throw new StoreException(
                    StoreException.Reason.UNAVAILABLE,
                    "the scheduling loop did not respond within "
                            + PREVIEW_TIMEOUT.toSeconds()
                            + " s",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException(StoreException.Reason.UNAVAILABLE, "interrupted", e);
        }
    }

    /** Stops the loop. Commits in flight either complete or are left to the next leader. */
    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        try {
            if (thread.isAlive() && !thread.join(CLOSE_TIMEOUT)) {
                LOG.warn("event=placement-loop-lingers");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        runner.close();
    }

    private void run() {
        for (int session = 0; !closed; session++) {
            try {
                runSession(session);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            } catch (StoreException e) {
                LOG.info(
                        "event=placement-loop-restarts reason={} message=\"{}\"",
                        e.reason(),
                        e.getMessage());
            } catch (RuntimeException e) {
                LOG.error("event=placement-loop-failed", e);
            }
            try {
                Thread.sleep(BACKOFF);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    /** Lists the store, then runs a new loop until the watch fails or the driver is closed. */
    private void runSession(int session) throws InterruptedException {
        SchedulingLoop loop = new SchedulingLoop(decider);
        Revision revision = store.revision();
        List<StoredObject> objects = new ArrayList<>();
        for (ResourceType type : store.types()) {
            objects.addAll(store.listAt(type, Namespace.NONE, revision).items());
        }
        SessionListener listener = new SessionListener(session);
        try (ResourceStore.Subscription subscription =
                store.watch(List.of(), Namespace.NONE, revision, listener)) {
            LOG.debug(
                    "event=placement-loop-starts revision={} objects={} watch={}",
                    revision,
                    objects.size(),
                    subscription);
            StepRunner stepRunner = new StepRunner(session, loop);
            stepRunner.inputs.add(new SchedulingInput.Listed(revision, objects));
            Optional<Term> reportedTerm = Optional.empty();
            while (!closed) {
                Optional<Term> term = leadership.leaderTerm();
                if (!term.equals(reportedTerm)) {
                    reportedTerm = term;
                    stepRunner.inputs.add(new SchedulingInput.LeadershipChanged(term));
                }
                stepRunner.runOnce();
            }
        }
    }

    /**
     * Drains the queued messages into one step of the loop, starts its effects, and serves a round
     * of previews.
     */
    private final class StepRunner {
        private final int session;
        private final SchedulingLoop loop;
        private final List<SchedulingInput> inputs = new ArrayList<>();
        private final PreviewQueue previews = new PreviewQueue();
        private Optional<Instant> wakeAt = Optional.empty();

        StepRunner(int session, SchedulingLoop loop) {
            this.session = session;
            this.loop = loop;
        }

        void runOnce() throws InterruptedException {
            @Nullable Message message =
                    inputs.isEmpty() && previews.isEmpty()
                            ? queue.poll(pollTimeout(wakeAt).toNanos(), TimeUnit.NANOSECONDS)
                            : queue.poll();
            if (message == null
                    && inputs.isEmpty()
                    && (previews.isEmpty() || pollTimeout(wakeAt).isZero())) {
                inputs.add(new SchedulingInput.TimerFired());
            }
            for (int i = 0; message != null; i++) {
                dispatch(message);
                message = i < QUEUE_CAPACITY ? queue.poll() : null;
            }
            if (!inputs.isEmpty()) {
                perform(loop.step(inputs, clock.instant()));
                inputs.clear();
                loop.audit(onMissed).ifPresent(this::perform);
            }
            previews.nextRound().forEach(request -> completePreview(loop, request));
        }

        private void perform(SchedulingStep step) {
            wakeAt = step.wakeAt();
            runner.run(
                    step.effects(),
                    input -> enqueueBlocking(new Message.EffectResult(session, input)));
        }

        /**
         * Converts a message into an input or a preview request. Messages of earlier sessions are
         * ignored.
         */
        private void dispatch(Message message) {
            switch (message) {
                case Message.Events events -> {
                    if (events.session() == session) {
                        inputs.add(new SchedulingInput.Changed(events.events()));
                    }
                }
                case Message.EffectResult effectResult -> {
                    if (effectResult.session() == session) {
                        inputs.add(effectResult.input());
                    }
                }
                case Message.WatchLost lost -> {
                    if (lost.session() == session) {
                        throw lost.reason();
                    }
                }
                case Message.LeadershipChanged changed -> {}
                case Message.Preview preview -> previews.add(preview.request());
            }
        }
    }

    private void completePreview(SchedulingLoop loop, PreviewQueue.Request request) {
        try {
            request.result().complete(loop.preview(request.manifest(), clock.instant()));
        } catch (RuntimeException e) {
            request.result().completeExceptionally(e);
        }
    }

    private Duration pollTimeout(Optional<Instant> wakeAt) {
        Duration wait =
                wakeAt.map(at -> Duration.between(clock.instant(), at)).orElse(MAX_IDLE_WAIT);
        return wait.isNegative()
                ? Duration.ZERO
                : wait.compareTo(MAX_IDLE_WAIT) > 0 ? MAX_IDLE_WAIT : wait;
    }

    private void enqueueOrFail(Message message) {
        try {
            if (!queue.offer(message, PREVIEW_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new StoreException(
                        StoreException.Reason.UNAVAILABLE,
                        "the scheduling loop is overloaded; try again later");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException(StoreException.Reason.UNAVAILABLE, "interrupted", e);
        }
    }

    /**
     * Blocks while the queue is full. The store closes a watch whose listener blocks for too long.
     */
    private void enqueueBlocking(Message message) {
        try {
            while (!closed && !queue.offer(message, BACKOFF.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn("event=placement-loop-behind queue={}", QUEUE_CAPACITY);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private final class SessionListener implements WatchListener {
        private final int session;

        SessionListener(int session) {
            this.session = session;
        }

        @Override
        public void onEvents(List<WatchEvent> events) {
            enqueueBlocking(new Message.Events(session, events));
        }

        @Override
        public void onClosed(StoreException reason) {
            enqueueBlocking(new Message.WatchLost(session, reason));
        }
    }
}
