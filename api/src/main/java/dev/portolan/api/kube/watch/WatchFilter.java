package dev.portolan.api.kube.watch;

import dev.portolan.api.kube.query.Selection;
import dev.portolan.model.resource.WatchEvent;

import java.util.Optional;

/**
 * The translation of store events for a watch with selectors. An object that starts to match appears as ADDED, and one that stops matching as DELETED.
 */
final class WatchFilter {
    private WatchFilter() {}

    /**
 * Returns the event type to send, or empty if the object matches neither before nor after the change.
 */
    static Optional<WatchEvent.Type> seen(Selection selection, WatchEvent event) {
        if (selection.isEverything()) {
            return Optional.of(event.type());
        }
        boolean matches = selection.matches(event.object().content());
        boolean matched =
                event.previous()
                        .map(previous -> selection.matches(previous.content()))
                        .orElse(false);
        return switch (event.type()) {
            case ADDED -> matches ? Optional.of(WatchEvent.Type.ADDED) : Optional.empty();
            case DELETED ->
                    matches || matched ? Optional.of(WatchEvent.Type.DELETED) : Optional.empty();
            case MODIFIED -> {
                if (matches) {
                    yield Optional.of(matched ? WatchEvent.Type.MODIFIED : WatchEvent.Type.ADDED);
                }
                yield matched ? Optional.of(WatchEvent.Type.DELETED) : Optional.empty();
            }
        };
    }
}
