package dev.portolan.api.kube.watch;

import dev.portolan.api.query.ListSelector;
import dev.portolan.model.resource.WatchEvent;

import java.util.Optional;

/**
 * The translation of store events for a watch with selectors. An object that starts to match
 * appears as ADDED, and one that stops matching as DELETED.
 */
final class WatchFilter {
    private WatchFilter() {}

    /**
     * Returns the event type to send, or empty if the object matches neither before nor after the
     * change.
     */
    static Optional<WatchEvent.Type> eventTypeFor(ListSelector selector, WatchEvent event) {
        if (selector.isEverything()) {
            return Optional.of(event.type());
        }
        boolean matchesNow = selector.matches(event.object().content());
        boolean matchedBefore =
                event.previous()
                        .map(previous -> selector.matches(previous.content()))
                        .orElse(false);
        return switch (event.type()) {
            case ADDED -> matchesNow ? Optional.of(WatchEvent.Type.ADDED) : Optional.empty();
            case DELETED ->
                    matchesNow || matchedBefore
                            ? Optional.of(WatchEvent.Type.DELETED)
                            : Optional.empty();
            case MODIFIED -> {
                if (matchesNow) {
                    yield Optional.of(
                            matchedBefore ? WatchEvent.Type.MODIFIED : WatchEvent.Type.ADDED);
                }
                yield matchedBefore ? Optional.of(WatchEvent.Type.DELETED) : Optional.empty();
            }
        };
    }
}
