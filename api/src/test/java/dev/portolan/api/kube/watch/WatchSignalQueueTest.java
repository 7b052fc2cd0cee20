package dev.portolan.api.kube.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.portolan.model.resource.StoreException;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

class WatchSignalQueueTest {
    private static final Duration NO_WAIT = Duration.ZERO;

    private final WatchSignalQueue queue = new WatchSignalQueue();

    @Test
    void deliversQueuedEventsBeforeTheCloseSignal() throws InterruptedException {
        StoreException closed = new StoreException(StoreException.Reason.CLOSED, "over");
        queue.onEvents(List.of());
        queue.onClosed(closed);
        assertThat(queue.poll(NO_WAIT)).contains(new WatchSignal.Changes(List.of()));
        assertThat(queue.poll(NO_WAIT)).contains(new WatchSignal.StoreClosed(closed));
    }

    @Test
    void endsAWatchThatFallsTooFarBehind() throws InterruptedException {
        for (int i = 0; i < 5000; i++) {
            queue.onEvents(List.of());
        }
        assertThat(queue.poll(NO_WAIT))
                .hasValueSatisfying(signal ->
                        assertThat(signal)
                                .isInstanceOfSatisfying(
                                        WatchSignal.StoreClosed.class,
                                        closed ->
                                                assertThat(closed.reason().reason())
                                                        .isEqualTo(StoreException.Reason.EXPIRED)));
    }

    @Test
    void skipsQueuedEventsAfterTheClientDisconnects() throws InterruptedException {
        queue.onEvents(List.of());
        queue.onClientDisconnected();
        queue.onEvents(List.of());
        assertThat(queue.poll(NO_WAIT)).contains(new WatchSignal.ClientDisconnected());
        assertThat(queue.poll(NO_WAIT)).contains(new WatchSignal.ClientDisconnected());
    }

    @Test
    void pollReturnsEmptyOnTimeout() throws InterruptedException {
        assertThat(queue.poll(NO_WAIT)).isEmpty();
    }
}
