package dev.portolan.control.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.WatchListener;
import dev.portolan.model.resource.Write;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

class InMemoryStoreTest extends ResourceStoreContract {
    private final InMemoryStore store = new InMemoryStore(HISTORY_LIMIT);

    @Override
    protected ResourceStore store() {
        return store;
    }

    @Test
    void sharesOneEventInstanceBetweenWatchers() {
        RecordingWatchListener first = new RecordingWatchListener();
        RecordingWatchListener second = new RecordingWatchListener();
        store.watch(List.of(), Namespace.NONE, Revision.ZERO, first);
        store.watch(List.of(), Namespace.NONE, Revision.ZERO, second);
        store.write(Write.create(configMapKey("a"), configMapWith("1")));

        assertThat(first.await(1).getFirst()).isSameAs(second.await(1).getFirst());
    }

    @Test
    void closeEndsWatchesAndRejectsWrites() throws Exception {
        RecordingWatchListener listener = new RecordingWatchListener();
        store.watch(List.of(), Namespace.NONE, Revision.ZERO, listener);
        store.close();

        assertThat(listener.closed.get(20, TimeUnit.SECONDS).reason())
                .isEqualTo(StoreException.Reason.CLOSED);
        assertThatThrownBy(() -> store.write(Write.create(configMapKey("a"), configMapWith("1"))))
                .isInstanceOf(StoreException.class);
    }

    @Test
    void deliversNothingToClosedWatch() {
        CompletableFuture<List<WatchEvent>> first = new CompletableFuture<>();
        var watch =
                store.watch(
                        List.of(),
                        Namespace.NONE,
                        Revision.ZERO,
                        new WatchListener() {
                            @Override
                            public void onEvents(List<WatchEvent> events) {
                                first.complete(events);
                            }

                            @Override
                            public void onClosed(StoreException reason) {
                                first.completeExceptionally(reason);
                            }
                        });
        watch.close();
        store.write(Write.create(configMapKey("a"), configMapWith("1")));
        RecordingWatchListener later = new RecordingWatchListener();
        store.watch(List.of(), Namespace.NONE, Revision.ZERO, later);

        assertThat(later.await(1)).hasSize(1);
        assertThat(first).isNotDone();
    }
}
