package dev.portolan.api.kube.watch;

import dev.portolan.api.flow.ThrottledException;
import dev.portolan.api.kube.table.ObjectRenderer;
import dev.portolan.api.protocol.ApiErrors;
import dev.portolan.api.protocol.ApiException;
import dev.portolan.api.protocol.WatchEventSource;
import dev.portolan.api.schema.ServedKind;
import dev.portolan.api.schema.VersionConversion;
import dev.portolan.model.resource.ResourceList;
import dev.portolan.model.resource.ResourceStore;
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
 * One running watch. It sends the initial objects if requested, then each change, until the client
 * disconnects, the timeout passes or the watch expires. The store subscription is closed on every
 * exit.
 */
final class WatchStream implements WatchEventSource {
    /** Bookmarks report progress, and reveal a dead connection on an idle watch. */
    private static final Duration BOOKMARK_INTERVAL = Duration.ofSeconds(15);

    /**
     * A watch expires after lagging for this time, because it keeps old versions of objects in
     * memory.
     */
    private static final Duration MAX_LAG = Duration.ofMinutes(5);

    private final WatchSource source;
    private final InstantSource clock;
    private final WatchOptions options;
    private final WatchEncoder encoder;
    private final ServedKind kind;

    /** The initial objects that are still to be sent. Sent ones must not stay in memory. */
    private final Deque<StoredObject> initial;

    /** The last time at which nothing was waiting to be sent. */
    private Instant lastCaughtUpAt;

    /** The revision up to which all is sent. Accessed only by the watch's thread. */
    private Revision lastRevision;

    WatchStream(
            WatchSource source,
            InstantSource clock,
            WatchOptions options,
            ObjectRenderer renderer,
            ResourceList initial) {
        this.source = source;
        this.clock = clock;
        this.options = options;
        this.encoder = new WatchEncoder(renderer, clock);
        this.kind = renderer.kind();
        this.initial = new ArrayDeque<>(VersionConversion.throughWebhook(kind, initial.items()));
        this.lastCaughtUpAt = clock.instant();
        this.lastRevision = initial.revision();
    }

    @Override
    public void run(Sink sink) throws InterruptedException {
        WatchSignalQueue signals = new WatchSignalQueue();
        sink.onClose(signals::onClientDisconnected);
        ResourceStore.Subscription subscription;
        try {
            subscription = source.subscribe(lastRevision, signals);
        } catch (StoreException e) {
            sink.send(encoder.error(ApiErrors.fromStoreException(e)));
            return;
        }
        try (subscription) {
            if (sendInitial(sink)) {
                streamChanges(subscription, signals, sink);
            }
        } catch (ApiException e) {
            sink.send(encoder.error(e.status()));
        }
    }

    /**
     * The initial objects are not in the order of their revisions, so a client must not resume from
     * one of them.
     */
    private boolean sendInitial(Sink sink) throws InterruptedException {
        try {
            return sendInitialEvents(sink);
        } catch (ThrottledException | ApiException e) {
            sink.sendLast(
                    encoder.error(ApiErrors.expired(e.getMessage() + ": list, and watch again")));
            return false;
        }
    }

    private boolean sendInitialEvents(Sink sink) throws InterruptedException {
        while (!initial.isEmpty()) {
            StoredObject object = initial.remove();
            if (!send(
                    new WatchEvent(
                            WatchEvent.Type.ADDED, object.revision(), object, Optional.empty()),
                    sink)) {
                return false;
            }
        }
        return !options.markInitialEnd() || sink.send(encoder.bookmark(lastRevision, true));
    }

    private void streamChanges(
            ResourceStore.Subscription subscription, WatchSignalQueue signals, Sink sink)
            throws InterruptedException {
        Instant deadline = clock.instant().plus(options.timeout());
        Instant nextBookmark = clock.instant().plus(BOOKMARK_INTERVAL);
        while (true) {
            Instant now = clock.instant();
            if (!now.isBefore(deadline)) {
                return;
            }
            if (!now.isBefore(nextBookmark)) {
                nextBookmark = now.plus(BOOKMARK_INTERVAL);
                // Otherwise the revision of a quiet type would fall out of the history.
                lastRevision =
                        subscription
                                .progress()
                                .filter(revision ->
                                        signals.isEmpty() && revision.isAfter(lastRevision))
                                .orElse(lastRevision);
                boolean isOpen =
                        options.bookmarks()
                                ? sink.send(encoder.bookmark(lastRevision, false))
                                : sink.isOpen();
                if (!isOpen) {
                    return;
                }
            }
            Instant wakeAt = nextBookmark.isBefore(deadline) ? nextBookmark : deadline;
            boolean idle = signals.isEmpty();
            Optional<WatchSignal> signal = signals.poll(Duration.between(now, wakeAt));
            if (idle) {
                lastCaughtUpAt = clock.instant();
            }
            if (signal.isPresent() && !handle(signal.get(), sink)) {
                return;
            }
            if (signal.isPresent() && !source.isExact(lastRevision) && signals.isEmpty()) {
                nextBookmark = now;
            }
        }
    }

    /** Handles a signal, and returns false if the watch must end. */
    private boolean handle(WatchSignal signal, Sink sink) throws InterruptedException {
        return switch (signal) {
            case WatchSignal.Changes(List<WatchEvent> events) -> sendAll(events, sink);
            case WatchSignal.StoreClosed(StoreException reason) -> {
                if (reason.reason() != StoreException.Reason.CLOSED) {
                    sink.send(encoder.error(ApiErrors.fromStoreException(reason)));
                }
                yield false;
            }
            case WatchSignal.ClientDisconnected ignored -> false;
        };
    }

    private boolean sendAll(List<WatchEvent> events, Sink sink) throws InterruptedException {
        for (int i = 0; i < events.size(); i++) {
            WatchEvent event = events.get(i);
            lastRevision = event.revision();
            if (event.type() == WatchEvent.Type.DELETED
                    && i + 1 < events.size()
                    && events.get(i + 1).revision().equals(lastRevision)) {
                // A rollout replaces a derived object within one revision. A client that resumes
                // from the deletion must still get the successor.
                event =
                        new WatchEvent(
                                event.type(),
                                new Revision(lastRevision.value() - 1),
                                event.object(),
                                event.previous());
            }
            if (!send(throughWebhook(event), sink)) {
                return false;
            }
        }
        return true;
    }

    /** Converts an event ahead of its encoding, which must not block. */
    private WatchEvent throughWebhook(WatchEvent event) {
        boolean selectsByVersion = options.selector().fields().dependsOnVersion();
        if (kind.conversionWebhook().isEmpty()
                || (!selectsByVersion
                        && WatchFilter.eventTypeFor(options.selector(), event).isEmpty())) {
            return event;
        }
        return new WatchEvent(
                event.type(),
                event.revision(),
                VersionConversion.served(kind, event.object()),
                event.previous()
                        .map(old -> selectsByVersion ? VersionConversion.served(kind, old) : old));
    }

    private boolean send(WatchEvent event, Sink sink) throws InterruptedException {
        if (clock.instant().isAfter(lastCaughtUpAt.plus(MAX_LAG))) {
            sink.send(
                    encoder.error(
                            ApiErrors.expired(
                                    "the watch has been behind for "
                                            + MAX_LAG.toMinutes()
                                            + " minutes: list, and watch again")));
            return false;
        }
        return sink.send(() ->
                WatchFilter.eventTypeFor(options.selector(), event)
                        .map(eventType ->
                                encoder.event(eventType.name(), event.object(), event.revision())));
    }
}
