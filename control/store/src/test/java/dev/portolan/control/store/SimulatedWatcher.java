package dev.portolan.control.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.control.store.watch.LocalState;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceStore.Subscription;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoreException.Reason;
import dev.portolan.model.resource.WatchEvent;
import dev.portolan.model.resource.WatchListener;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A watcher in {@link ControlSimulationTest} that records its events and compares them with the
 * reference history.
 */
final class SimulatedWatcher implements WatchListener {
    private final List<ResourceType> types;
    private final Namespace namespace;
    private final Revision from;
    private final Subscription subscription;
    private final CompletableFuture<StoreException> closed = new CompletableFuture<>();
    // guarded by this
    private final List<WatchEvent> received = new ArrayList<>();

    SimulatedWatcher(
            LocalState localState, List<ResourceType> types, Namespace namespace, Revision from) {
        this.types = types;
        this.namespace = namespace;
        this.from = from;
        this.subscription = localState.watch(types, namespace, from, this);
    }

    @Override
    public synchronized void onEvents(List<WatchEvent> events) {
        received.addAll(events);
        notifyAll();
    }

    @Override
    public synchronized void onClosed(StoreException reason) {
        closed.complete(reason);
        notifyAll();
    }

    /**
     * Asserts that every matching event after the start revision arrived exactly once and in order.
     * Only an expired watch may stop early.
     */
    void assertMatchesHistory(List<WatchEvent> history) throws InterruptedException {
        List<WatchEvent> expected = history.stream().filter(this::matches).toList();
        List<WatchEvent> actual = await(expected.size());
        subscription.close();
        Optional<StoreException> closeReason = Optional.ofNullable(closed.getNow(null));
        assertThat(actual).isEqualTo(expected.subList(0, Math.min(actual.size(), expected.size())));
        assertThat(actual.size() == expected.size() || closeReason.isPresent()).isTrue();
        closeReason.ifPresent(reason -> assertThat(reason.reason()).isEqualTo(Reason.EXPIRED));
    }

    private synchronized List<WatchEvent> await(int count) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (received.size() < count && !closed.isDone() && System.nanoTime() < deadlineNanos) {
            TimeUnit.MILLISECONDS.timedWait(this, 100);
        }
        return List.copyOf(received);
    }

    private boolean matches(WatchEvent event) {
        return event.revision().isAfter(from)
                && (types.isEmpty() || types.contains(event.object().key().type()))
                && (namespace.isNone() || namespace.equals(event.object().key().namespace()));
    }
}
