package dev.portolan.control.store.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.control.store.state.FederationState;
import dev.portolan.control.store.state.RetentionLimits;
import dev.portolan.control.store.state.StoreCommand;
import dev.portolan.model.resource.Document;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceKey;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoreException.Reason;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.WatchListener;
import dev.portolan.model.resource.Write;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Tests event delivery to many watchers, slow watchers, and the limits of the history. */
@Timeout(300)
class WatchFanOutTest {
    private static final int WATCHERS = 5_000;
    private static final int CHANGES = 100;
    private static final int HISTORY_LIMIT = 60;
    private static final String KILOBYTE = "x".repeat(1_000);

    private final LocalState localState = newState(RetentionLimits.INITIAL);

    @Test
    void aListenerThatThrowsLearnsThatItsWatchEnded() throws Exception {
        var closed = new CompletableFuture<StoreException>();
        localState.watch(
                List.of(),
                Namespace.NONE,
                Revision.ZERO,
                new WatchListener() {
                    @Override
                    public void onEvents(List<WatchEvent> events) {
                        throw new IllegalStateException("broken listener");
                    }

                    @Override
                    public void onClosed(StoreException reason) {
                        closed.complete(reason);
                    }
                });
        create(localState, 1);
        assertThat(closed.get(20, TimeUnit.SECONDS).reason())
                .isEqualTo(StoreException.Reason.EXPIRED);
    }

    @Test
    void thousandsOfWatchersShareEachEventInstance() throws Exception {
        List<Recorder> recorders = new ArrayList<>();
        for (int i = 0; i < WATCHERS; i++) {
            Recorder recorder = new Recorder();
            recorders.add(recorder);
            localState.watch(
                    List.of(ResourceType.CONFIG_MAPS), Namespace.NONE, Revision.ZERO, recorder);
        }
        create(localState, CHANGES);
        for (Recorder recorder : recorders) {
            recorder.await(CHANGES);
        }
        List<WatchEvent> first = recorders.getFirst().events;
        assertThat(first).hasSize(CHANGES);
        assertThat(recorders)
                .allSatisfy(recorder -> {
                    for (int i = 0; i < CHANGES; i++) {
                        assertThat(recorder.events.get(i)).isSameAs(first.get(i));
                    }
                });
    }

    @Test
    void slowWatcherExpiresWithoutBlockingOthers() throws Exception {
        LocalState shortHistory =
                newState(RetentionLimits.INITIAL.withHistoryChanges(HISTORY_LIMIT));
        Recorder fast = new Recorder();
        Recorder slow = new Recorder();
        slow.pause();
        shortHistory.watch(List.of(), Namespace.NONE, Revision.ZERO, slow);
        create(shortHistory, 1);
        slow.awaitCall();
        shortHistory.watch(List.of(), Namespace.NONE, Revision.ZERO, fast);
        fast.await(1);
        for (int i = 1; i < CHANGES; i++) {
            create(shortHistory, i, i + 1);
            fast.await(1);
        }
        slow.resume();

        StoreException closeReason = slow.closed.get(60, TimeUnit.SECONDS);
        assertThat(closeReason.reason()).isEqualTo(Reason.EXPIRED);
        assertThat(closeReason)
                .hasMessageContaining("has fallen behind the history")
                .hasMessageContaining("list, and watch again");
        assertThat(slow.events).hasSize(1);
        assertThat(fast.closed).isNotDone();
    }

    @Test
    void rejectsWatchFromRevisionCompactedByCountOrBytes() {
        LocalState byCount = newState(RetentionLimits.INITIAL.withHistoryChanges(HISTORY_LIMIT));
        LocalState byBytes = newState(RetentionLimits.INITIAL.withHistoryBytes(20_000));
        create(byCount, CHANGES);
        create(byBytes, CHANGES);

        assertThat(byCount.state().compactedRevision())
                .isEqualTo(new Revision(CHANGES - HISTORY_LIMIT));
        assertThat(byBytes.state().compactedRevision().value())
                .isBetween(CHANGES - 20L, CHANGES - 10L);
        for (LocalState limited : List.of(byCount, byBytes)) {
            Revision compactedRevision = limited.state().compactedRevision();
            limited.watch(List.of(), Namespace.NONE, compactedRevision, new Recorder()).close();
            assertThatThrownBy(() ->
                            limited.watch(
                                    List.of(),
                                    Namespace.NONE,
                                    new Revision(compactedRevision.value() - 1),
                                    new Recorder()))
                    .isInstanceOfSatisfying(
                            StoreException.class,
                            e -> assertThat(e.reason()).isEqualTo(Reason.EXPIRED))
                    .hasMessageContaining("the history begins at " + compactedRevision);
        }
    }

    @Test
    void watchersOfOtherTypesAreNotCalled() throws Exception {
        Recorder other = new Recorder();
        Recorder both = new Recorder();
        localState.watch(List.of(ResourceType.SECRETS), Namespace.NONE, Revision.ZERO, other);
        localState.watch(
                List.of(ResourceType.SECRETS, ResourceType.CONFIG_MAPS),
                Namespace.NONE,
                Revision.ZERO,
                both);
        create(localState, 2);
        both.await(2);

        assertThat(other.events).isEmpty();
    }

    @Test
    void reportsNoProgressBeyondAnUndeliveredEvent() throws InterruptedException {
        var recorder = new Recorder();
        recorder.pause();
        var watch = localState.watch(List.of(), Namespace.NONE, Revision.ZERO, recorder);
        create(localState, 1);
        recorder.awaitCall();
        assertThat(watch.progress()).isEmpty();

        watch.close();
        recorder.resume();
        recorder.await(1);
        assertThat(watch.progress()).isEmpty();
    }

    private static LocalState newState(RetentionLimits limits) {
        return new LocalState(FederationState.empty(limits));
    }

    private static void create(LocalState target, int count) {
        create(target, 0, count);
    }

    private static void create(LocalState target, int from, int to) {
        for (int i = from; i < to; i++) {
            ResourceKey key = new ResourceKey(ResourceType.CONFIG_MAPS, Namespace.of("a"), "c" + i);
            Document content = Document.parse("{\"data\": {\"v\": \"" + KILOBYTE + "\"}}");
            StoreCommand command = new StoreCommand.Transact(List.of(Write.create(key, content)));
            target.advance(state -> state.apply(command));
        }
    }

    private static final class Recorder implements WatchListener {
        private final List<WatchEvent> events = new ArrayList<>();
        private final Semaphore delivered = new Semaphore(0);
        private final CountDownLatch called = new CountDownLatch(1);
        private final CountDownLatch gate = new CountDownLatch(1);
        private final CompletableFuture<StoreException> closed = new CompletableFuture<>();
        private volatile boolean paused;

        void pause() {
            paused = true;
        }

        void resume() {
            gate.countDown();
        }

        void awaitCall() throws InterruptedException {
            assertThat(called.await(60, TimeUnit.SECONDS)).isTrue();
        }

        /** Waits for {@code count} more events. */
        void await(int count) throws InterruptedException {
            assertThat(delivered.tryAcquire(count, 120, TimeUnit.SECONDS)).isTrue();
        }

        @Override
        public void onEvents(List<WatchEvent> batch) {
            events.addAll(batch);
            called.countDown();
            if (paused) {
                try {
                    assertThat(gate.await(60, TimeUnit.SECONDS)).isTrue();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }
            delivered.release(batch.size());
        }

        @Override
        public void onClosed(StoreException reason) {
            closed.complete(reason);
        }
    }
}
