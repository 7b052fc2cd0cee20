package dev.portolan.control.store.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.store.state.FederationState;
import dev.portolan.control.store.state.RetentionLimits;
import dev.portolan.control.store.state.SnapshotCodec;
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

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

class LocalStateTest {
    private static final int HISTORY_LIMIT = 20;
    private static final int MAX_BACKLOG = 5;
    private final LocalState localState =
            new LocalState(
                    FederationState.empty(
                            RetentionLimits.INITIAL.withHistoryChanges(HISTORY_LIMIT)),
                    MAX_BACKLOG);

    @Test
    void endsAWatchThatFallsBehind() throws Exception {
        SlowListener listener = new SlowListener();
        localState.watch(List.of(), Namespace.NONE, Revision.ZERO, listener);
        create(1);
        assertThat(listener.called.await(20, TimeUnit.SECONDS)).isTrue();
        for (int i = 2; i <= MAX_BACKLOG + 3; i++) {
            create(i);
        }
        listener.resume.countDown();

        assertThat(listener.closed.get(20, TimeUnit.SECONDS).reason()).isEqualTo(Reason.EXPIRED);
    }

    @Test
    void watchSurvivesSnapshotWhoseHistoryCoversTheGap() throws Exception {
        LocalState ahead =
                new LocalState(
                        FederationState.empty(
                                RetentionLimits.INITIAL.withHistoryChanges(HISTORY_LIMIT)));
        create(ahead, 1);
        SlowListener listener = new SlowListener();
        listener.resume.countDown();
        localState.watch(List.of(), Namespace.NONE, Revision.ZERO, listener);
        localState.replace(SnapshotCodec.decode(SnapshotCodec.encode(ahead.state())));

        assertThat(listener.called.await(20, TimeUnit.SECONDS)).isTrue();
        assertThat(localState.state().revision()).isEqualTo(new Revision(1));
    }

    @Test
    void watchExpiresWhenSnapshotHistoryLeavesAGap() throws Exception {
        LocalState ahead =
                new LocalState(
                        FederationState.empty(
                                RetentionLimits.INITIAL.withHistoryChanges(HISTORY_LIMIT)));
        for (int i = 0; i < HISTORY_LIMIT + 2; i++) {
            create(ahead, i);
        }
        SlowListener listener = new SlowListener();
        localState.watch(List.of(), Namespace.NONE, Revision.ZERO, listener);
        localState.replace(ahead.state());

        assertThat(listener.closed.get(20, TimeUnit.SECONDS).reason()).isEqualTo(Reason.EXPIRED);
    }

    private void create(int number) {
        create(localState, number);
    }

    private static void create(LocalState target, int number) {
        ResourceKey key =
                new ResourceKey(ResourceType.CONFIG_MAPS, Namespace.of("a"), "c" + number);
        StoreCommand command =
                new StoreCommand.Transact(List.of(Write.create(key, Document.empty())));
        target.advance(state -> state.apply(command));
    }

    /** A listener that blocks in its first callback until it is resumed. */
    private static final class SlowListener implements WatchListener {
        private final CountDownLatch called = new CountDownLatch(1);
        private final CountDownLatch resume = new CountDownLatch(1);
        private final CompletableFuture<StoreException> closed = new CompletableFuture<>();
        private final List<WatchEvent> events = new ArrayList<>();

        @Override
        public void onEvents(List<WatchEvent> batch) {
            events.addAll(batch);
            called.countDown();
            try {
                assertThat(resume.await(20, TimeUnit.SECONDS)).isTrue();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public void onClosed(StoreException reason) {
            closed.complete(reason);
        }
    }
}
