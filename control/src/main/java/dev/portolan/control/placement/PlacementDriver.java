package dev.portolan.control.placement;

import dev.portolan.model.control.EventSink;
import dev.portolan.model.control.Leadership;
import dev.portolan.model.control.Term;
import dev.portolan.model.placement.PlacementDecider;
import dev.portolan.model.placement.PlacementPreview;
import dev.portolan.model.placement.PlanCommitter;
import dev.portolan.model.placement.PluginCaller;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.WatchListener;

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
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs the {@link PlacementLoop} on one virtual thread, feeds it by listing and watching the store, and serves dry runs from its cache. Every control node runs a driver, but only the leader's schedules. If the watch is lost, a new session starts with a fresh list and a fresh loop. Thread-safe.
 */
public final class PlacementDriver implements PlacementPreview, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PlacementDriver.class);
    private static final int QUEUE = 4096;
    private static final Duration IDLE = Duration.ofSeconds(10);
    private static final Duration BACK_OFF = Duration.ofSeconds(1);
    private static final Duration PREVIEW_PATIENCE = Duration.ofSeconds(5);
    private static final Duration CLOSE_PATIENCE = Duration.ofSeconds(5);

    private final ResourceStore store;
    private final Leadership leadership;
    private final PlacementDecider decider;
    private final InstantSource clock;
    private final EffectRunner runner;
    private final BlockingQueue<Message> queue = new ArrayBlockingQueue<>(QUEUE);
    private final Thread thread;
    private volatile boolean closed;

    /**
 * A message from another thread to the loop's thread.
 */
    private sealed interface Message {
        record Events(int session, List<WatchEvent> events) implements Message {}

        record Outcome(int session, Input input) implements Message {}

        record WatchLost(int session, StoreException reason) implements Message {}

        record LeadershipChanged() implements Message {}

        record Preview(PreviewQueue.Preview request) implements Message {}
    }

    public PlacementDriver(
            ResourceStore store,
            PlanCommitter committer,
            Leadership leadership,
            EventSink events,
            PlacementDecider decider,
            PluginCaller plugins,
            InstantSource clock) {
        this.store = store;
        this.leadership = leadership;
        this.decider = decider;
        this.clock = clock;
        this.runner = new EffectRunner(store, committer, leadership, events, plugins, clock);
        this.thread = Thread.ofVirtual().name("placement-loop").unstarted(this::run);
    }

    /**
 * Starts the loop's thread. May be called only once.
 */
    public void start() {
        // Dropping this wake-up is safe, because the loop checks the leadership before every step.
        leadership.onChange(() -> {
            if (!queue.offer(new Message.LeadershipChanged())) {
                LOG.debug("event=leadership_nudge_dropped");
            }
        });
        thread.start();
    }

    @Override
    public Answer preview(Document manifest) {
        CompletableFuture<Answer> answer = new CompletableFuture<>();
        put(new Message.Preview(new PreviewQueue.Preview(manifest, answer)));
        try {
            return answer.get(PREVIEW_PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException cause) {
                throw cause;
            }
            throw new IllegalStateException("a preview failed", e);
        } catch (TimeoutException e) {
            answer.cancel(false);
            throw new StoreException(
                    StoreException.Reason.UNAVAILABLE,
                    "the scheduling loop did not respond within " + PREVIEW_PATIENCE.toSeconds() + " s",
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException(StoreException.Reason.UNAVAILABLE, "interrupted", e);
        }
    }

    /**
 * Stops the loop. Commits in flight either complete or are left to the next leader.
 */
    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        try {
            if (!thread.join(CLOSE_PATIENCE)) {
                LOG.warn("event=placement_loop_lingers");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        runner.close();
    }

    private void run() {
        for (int session = 0; !closed; session++) {
            try {
                session(session);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            } catch (StoreException e) {
                LOG.info(
                        "event=placement_loop_restarts reason={} message=\"{}\"",
                        e.reason(),
                        e.getMessage());
            } catch (RuntimeException e) {
                LOG.error("event=placement_loop_failed", e);
            }
            try {
                Thread.sleep(BACK_OFF);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    /**
 * Lists the store, then runs a new loop until the watch fails or the driver is closed.
 */
    private void session(int session) throws InterruptedException {
        PlacementLoop loop = new PlacementLoop(decider);
        Revision revision = store.revision();
        List<StoredObject> objects = new ArrayList<>();
        for (ResourceType type : store.types()) {
            objects.addAll(store.listAt(type, Namespace.NONE, revision).items());
        }
        Listener listener = new Listener(session);
        try (ResourceStore.Subscription subscription =
                store.watch(List.of(), Namespace.NONE, revision, listener)) {
            LOG.debug(
                    "event=placement_loop_starts revision={} objects={} watch={}",
                    revision,
                    objects.size(),
                    subscription);
            Turn turn = new Turn(session, loop);
            turn.inputs.add(new Input.Listed(revision, objects));
            Optional<Term> told = Optional.empty();
            while (!closed) {
                Optional<Term> term = leadership.leading();
                if (!term.equals(told)) {
                    told = term;
                    turn.inputs.add(new Input.Led(term));
                }
                turn.take();
            }
        }
    }

    /**
 * Drains the queued messages into one step of the loop, starts its effects, and serves a round of previews.
 */
    private final class Turn {
        private final int session;
        private final PlacementLoop loop;
        private final List<Input> inputs = new ArrayList<>();
        private final PreviewQueue previews = new PreviewQueue();
        private Optional<Instant> wakeAt = Optional.empty();

        Turn(int session, PlacementLoop loop) {
            this.session = session;
            this.loop = loop;
        }

        void take() throws InterruptedException {
            @Nullable Message message =
                    inputs.isEmpty() && previews.isEmpty()
                            ? queue.poll(patience(wakeAt).toNanos(), TimeUnit.NANOSECONDS)
                            : queue.poll();
            if (message == null
                    && inputs.isEmpty()
                    && (previews.isEmpty() || patience(wakeAt).isZero())) {
                inputs.add(new Input.Woke());
            }
            for (int i = 0; message != null; i++) {
                sort(message);
                message = i < QUEUE ? queue.poll() : null;
            }
            if (!inputs.isEmpty()) {
                Step step = loop.step(inputs, clock.instant());
                inputs.clear();
                wakeAt = step.wakeAt();
                runner.run(step.effects(), input -> deliver(new Message.Outcome(session, input)));
            }
            previews.nextRound().forEach(preview -> answer(loop, preview));
        }

        /**
 * Converts a message into an input or a preview request. Messages of earlier sessions are ignored.
 */
        private void sort(Message message) {
            switch (message) {
                case Message.Events events -> {
                    if (events.session() == session) {
                        inputs.add(new Input.Changed(events.events()));
                    }
                }
                case Message.Outcome outcome -> {
                    if (outcome.session() == session) {
                        inputs.add(outcome.input());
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

    private void answer(PlacementLoop loop, PreviewQueue.Preview preview) {
        try {
            preview.answer().complete(loop.preview(preview.manifest(), clock.instant()));
        } catch (RuntimeException e) {
            preview.answer().completeExceptionally(e);
        }
    }

    private Duration patience(Optional<Instant> wakeAt) {
        Duration wait = wakeAt.map(at -> Duration.between(clock.instant(), at)).orElse(IDLE);
        return wait.isNegative() ? Duration.ZERO : wait.compareTo(IDLE) > 0 ? IDLE : wait;
    }

    private void put(Message message) {
        try {
            if (!queue.offer(message, PREVIEW_PATIENCE.toMillis(), TimeUnit.MILLISECONDS)) {
                throw new StoreException(
                        StoreException.Reason.UNAVAILABLE, "the scheduling loop is overloaded; try again later");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException(StoreException.Reason.UNAVAILABLE, "interrupted", e);
        }
    }

    /**
 * Blocks while the queue is full. The store closes a watch whose listener blocks for too long.
 */
    private void deliver(Message message) {
        try {
            while (!closed && !queue.offer(message, BACK_OFF.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn("event=placement_loop_behind queue={}", QUEUE);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private final class Listener implements WatchListener {
        private final int session;

        Listener(int session) {
            this.session = session;
        }

        @Override
        public void onEvents(List<WatchEvent> events) {
            deliver(new Message.Events(session, events));
        }

        @Override
        public void onClosed(StoreException reason) {
            deliver(new Message.WatchLost(session, reason));
        }
    }
}
