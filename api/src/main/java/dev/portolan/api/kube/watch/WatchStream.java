package dev.portolan.api.kube.watch;

import dev.portolan.api.kube.protocol.EventSource;
import dev.portolan.api.kube.protocol.Failures;
import dev.portolan.api.kube.table.Presentation;
import dev.portolan.model.control.EventSink;
import dev.portolan.model.resource.Namespace;
import dev.portolan.model.resource.ResourceList;
import dev.portolan.model.resource.ResourceStore;
import dev.portolan.model.resource.ResourceType;
import dev.portolan.model.resource.Revision;
import dev.portolan.model.resource.StoreException;
import dev.portolan.model.resource.StoredObject;
import dev.portolan.model.resource.WatchEvent;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/**
 * One running watch. It sends the initial objects if requested, then each change, until the client disconnects, the timeout passes or the watch expires. The store subscription is closed on every exit.
 */
final class WatchStream implements EventSource {
    /**
 * Bookmarks report progress, and reveal a dead connection on an idle watch.
 */
    private static final Duration BOOKMARK_INTERVAL = Duration.ofSeconds(15);

    /**
 * A watch expires after lagging for this time, because it keeps old versions of objects in memory.
 */
    private static final Duration MAX_LAG = Duration.ofMinutes(5);

    private final ResourceStore store;
    private final InstantSource clock;
    private final ResourceType type;
    private final Namespace namespace;
    private final WatchRequest wanted;
    private final WatchEncoder encoder;

    /** The initial objects that are still to be sent. Sent ones must not stay in memory. */
    private final Deque<StoredObject> initial;

    /** The last time at which nothing was waiting to be sent. */
    private Instant caughtUp;

    /**
 * The revision of the last processed event. Accessed only by the watch's thread.
 */
    private Revision seen;

    WatchStream(
            ResourceStore store,
            InstantSource clock,
            ResourceType type,
            Namespace namespace,
            WatchRequest wanted,
            Presentation presentation,
            ResourceList initial) {
        this.store = store;
        this.clock = clock;
        this.type = type;
        this.namespace = namespace;
        this.wanted = wanted;
        this.encoder = new WatchEncoder(presentation);
        this.initial = new ArrayDeque<>(initial.items());
        this.caughtUp = clock.instant();
        this.seen = initial.revision();
    }

    @Override
    public void run(EventSink sink) throws InterruptedException {
        SignalQueue signals = new SignalQueue();
        sink.onClose(signals::clientGone);
        ResourceStore.Subscription subscription;
        try {
            subscription = store.watch(List.of(type), namespace, seen, signals);
        } catch (StoreException e) {
            sink.send(encoder.error(Failures.of(e)));
            return;
        }
        try (subscription) {
            if (sendInitial(sink)) {
                follow(signals, sink);
            }
        }
    }

    private boolean sendInitial(EventSink sink) throws InterruptedException {
        while (!initial.isEmpty()) {
            StoredObject object = initial.remove();
            if (!send(
                    new WatchEvent(
                            WatchEvent.Type.ADDED, object.revision(), object, Optional.empty()),
                    sink)) {
                return false;
            }
        }
        return !wanted.markInitialEnd() || sink.send(encoder.bookmark(seen, true));
    }

    private void follow(SignalQueue signals, EventSink sink) throws InterruptedException {
        Instant end = clock.instant().plus(wanted.duration());
        Instant nextBookmark = clock.instant().plus(BOOKMARK_INTERVAL);
        while (true) {
            Instant now = clock.instant();
            if (!now.isBefore(end)) {
                return;
            }
            if (wanted.bookmarks() && !now.isBefore(nextBookmark)) {
                nextBookmark = now.plus(BOOKMARK_INTERVAL);
                if (!sink.send(encoder.bookmark(seen, false))) {
                    return;
                }
            }
            Instant wake = wanted.bookmarks() && nextBookmark.isBefore(end) ? nextBookmark : end;
            boolean idle = signals.isEmpty();
            Optional<Signal> signal = signals.next(Duration.between(now, wake));
            if (idle) {
                caughtUp = clock.instant();
            }
            if (signal.isPresent() && !handle(signal.get(), sink)) {
                return;
            }
        }
    }

    /**
 * Handles a signal, and returns false if the watch must end.
 */
    private boolean handle(Signal signal, EventSink sink) throws InterruptedException {
        return switch (signal) {
            case Signal.Changes(List<WatchEvent> events) -> sendAll(events, sink);
            case Signal.StoreClosed(StoreException reason) -> {
                sink.send(encoder.error(Failures.of(reason)));
                yield false;
            }
            case Signal.ClientGone ignored -> false;
        };
    }

    private boolean sendAll(List<WatchEvent> events, EventSink sink) throws InterruptedException {
        for (WatchEvent event : events) {
            seen = event.revision();
            if (!send(event, sink)) {
                return false;
            }
        }
        return true;
    }

    private boolean send(WatchEvent event, EventSink sink) throws InterruptedException {
        if (clock.instant().isAfter(caughtUp.plus(MAX_LAG))) {
            sink.send(
                    encoder.error(
                            Failures.expired(
                                    "the watch has been behind for "
                                            + MAX_LAG.toMinutes()
                                            + " minutes: list, and watch again")));
            return false;
        }
        return sink.send(() ->
                WatchFilter.seen(wanted.selection(), event)
                        .map(kind -> encoder.event(kind.name(), event.object(), event.revision())));
    }
}
